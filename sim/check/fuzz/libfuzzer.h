/* The process that holds libFuzzer; see sim/guest/fuzzer/protocol.h. */
#ifndef SIM_CHECK_FUZZ_LIBFUZZER_H
#define SIM_CHECK_FUZZ_LIBFUZZER_H

#include "sim/guest/fuzzer/protocol.h"
#include "sim/os/text.h"

#include <sys/types.h>

struct libfuzzer {
    /* read, after libfuzzer_receive */
    struct fuzzer_request request;
    struct bytes input;
    /* private */
    pid_t process;
    int socket;
};

struct libfuzzer_options {
    const char *corpus; /* a folder that exists */
    const char *log;
    uint32_t seed; /* not 0, which asks libFuzzer for a random one */
};

/* The path of that program, or NULL if this build has none. */
const char *libfuzzer_program(struct text_pool *texts);

/* False if there is no process for it. Otherwise call libfuzzer_stop. */
MUST_USE bool libfuzzer_start(struct libfuzzer *fuzzer, struct libfuzzer_options options);
void libfuzzer_stop(struct libfuzzer *fuzzer);

/* Wait for its next request. By then it has saved the last input, if it keeps that. False if it has ended. */
MUST_USE bool libfuzzer_receive(struct libfuzzer *fuzzer);
void libfuzzer_respond(struct libfuzzer *fuzzer, struct bytes response);

#endif
