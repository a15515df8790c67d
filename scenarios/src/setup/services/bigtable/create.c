/* A table's schema is the names of its column families, separated by spaces. */
#include "scenarios/src/base/words.h"
#include "scenarios/src/setup/services/creations.h"
#include "sinks/port/bigtable.h"

struct creation bigtable_creation(struct text_pool *scratch, struct bytes name, struct bytes schema)
{
    static const struct bigtable_column_family keeps_all = {0};
    struct bytes ids[3];
    if (!service_match(name, "projects/*/instances/*/tables/*", ids)) {
        return (struct creation){0};
    }
    const void **families = text_memory(scratch, schema.size, sizeof(*families));
    uint32_t count = 0;
    while (schema.size > 0) {
        const struct bytes family = words_trim(words_split(&schema, ' '));
        if (family.size > 0) {
            families[count++] =
                POOL_NEW(scratch, struct bigtable_family_entry, .key = family, .value = &keeps_all);
        }
    }
    const struct bigtable_table *table =
        POOL_NEW(scratch, struct bigtable_table, .column_families = {families, count});
    const void *request = POOL_NEW(scratch,
                                   struct bigtable_create_table_request,
                                   .parent = service_parent(name),
                                   .table_id = ids[2],
                                   .table = table);
    return (struct creation){
        .steps = {{&bigtable_create_table_method, request}},
        .step_count = 1,
        .error_or_null = count == 0 ? "name its column families, separated by spaces" : NULL,
    };
}
