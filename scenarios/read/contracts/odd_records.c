#include "scenarios/read/contracts/odd_records.h"

#include "models/values/json_span.h"
#include "scenarios/read/contracts/rows.h"
#include "scenarios/read/contracts/shared_rows.h"
#include "scenarios/read/records/fields.h"
#include "sim/core/clock.h"
#include "sim/os/buffer.h"

#include <string.h>

#define ODD_EVERY      3u
#define LONG_TEXT_SIZE 5000u /* above a page, a Bigtable row key and the usual buffers */
#define MANY_ELEMENTS  300u  /* more than a byte can count */
#define LAST_DAY_MS    INT64_C(253402214400000) /* 9999-12-31 */

enum part {
    PART_NONE = 0,
    PART_KEY,
    PART_VALUE,
    PART_HEADER,
    PART_TIMESTAMP,
    PART_FIELD,
    PART_ELEMENT,
};

static const struct {
    const char *name;
    enum part part;
    const char *words;
} oddities[ODD_COUNT] = {
    {"none", PART_NONE, "nothing odd"},
#define ODD(constant, name, part, words) {name, part, words},
#include "scenarios/read/contracts/odd_records.def"
#undef ODD
};

const char *oddity_name(enum oddity oddity)
{
    return oddities[oddity].name;
}

const char *oddity_words(enum oddity oddity)
{
    return oddities[oddity].words;
}

bool oddity_frees_record(enum oddity oddity)
{
    return oddities[oddity].part == PART_KEY || oddities[oddity].part == PART_VALUE;
}

bool odd_records_include(const struct source_log *log, uint32_t index, bool come_first)
{
    const uint32_t *starts = log->split_starts + log->records[index].record.split;
    return (index - starts[0]) % ODD_EVERY == (come_first ? 0 : 1) && index + 1 < starts[1];
}

int64_t odd_records_timestamp(enum oddity oddity, int64_t usual_ms)
{
    return oddity == ODD_TIMESTAMP_ABSENT     ? -1
           : oddity == ODD_TIMESTAMP_ZERO     ? 0
           : oddity == ODD_TIMESTAMP_LATE     ? LAST_DAY_MS
           : oddity == ODD_TIMESTAMP_REPEATED ? (int64_t)(CLOCK_BASE / NANOS_PER_MS)
                                              : usual_ms;
}

/* --- fields and elements ----------------------------------------------------------------------- */

static bool has_role(const struct hosted_type *type, const char *field)
{
    const struct hosted_declarations *declared = &type->declared;
    return fields_find(type->terms.key, field) != NULL || shared_rows_choose(type, field) ||
           fields_find(type->terms.added, field) != NULL || strcmp(field, declared->version) == 0 ||
           strcmp(field, declared->order_by) == 0 || strcmp(field, declared->route_by) == 0 ||
           strchr(field, '.') != NULL;
}

static bool may_lack_value(const struct hosted_type *type, const char *field)
{
    bool may = false;
    for (uint32_t i = 0; i < type->row_count && !may; i++) {
        const struct bytes value = span_member(type->rows[i], field);
        may = value.size == 0 || span_is(value, 'n');
    }
    return may;
}

/* The array with further copies of its first element. */
static struct bytes extended(struct text_pool *pool, struct bytes array, uint32_t copies)
{
    struct bytes rest = array;
    struct bytes first = {0};
    if (!span_next_item(&rest, &first)) {
        return array;
    }
    struct buffer text = {0};
    buffer_append(&text, (struct bytes){array.data, array.size - 1});
    for (uint32_t i = 0; i < copies; i++) {
        buffer_append(&text, BYTES_LITERAL(","));
        buffer_append(&text, first);
    }
    buffer_append(&text, BYTES_LITERAL("]"));
    const struct bytes result = bytes_of_text(text_copy(pool, buffer_bytes(&text)));
    buffer_fini(&text);
    return result;
}

/* Other texts may be times or bytes, so only the one that may be padded is known to take any length. */
static struct bytes with_odd_field(struct text_pool *pool,
                                   const struct hosted_type *type,
                                   enum oddity oddity,
                                   struct bytes row,
                                   const char *field)
{
    const struct bytes value = span_member(row, field);
    if (oddities[oddity].part == PART_ELEMENT && span_is(value, '[')) {
        return hosted_row_set(
            pool,
            row,
            field,
            oddity == ODD_ELEMENT_ABSENT
                ? BYTES_LITERAL("[]")
                : extended(pool, value, oddity == ODD_ELEMENT_MANY ? MANY_ELEMENTS : 1));
    }
    if ((oddity == ODD_FIELD_ABSENT || oddity == ODD_FIELD_NULL) && may_lack_value(type, field)) {
        return oddity == ODD_FIELD_ABSENT ? hosted_row_remove(pool, row, field)
                                          : hosted_row_set(pool, row, field, BYTES_LITERAL("null"));
    }
    if (strcmp(field, type->padding) != 0) {
        return row;
    }
    return oddity == ODD_FIELD_LONG    ? hosted_row_pad(pool, row, field, LONG_TEXT_SIZE)
           : oddity == ODD_FIELD_EMPTY ? hosted_row_set(pool, row, field, BYTES_LITERAL("\"\""))
                                       : row;
}

struct bytes odd_records_row(struct text_pool *pool,
                             const struct hosted_type *type,
                             enum oddity oddity,
                             struct bytes row)
{
    struct bytes rest = row;
    for (struct bytes quoted = {0}, value = {0}; span_next_member(&rest, &quoted, &value);) {
        const char *field = hosted_row_member_name(pool, quoted);
        row = has_role(type, field) ? row : with_odd_field(pool, type, oddity, row, field);
    }
    return row;
}

/* --- what applies ------------------------------------------------------------------------------ */

static bool changes_row(const struct hosted_type *type, enum oddity oddity)
{
    struct text_pool scratch = {0};
    const bool changes =
        !bytes_equal(odd_records_row(&scratch, type, oddity, type->rows[0]), type->rows[0]);
    text_pool_fini(&scratch);
    return changes;
}

/* The user's own conversion of a row may refuse what the samples do not show. So a contract's fields
 * vary as in edge_rows.h, and those of a SQL table as its host makes them. */
bool oddity_fits(const struct hosted_type *type, enum oddity oddity)
{
    const struct hosted_declarations *declared = &type->declared;
    const bool is_connect = type->can->has_group;
    const bool rows_stand_alone = declared->changelog == CHANGELOG_NONE &&
                                  declared->shared.field[0] == '\0' &&
                                  declared->order_by[0] == '\0';
    switch (oddities[oddity].part) {
    case PART_NONE:
        return true;
    case PART_KEY:
    case PART_VALUE:
        return is_connect && rows_stand_alone;
    case PART_HEADER:
        return is_connect;
    case PART_TIMESTAMP:
        return rows_stand_alone && !declared->has_event_time_window &&
               (is_connect || type->is_on_flink);
    case PART_FIELD:
        return is_connect && changes_row(type, oddity);
    case PART_ELEMENT:
        return (is_connect || type->sql_or_null != NULL) && changes_row(type, oddity);
    }
    UNREACHABLE();
}
