/* The limit on the size of a B-tree entry (PG-15). The server compresses a long value first, so its size
 * is estimated with the same kind of compression. Near the limit the two may differ. */
#include "models/clause_probe.h"
#include "models/postgres/state.h"
#include "sinks/base/format.h"

#define ENTRY_SIZE_MAX   2704u
#define ENTRY_HEADER     8u
#define VALUE_HEADER     4u
#define COMPRESSED_ABOVE 510u
#define WINDOW           4095u
#define MATCH_MIN        3u
#define SHORT_MATCH_MAX  17u
#define MATCH_MAX        273u
#define SLOT_COUNT       4096u

/* pglz takes a bit for each item, a byte for a literal, and two or three bytes for a match. */
static size_t compressed_size(struct model_scratch *scratch, struct bytes text)
{
    size_t *ends = SCRATCH_NEW(scratch, size_t, SLOT_COUNT); /* the last position of a hash, + 1 */
    size_t bits = 0;
    size_t next = 0; /* that no item covers yet */
    for (size_t at = 0; at + MATCH_MIN <= text.size; at++) {
        const uint8_t *here = text.data + at;
        size_t *slot = &ends[((size_t)here[0] * 961 + (size_t)here[1] * 31 + here[2]) % SLOT_COUNT];
        if (at == next) {
            size_t length = 0;
            while (*slot != 0 && at - *slot < WINDOW && length < MATCH_MAX &&
                   at + length < text.size && text.data[*slot - 1 + length] == here[length]) {
                length++;
            }
            bits += length < MATCH_MIN ? 9 : length <= SHORT_MATCH_MAX ? 17 : 25;
            next += length < MATCH_MIN ? 1 : length;
        }
        *slot = at + 1;
    }
    return bits / 8 + (text.size - next) + VALUE_HEADER;
}

void pg_check_key_size(struct postgres *model,
                       const struct pg_table *table,
                       const struct pg_index *index,
                       const struct pg_value *cells)
{
    size_t size = ENTRY_HEADER;
    for (uint32_t i = 0; i < index->count; i++) {
        const struct bytes text = cells[index->positions[i]].text;
        const bool is_hex = table->columns[index->positions[i]]->declared.type == PG_BYTEA;
        const size_t plain = is_hex ? text.size / 2 : text.size;
        const size_t packed =
            plain > COMPRESSED_ABOVE ? compressed_size(&model->work.scratch, text) : plain;
        size += VALUE_HEADER + (packed <= plain - plain / 4 ? packed : plain);
    }
    if (size > ENTRY_SIZE_MAX) {
        CLAUSE_APPLIES("PG-15");
        pg_fail(&model->work,
                "54000",
                "index row size %zu exceeds btree version 4 maximum %u for index \"%.*s\"",
                size,
                ENTRY_SIZE_MAX,
                FORMAT_BYTES(index->name));
    }
}
