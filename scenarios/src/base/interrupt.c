/* The flag lies in shared memory, because a signal may reach the parent alone. */
#include "scenarios/src/base/interrupt.h"

#include "scenarios/src/base/workers.h"

#include <signal.h>
#include <time.h>

/* timeout(1) and CI runners signal both the process and its group: that is one interrupt. */
#define REPEAT_AFTER_S 2

struct interrupt {
    volatile sig_atomic_t signal;
    volatile time_t at;
};

/* NOLINTNEXTLINE(cppcoreguidelines-avoid-non-const-global-variables): a handler has no context */
static struct interrupt *caught;

static void end_by(int number)
{
    (void)signal(number, SIG_DFL);
    (void)raise(number);
}

static void on_signal(int number)
{
    if (caught->signal == 0) {
        caught->at = time(NULL);
        caught->signal = number;
    } else if (time(NULL) - caught->at >= REPEAT_AFTER_S) {
        end_by(number);
    }
}

static void catch_unless_ignored(int number)
{
    struct sigaction action = {0};
    if (sigaction(number, NULL, &action) == 0 && action.sa_handler != SIG_IGN) {
        action.sa_handler = on_signal;
        action.sa_flags = SA_RESTART;
        (void)sigaction(number, &action, NULL);
    }
}

void interrupt_catch(void)
{
    caught = caught != NULL ? caught : workers_memory(sizeof *caught);
    if (caught != NULL) {
        catch_unless_ignored(SIGINT);
        catch_unless_ignored(SIGTERM);
    }
}

bool interrupt_is_pending(void)
{
    return caught != NULL && caught->signal != 0;
}

void interrupt_finish(void)
{
    if (interrupt_is_pending()) {
        end_by(caught->signal);
    }
}
