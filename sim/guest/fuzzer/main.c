/* libFuzzer, for a target in another process. It keeps the corpus and chooses which input to mutate, and
 * sinkproof makes the mutations and the runs (sim/check/fuzz).
 *
 * It is a program of its own because libFuzzer takes over a process's signals and its exit, and because the
 * rest of sinkproof must build without LLVM. */
#include "sim/guest/fuzzer/protocol.h"

#include <errno.h>
#include <limits.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

/* NOLINTBEGIN(readability-identifier-naming): libFuzzer's names */
int LLVMFuzzerRunDriver(int *argc, char ***argv, int (*run)(const uint8_t *data, size_t size));
size_t LLVMFuzzerCustomMutator(uint8_t *data, size_t size, size_t max_size, unsigned int seed);
/* NOLINTEND(readability-identifier-naming) */

/* libFuzzer finds them by their section, clears them before each run, and reads them after it. */
/* NOLINTBEGIN(cppcoreguidelines-avoid-non-const-global-variables): as libFuzzer requires */
[[gnu::used,
  gnu::aligned(64),
  gnu::section("__libfuzzer_extra_counters")]] static uint8_t counters[fuzzer_feature_count];
/* NOLINTEND(cppcoreguidelines-avoid-non-const-global-variables) */

/* Returns the size of the response. When sinkproof has had enough, this process ends. It must not call exit,
 * which libFuzzer takes for a crash. */
static size_t ask(struct fuzzer_request *request, size_t input_size, uint8_t *response, size_t room)
{
    const size_t size = offsetof(struct fuzzer_request, input) + input_size;
    ssize_t got = send(STDIN_FILENO, request, size, MSG_NOSIGNAL);
    if (got > 0) {
        do {
            got = recv(STDIN_FILENO, response, room, 0);
        } while (got < 0 && errno == EINTR);
    }
    if (got <= 0) {
        _exit(EXIT_SUCCESS);
    }
    return (size_t)got;
}

static size_t
fill(struct fuzzer_request *request, enum fuzzer_wish wish, const uint8_t *data, size_t size)
{
    const size_t kept = size < fuzzer_input_max ? size : fuzzer_input_max;
    request->wish = wish;
    memcpy(request->input, data, kept);
    return kept;
}

static int run(const uint8_t *data, size_t size)
{
    static struct fuzzer_request request;
    static uint8_t bits[fuzzer_feature_count / CHAR_BIT];
    const size_t count = ask(&request, fill(&request, FUZZER_RUN, data, size), bits, sizeof bits);
    for (size_t i = 0; i < count * CHAR_BIT; i++) {
        counters[i] = bits[i / CHAR_BIT] >> i % CHAR_BIT & 1;
    }
    return 0;
}

/* NOLINTNEXTLINE(readability-identifier-naming): libFuzzer's name */
size_t LLVMFuzzerCustomMutator(uint8_t *data, size_t size, size_t max_size, unsigned int seed)
{
    static struct fuzzer_request request;
    request.seed = seed;
    return ask(&request, fill(&request, FUZZER_MUTATE, data, size), data, max_size);
}

int main(int argc, char **argv)
{
    return LLVMFuzzerRunDriver(&argc, &argv, run);
}
