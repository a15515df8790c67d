#include "reports/story/journal/record_search.h"

#include "scenarios/read/workers/markers.h"
#include "sim/os/buffer.h"
#include "sim/os/words.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define WINDOW_SIZE 6u /* a shorter value occurs by chance */
#define FILTER_BITS 16u

/* Each payload is compared with each record, and searched for those that pass the filter. Keys differ in
 * their last bytes, so few of them pass in vain. Values often end alike. */
static const struct limits {
    uint32_t records;
    uint64_t searched_bytes;
} for_keys = {20000, UINT64_C(1) << 30}, for_values = {2000, UINT64_C(1) << 24};

/* The windows of a payload, as a Bloom filter with one hash function. */
struct filter {
    uint8_t bits[(1u << FILTER_BITS) / 8];
};

static uint32_t hash_of(const uint8_t *window)
{
    uint64_t bytes = 0;
    for (uint32_t i = 0; i < WINDOW_SIZE; i++) {
        bytes = bytes << 8 | window[i];
    }
    return (uint32_t)(bytes * UINT64_C(0x9e3779b97f4a7c15) >> (64 - FILTER_BITS));
}

static bool may_occur(const struct filter *filter, struct bytes part)
{
    if (part.size < WINDOW_SIZE) {
        return false;
    }
    const uint32_t hash = hash_of(part.data + part.size - WINDOW_SIZE);
    return (filter->bits[hash / 8] & 1u << hash % 8) != 0;
}

static struct bytes part_of(const struct source_log *log, uint32_t index)
{
    return log->by_key ? log->records[index].record.key : log->records[index].record.value;
}

static int compare_ids(const void *a, const void *b)
{
    return (*(const record_id *)a > *(const record_id *)b) -
           (*(const record_id *)a < *(const record_id *)b);
}

/* The rows of a worker may share their keys, but each has its marker. */
static void search_markers(const struct source_log *log,
                           struct bytes payload,
                           void *context,
                           void (*found)(void *context, record_id record))
{
    struct buffer ids = {0};
    for (record_id id = markers_next(&payload); id != 0; id = markers_next(&payload)) {
        *BUFFER_ADD(&ids, record_id) = id;
    }
    const uint32_t count = BUFFER_COUNT(&ids, record_id);
    if (count > 1) {
        qsort(BUFFER_AT(&ids, record_id, 0), count, sizeof(record_id), compare_ids);
    }
    record_id last = 0;
    for (uint32_t i = 0; i < count; i++) {
        const record_id id = *BUFFER_AT(&ids, record_id, i);
        if (id != last && id <= log->record_count) {
            found(context, id);
        }
        last = id;
    }
    buffer_fini(&ids);
}

void record_search(const struct source_log *log,
                   struct bytes payload,
                   void *context,
                   void (*found)(void *context, record_id record))
{
    if (log->plan_or_null != NULL) {
        search_markers(log, payload, context, found);
        return;
    }
    const struct limits limits = log->by_key ? for_keys : for_values;
    if (log->record_count > limits.records || payload.size < WINDOW_SIZE ||
        payload.size > limits.searched_bytes) {
        return;
    }
    struct filter filter = {0};
    for (size_t at = 0; at + WINDOW_SIZE <= payload.size; at++) {
        const uint32_t hash = hash_of(payload.data + at);
        filter.bits[hash / 8] |= (uint8_t)(1u << hash % 8);
    }
    uint64_t candidates = 0;
    for (uint32_t i = 0; i < log->record_count; i++) {
        candidates += may_occur(&filter, part_of(log, i)) ? 1 : 0;
    }
    if (candidates * payload.size > limits.searched_bytes) {
        return;
    }
    for (uint32_t i = 0; i < log->record_count; i++) {
        const struct bytes part = part_of(log, i);
        if (may_occur(&filter, part) && words_find(payload, part, 0) < payload.size) {
            found(context, i + 1);
        }
    }
}

/* PostgreSQL's Bind message has the size of each parameter before its value, both in network byte order. */
void record_search_numbers(const struct source_log *log,
                           struct bytes payload,
                           void *context,
                           void (*found)(void *context, record_id record))
{
    struct buffer digits = {0};
    uint64_t window = 0;
    for (size_t at = 0; log->plan_or_null != NULL && at < payload.size; at++) {
        window = window << 8 | payload.data[at];
        if (at >= 7 && (window >> 32 == 4 || window >> 32 == 0) && (uint32_t)window >= 1000000000) {
            char number[sizeof "4294967295 "];
            (void)snprintf(number, sizeof number, "%" PRIu32 " ", (uint32_t)window);
            buffer_append(&digits, bytes_of_text(number));
        }
    }
    if (digits.size > 0) {
        search_markers(log, (struct bytes){digits.data, digits.size}, context, found);
    }
    buffer_fini(&digits);
}
