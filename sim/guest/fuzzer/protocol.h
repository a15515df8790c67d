/* Between sinkproof and the program that holds libFuzzer. That program sends a request as one packet on its
 * standard input, which is a socket, and waits for one packet in response. */
#ifndef SIM_GUEST_FUZZER_PROTOCOL_H
#define SIM_GUEST_FUZZER_PROTOCOL_H

#include <stdint.h>

constexpr uint32_t fuzzer_input_max = 16384;
constexpr uint32_t fuzzer_feature_count = 3u << 16;

enum fuzzer_wish : uint32_t {
    FUZZER_NONE = 0,
    FUZZER_RUN,    /* the response has a bit for each feature that the input has reached */
    FUZZER_MUTATE, /* the response is another input, and is not empty */
};

/* The packet ends with the input. */
struct fuzzer_request {
    enum fuzzer_wish wish;
    uint32_t seed; /* of a mutation */
    uint8_t input[fuzzer_input_max];
};

#endif
