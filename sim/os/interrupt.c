/* The flag lies in shared memory, because a signal may reach the parent alone. */
#include "sim/os/interrupt.h"

#include "sim/os/ending.h"
#include "sim/os/workers.h"

#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

/* timeout(1) and CI runners signal both the process and its group: that is one interrupt. */
#define REPEAT_AFTER_MS  2000
#define OVERDUE_AFTER_MS 500
#define DEADLINE_S       4
#define UNREAD_MAX_MS    3000
#define LOOK_EVERY_US    100000 /* of processor time */

struct interrupt {
    volatile sig_atomic_t signal;
    volatile int64_t at_ms;
    volatile int64_t unread_since_ms;
    bool is_caught;
    pid_t bounded; /* the process that keeps the deadline; 0: there is none */
    bool has_alarm;
    char result[512];
    char findings[1 << 18];
};

/* NOLINTNEXTLINE(cppcoreguidelines-avoid-non-const-global-variables): a handler has no context */
static struct interrupt *caught;

static int64_t now_ms(void)
{
    struct timespec now = {0};
    (void)clock_gettime(CLOCK_MONOTONIC, &now);
    return (int64_t)now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

static void say(const char *text)
{
    const ssize_t size = write(STDERR_FILENO, text, strlen(text));
    (void)size;
}

static void handle(int number, void (*handler)(int))
{
    struct sigaction action = {0};
    action.sa_handler = handler;
    action.sa_flags = SA_RESTART;
    (void)sigaction(number, &action, NULL);
}

static void end_without_report(int number)
{
    say("sinkproof: interrupted; there was no time to finish the report\n");
    say(caught->findings[0] != '\0' ? caught->findings : caught->result);
    ending_by_signal(number);
}

static void on_deadline(int number)
{
    (void)number;
    end_without_report(caught->signal);
}

static void on_signal(int number)
{
    if (!caught->is_caught ||
        (caught->signal != 0 && now_ms() - caught->at_ms >= REPEAT_AFTER_MS)) {
        ending_by_signal(number);
    }
    if (caught->signal == 0) {
        caught->at_ms = now_ms();
        caught->signal = number;
    }
    if (caught->bounded == getpid() && !caught->has_alarm) {
        caught->has_alarm = true;
        ending_adopt_orphans();
        handle(SIGALRM, on_deadline);
        (void)alarm(DEADLINE_S);
    }
}

static void look_for_unread(int number)
{
    (void)number;
    sigset_t pending;
    (void)sigpending(&pending);
    const int unread = sigismember(&pending, SIGINT) == 1    ? SIGINT
                       : sigismember(&pending, SIGTERM) == 1 ? SIGTERM
                                                             : 0;
    if (unread == 0 || caught->unread_since_ms == 0) {
        caught->unread_since_ms = unread == 0 ? 0 : now_ms();
    } else if (now_ms() - caught->unread_since_ms >= UNREAD_MAX_MS) {
        end_without_report(unread);
    }
}

static void catch_unless_ignored(int number)
{
    struct sigaction action = {0};
    if (sigaction(number, NULL, &action) == 0 && action.sa_handler != SIG_IGN) {
        handle(number, on_signal);
    }
}

static bool prepare(void)
{
    caught = caught != NULL ? caught : workers_memory(sizeof *caught);
    return caught != NULL;
}

void interrupt_bound(void)
{
    if (prepare() && caught->bounded == 0) {
        ending_prepare();
        caught->bounded = getpid();
        catch_unless_ignored(SIGINT);
        catch_unless_ignored(SIGTERM);
    }
}

void interrupt_bound_unread(void)
{
    if (prepare()) {
        const struct itimerval period = {{0, LOOK_EVERY_US}, {0, LOOK_EVERY_US}};
        ending_prepare();
        handle(SIGVTALRM, look_for_unread);
        (void)setitimer(ITIMER_VIRTUAL, &period, NULL);
    }
}

void interrupt_catch(void)
{
    if (prepare()) {
        caught->is_caught = true;
        catch_unless_ignored(SIGINT);
        catch_unless_ignored(SIGTERM);
    }
}

bool interrupt_is_pending(void)
{
    return caught != NULL && caught->signal != 0;
}

bool interrupt_is_overdue(void)
{
    return interrupt_is_pending() && caught->bounded != 0 &&
           now_ms() - caught->at_ms >= OVERDUE_AFTER_MS;
}

void interrupt_keep_result(const char *line)
{
    if (caught != NULL && caught->result[0] == '\0') {
        (void)snprintf(caught->result, sizeof caught->result, "  %.500s\n", line);
    }
}

void interrupt_keep_finding(const char *lines)
{
    if (caught != NULL) {
        const size_t used = strlen(caught->findings);
        (void)snprintf(caught->findings + used, sizeof caught->findings - used, "%s", lines);
    }
}

void interrupt_forget_findings(void)
{
    if (caught != NULL) {
        caught->findings[0] = '\0';
    }
}

void interrupt_finish(void)
{
    if (interrupt_is_pending()) {
        ending_by_signal(caught->signal);
    }
}
