/* A table's schema is the names of its column families, separated by spaces. An aggregate has its
 * type after a colon. */
#include "models/bigtable/bigtable.h"
#include "scenarios/read/services/creations.h"
#include "sim/os/words.h"
#include "sinks/port/bigtable.h"

struct creation bigtable_creation(struct text_pool *scratch, struct bytes name, struct bytes schema)
{
    struct bytes ids[3];
    if (!service_match(name, "projects/*/instances/*/tables/*", ids)) {
        return (struct creation){0};
    }
    const void **families = text_memory(scratch, schema.size, sizeof(*families));
    uint32_t count = 0;
    bool are_known = true;
    while (schema.size > 0) {
        struct bytes family = words_trim(words_split(&schema, ' '));
        if (family.size > 0) {
            enum bigtable_aggregator aggregator = BIGTABLE_RAW;
            are_known &= bt_family_parse(&family, &aggregator);
            const struct bigtable_column_family *type = POOL_NEW(
                scratch, struct bigtable_column_family, .value_type = bigtable_type_of(aggregator));
            families[count++] =
                POOL_NEW(scratch, struct bigtable_family_entry, .key = family, .value = type);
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
        .error_or_null =
            count == 0  ? "name its column families, separated by spaces"
            : are_known ? NULL
                        : "a column family must be NAME, NAME:sum, NAME:min, NAME:max or NAME:hll",
    };
}
