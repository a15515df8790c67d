#include "sim/check/fuzz/libfuzzer.h"

#include "sim/os/files.h"
#include "sim/os/process.h"
#include "sim/process/child/launch.h"

#include <errno.h>
#include <inttypes.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

/* It is built and installed beside the shim. */
const char *libfuzzer_program(struct text_pool *texts)
{
    const char *shim = launch_shim(texts);
    if (shim == NULL) {
        return NULL;
    }
    const char *path =
        text_format(texts, "%.*s/sinkproof-fuzzer", (int)(strrchr(shim, '/') - shim), shim);
    return file_exists(path) ? path : NULL;
}

bool libfuzzer_start(struct libfuzzer *fuzzer, struct libfuzzer_options options)
{
    CHECK(options.seed != 0);
    int ends[2];
    if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) != 0) {
        return false;
    }
    struct text_pool texts = {0};
    const char *const words[] = {
        libfuzzer_program(&texts),
        text_format(&texts, "-seed=%" PRIu32, options.seed),
        text_format(&texts, "-max_len=%" PRIu32, fuzzer_input_max),
        /* Runs are dear, so each begins with an input of the corpus, and the size of an input says nothing. */
        "-mutate_depth=1",
        "-reduce_inputs=0",
        "-cross_over=0",
        /* Nothing may depend on the clock. sinkproof has the limits for runs, and handles signals. */
        "-reload=0",
        "-timeout=0",
        "-report_slow_units=2000000000",
        "-rss_limit_mb=0",
        "-handle_int=0",
        "-handle_term=0",
        options.corpus,
        NULL,
    };
    fuzzer->process = process_spawn(words, ends[1], options.log);
    fuzzer->socket = ends[0];
    text_pool_fini(&texts);
    (void)close(ends[1]);
    if (fuzzer->process < 0) {
        (void)close(ends[0]);
    }
    return fuzzer->process >= 0;
}

/* Workers may have a copy of the descriptor, so closing it would not end the connection. */
void libfuzzer_stop(struct libfuzzer *fuzzer)
{
    (void)shutdown(fuzzer->socket, SHUT_RDWR);
    (void)close(fuzzer->socket);
    (void)process_wait(fuzzer->process);
}

bool libfuzzer_receive(struct libfuzzer *fuzzer)
{
    constexpr size_t head = offsetof(struct fuzzer_request, input);
    ssize_t got = 0;
    do {
        got = recv(fuzzer->socket, &fuzzer->request, sizeof fuzzer->request, 0);
    } while (got < 0 && errno == EINTR);
    if (got < (ssize_t)head) {
        return false;
    }
    fuzzer->input = (struct bytes){fuzzer->request.input, (size_t)got - head};
    return true;
}

/* If it has ended, the next libfuzzer_receive says so. */
void libfuzzer_respond(struct libfuzzer *fuzzer, struct bytes response)
{
    CHECK(response.size > 0);
    (void)send(fuzzer->socket, response.data, response.size, MSG_NOSIGNAL);
}
