/* The search for records inside a payload, against the plain one.
 *
 * link: product
 */
#include "reports/story/journal/record_search.h"

#include "scenarios/read/workers/markers.h"
#include "sim/core/engine/feed_plan.h"
#include "sim/os/words.h"
#include "sinks/base/test.h"

#include <stdio.h>
#include <stdlib.h>

#define RECORDS  4200u
#define KEY_SIZE 16u

static void mark(void *context, record_id record)
{
    bool *is_found = context;
    is_found[record - 1] = true;
}

static void keys_are_found_among_thousands(void **state)
{
    (void)state;
    static char keys[RECORDS][KEY_SIZE];
    static struct source_record records[RECORDS];
    for (uint32_t i = 0; i < RECORDS; i++) {
        (void)snprintf(keys[i], KEY_SIZE, "order-%u", (unsigned)i);
        records[i].record.key = bytes_of_text(keys[i]);
    }
    const struct source_log log = {.records = records, .record_count = RECORDS, .by_key = true};
    for (uint32_t step = 1; step < RECORDS; step = step * 3 + 1) {
        static char text[RECORDS * KEY_SIZE];
        size_t size = 0;
        for (uint32_t i = step; i < RECORDS; i += step) {
            size += (size_t)snprintf(text + size, KEY_SIZE, "%s%s", size > 0 ? "," : "", keys[i]);
        }
        const struct bytes payload = bytes_of_text(text);
        bool is_found[RECORDS] = {false};
        record_search(&log, payload, is_found, mark);
        assert_true(is_found[step]);
        for (uint32_t i = 0; i < RECORDS; i++) {
            assert_int_equal(is_found[i], words_find(payload, records[i].record.key, 0) < size);
        }
    }
}

static void markers_are_found_as_bound_integers(void **state)
{
    (void)state;
    struct text_pool texts = {0};
    const struct feed_plan plan = {0};
    const struct source_log log = {.record_count = 3, .plan_or_null = &plan};
    uint8_t payload[64];
    struct byte_writer writer;
    byte_writer_init(&writer, payload, sizeof payload);
    /* Only the first two have the size of an integer before them. */
    static const uint8_t starts[][8] = {{0, 0, 0, 4}, {0, 0, 0, 8, 0, 0, 0, 0}, {0, 0, 0, 9}};
    for (uint32_t row = 1; row <= 3; row++) {
        const unsigned long marker = strtoul(
            text_copy(&texts, markers_fill(&texts, BYTES_LITERAL(MARKER_PLACE), row)), NULL, 10);
        byte_writer_bytes(&writer, (struct bytes){starts[row - 1], row == 2 ? 8 : 4});
        for (int shift = 24; shift >= 0; shift -= 8) {
            byte_writer_u8(&writer, (uint8_t)(marker >> shift));
        }
    }
    bool is_found[3] = {false};
    record_search_numbers(&log, byte_writer_view(&writer), is_found, mark);
    assert_true(is_found[0]);
    assert_true(is_found[1]);
    assert_false(is_found[2]);
    text_pool_fini(&texts);
}

TEST_MAIN(record_search,
          TEST(keys_are_found_among_thousands),
          TEST(markers_are_found_as_bound_integers))
