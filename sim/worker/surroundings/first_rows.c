#include "sim/worker/surroundings/first_rows.h"

#include "scenarios/read/workers/envelope.h"
#include "scenarios/read/workers/markers.h"
#include "sim/os/buffer.h"
#include "sim/os/words.h"

#include <inttypes.h>

/* No result may seem to be about a first row, so it gets a number that is no marker. */
static struct bytes numbered(struct text_pool *pool, struct bytes text, uint32_t number)
{
    const char *made = "";
    for (size_t at = words_find(text, BYTES_LITERAL(MARKER_PLACE), 0); at < text.size;
         at = words_find(text, BYTES_LITERAL(MARKER_PLACE), 0)) {
        made = text_format(pool, "%s%.*s%" PRIu32, made, (int)at, (const char *)text.data, number);
        text = (struct bytes){text.data + at, text.size - at};
        (void)words_skip(&text, MARKER_PLACE);
    }
    return made[0] == '\0' ? text
                           : bytes_of_text(text_format(pool, "%s%s", made, text_copy(pool, text)));
}

/* The entry has been checked when it was read. --message-schema may be that of other sources only. */
static struct feed_first_row row_of(struct text_pool *pool,
                                    const struct setup_entry *entry,
                                    const struct worker_input *input,
                                    uint32_t number,
                                    nanos shift)
{
    struct sample_times times = entry->is_sample ? input->times : (struct sample_times){0};
    struct feed_first_row row = {.data = entry->content, .precedes_worker = !entry->is_sample};
    (void)sample_times_mark(pool, &times, &row.data);
    row.data = sample_times_fill(pool, &times, row.data, CLOCK_BASE + shift);
    row.data = numbered(pool, row.data, number);
    (void)worker_envelope_open(pool, &row.data, &row.envelope);
    row.envelope.key = numbered(pool, row.envelope.key, number);
    row.envelope.topic = bytes_of_text(entry->name);
    row.envelope.time_shift = shift;
    struct bytes encoded = row.data;
    row.data = message_schema_encode(pool, &input->schema, &encoded) == NULL ? encoded : row.data;
    return row;
}

struct feed_first_rows first_rows_make(struct text_pool *pool,
                                       const struct setup_file *setup,
                                       const struct worker_input *input,
                                       nanos shift)
{
    uint32_t count = 0;
    for (const struct setup_entry *at = setup->first; at != NULL; at = at->next) {
        count += at->kind == SETUP_FIRST_ROW;
    }
    struct feed_first_row *rows = text_memory(pool, (size_t)count + 1, sizeof(*rows));
    count = 0;
    for (const struct setup_entry *at = setup->first; at != NULL; at = at->next) {
        if (at->kind == SETUP_FIRST_ROW) {
            rows[count] = row_of(pool, at, input, count + 1, shift);
            count++;
        }
    }
    return (struct feed_first_rows){rows, count};
}
