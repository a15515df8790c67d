#include "scenarios/src/commands/serve/order.h"

#include "scenarios/src/base/words.h"
#include "scenarios/src/setup/load/json_rows.h"

#include <stdlib.h>

struct member {
    uint64_t group; /* digest of the field */
    uint32_t rank;  /* in the expected records */
    record_id id;
};

static int compare(const void *left, const void *right)
{
    const struct member *a = left;
    const struct member *b = right;
    if (a->group != b->group) {
        return a->group < b->group ? -1 : 1;
    }
    return a->rank < b->rank ? -1 : a->rank > b->rank;
}

struct disorder order_judge(const struct effects *effects, const char *field)
{
    const struct records *records = &effects->backend->records;
    struct text_pool pool = {0};
    struct disorder result = {0};
    uint32_t *turns = text_memory(&pool, records->ids.count + (size_t)1, sizeof(*turns));
    uint32_t turn = 0;
    for (struct effect effect = {.effects = effects}; effect_next(&effect);) {
        if (effect_stores_record(&effect) && turns[effect.entry.record] == 0) {
            turns[effect.entry.record] = ++turn;
        }
    }
    struct member *members = text_memory(&pool, records->ids.count, sizeof(*members));
    size_t count = 0;
    for (uint32_t rank = 0; rank < BUFFER_COUNT(&records->expected, record_id); rank++) {
        const record_id id = *BUFFER_AT(&records->expected, record_id, rank);
        const struct bytes value = json_row_field(records_row(records, id), field);
        const bool has_value =
            value.size > 0 && !words_equal(value, "null") && !words_equal(value, "\"\"");
        result.has_field |= has_value;
        if (has_value && turns[id] != 0) {
            members[count++] = (struct member){digest_bytes(value), rank, id};
        }
    }
    qsort(members, count, sizeof(*members), compare);
    for (size_t i = 1; i < count; i++) {
        const record_id earlier = members[i - 1].id;
        if (members[i - 1].group == members[i].group && turns[earlier] > turns[members[i].id] &&
            (result.late == 0 || turns[earlier] < turns[result.late])) {
            result.late = earlier;
            result.overtaker = members[i].id;
        }
    }
    text_pool_fini(&pool);
    return result;
}
