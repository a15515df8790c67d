/* What moves the digest of a trace. */
#include "sim/core/trace.h"

#include "sinks/base/test.h"

#include <string.h>

static uint64_t digest_of(const uint64_t fields[5])
{
    struct trace trace = {0};
    trace_fold(
        &trace, (enum trace_kind)fields[0], fields[1], (uint32_t)fields[2], fields[3], fields[4]);
    return trace.digest;
}

/* Change each field in each of its bits, and swap fields. */
static void every_bit_of_an_event_moves_the_digest(void **state)
{
    (void)state;
    static const uint32_t widths[5] = {4, 64, 32, 64, 64};
    const uint64_t base[5] = {TRACE_STATE, 1000, 3, 7, 9};
    const uint64_t expected = digest_of(base);
    assert_int_equal(expected, digest_of(base));
    for (uint32_t field = 0; field < 5; field++) {
        for (uint32_t bit = 0; bit < widths[field]; bit++) {
            uint64_t changed[5];
            memcpy(changed, base, sizeof(changed));
            changed[field] ^= UINT64_C(1) << bit;
            assert_true(digest_of(changed) != expected);
        }
    }
    assert_true(digest_of((const uint64_t[]){TRACE_STATE, 1000, 3, 9, 7}) != expected);
    assert_true(digest_of((const uint64_t[]){TRACE_STATE, 7, 3, 1000, 9}) != expected);
}

static void the_order_of_events_moves_the_digest(void **state)
{
    (void)state;
    struct trace forth = {0};
    struct trace back = {0};
    trace_fold(&forth, TRACE_STATE, 0, 0, 1, 0);
    trace_fold(&forth, TRACE_STATE, 0, 0, 2, 0);
    trace_fold(&back, TRACE_STATE, 0, 0, 2, 0);
    trace_fold(&back, TRACE_STATE, 0, 0, 1, 0);
    assert_true(forth.digest != back.digest);
}

/* A golden value, so that another build that folds differently is seen here first. */
static void the_digest_is_the_same_on_every_build(void **state)
{
    (void)state;
    struct trace trace = {0};
    for (uint64_t i = 0; i < 100; i++) {
        trace_fold(&trace, (enum trace_kind)2, i << 40, (uint32_t)i, i * i, ~i);
    }
    assert_true(trace.digest == UINT64_C(0xfe8e85f92c9e1a5a));
}

TEST_MAIN(trace,
          TEST(every_bit_of_an_event_moves_the_digest),
          TEST(the_order_of_events_moves_the_digest),
          TEST(the_digest_is_the_same_on_every_build))
