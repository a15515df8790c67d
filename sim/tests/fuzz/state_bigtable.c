/* The Bigtable sinks for fuzz_state. The low bits of the head byte pick the mode and options. */
#include "sim/tests/fuzz/seal.h"
#include "sim/tests/fuzz/state_sinks.h"
#include "sinks/bigtable/bigtable_sinks.h"
#include "sinks/bigtable/committable.h"
#include "sinks/bigtable/options.h"

#include <stdlib.h>

#define TABLE BYTES_LITERAL("projects/p/instances/i/tables/t")

static void set_common(uint8_t head, struct sink_option_value *values)
{
    values[BIGTABLE_TABLE].text = TABLE;
    values[BIGTABLE_APP_PROFILE].text = BYTES_LITERAL("single");
    values[BIGTABLE_WRITE_MODE].number = (head & 3u) % BIGTABLE_INSERT_IF_ABSENT;
    values[BIGTABLE_MAX_IN_FLIGHT].number = 3;
}

static void set_bulk(uint8_t head, struct sink_option_value *values)
{
    set_common(head, values);
    values[BULK_BATCH_ELEMENT_COUNT].number = 2;
    values[BULK_CREATE_IF_NEEDED].number = head >> 2 & 1;
    values[BULK_PER_KEY].number = head >> 3 & 1;
}

static void set_single_row(uint8_t head, struct sink_option_value *values)
{
    set_common(head, values);
    values[BIGTABLE_WRITE_MODE].number = head & 3;
    values[SINGLE_ROW_FAIL_ON_EMPTY].number = head >> 2 & 1;
    values[SINGLE_ROW_PER_KEY].number = head >> 3 & 1;
}

static void set_marker(uint8_t head, struct sink_option_value *values)
{
    set_common(head, values);
    values[MARKER_FAMILY].text = BYTES_LITERAL("m");
    values[MARKER_EVENT_ID].number = head >> 2 & 1;
    values[MARKER_TABLE].text = (head & 8) != 0 ? TABLE : BYTES_LITERAL("");
}

static void set_staged(uint8_t head, struct sink_option_value *values)
{
    set_common(head, values);
    values[BIGTABLE_STAGED_MARKER_FAMILY].text = BYTES_LITERAL("m");
    values[BIGTABLE_STAGED_MAX_ENTRIES].number = 4;
}

static bool read_committable(struct bytes data, struct bytes *identity)
{
    size_t size = 0;
    if (!bigtable_committable_measure(data, &size)) {
        return false;
    }
    void *block = malloc(size);
    CHECK(block != NULL);
    const struct bigtable_check_and_mutate_row_request *request =
        bigtable_committable_view(data, block, size);
    const bool is_valid = request != NULL;
    if (is_valid) {
        *identity = bigtable_committable_marker(request)->column_qualifier;
    }
    free(block);
    return is_valid;
}

const struct state_sink state_bigtable_bulk = {.type = &bigtable_bulk, .set_options = set_bulk};
const struct state_sink state_bigtable_single_row = {.type = &bigtable_single_row,
                                                     .set_options = set_single_row};
const struct state_sink state_bigtable_async = {.type = &bigtable_async,
                                                .set_options = set_single_row};
const struct state_sink state_bigtable_marker = {.type = &bigtable_marker,
                                                 .set_options = set_marker};
const struct state_sink state_bigtable_staged = {
    .type = &bigtable_exactly_once,
    .set_options = set_staged,
    .read = read_committable,
    .seal = seal_last,
};
