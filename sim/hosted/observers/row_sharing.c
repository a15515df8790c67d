#include "sim/hosted/observers/row_sharing.h"

#include "sim/hosted/attempts/driver.h"
#include "sinks/port/bigtable.h"

static bool reads_row(const struct journal_entry *entry)
{
    return entry->kind == WIRE_ISSUED && (entry->code == bigtable_check_and_mutate_row_method.id ||
                                          entry->code == bigtable_read_modify_write_row_method.id ||
                                          entry->code == bigtable_read_rows_method.id);
}

void row_sharing_see_run(struct hosted *hosted)
{
    const struct world *world = hosted->run.world;
    if (hosted->type.served != &served_bigtable || hosted->board->has_shared_row) {
        return;
    }
    struct buffer writers = {0}; /* the last record, by resource */
    for (uint32_t i = journal_first(world->journal); i < world->journal->count; i++) {
        const struct journal_entry *entry = journal_at(world->journal, i);
        if (reads_row(entry) && world->services[entry->service].type == served_bigtable.model) {
            hosted->board->has_read_row = true;
        } else if (entry->kind == WORLD_CREATED && entry->record != 0) {
            while (BUFFER_COUNT(&writers, record_id) <= entry->resource) {
                *BUFFER_ADD(&writers, record_id) = 0;
            }
            record_id *last = BUFFER_AT(&writers, record_id, entry->resource);
            if (*last != 0 && *last != entry->record) {
                hosted->board->has_shared_row = true;
            }
            *last = entry->record;
        }
    }
    buffer_fini(&writers);
}

const char *row_sharing_limit(struct text_pool *texts, const struct hosted *hosted)
{
    const struct hosted_type *type = &hosted->type;
    const bool has_aggregates =
        type->served == &served_bigtable && strchr(type->schema, ':') != NULL;
    if (hosted->board->has_shared_row || !(hosted->board->has_read_row || has_aggregates)) {
        return "";
    }
    const char *caution =
        "no row got two records, so no write met the cells or markers of another record";
    return type->sql_or_null != NULL || type->declared.has_settings ||
                   type->declared.shared.field[0] != '\0'
               ? text_format(texts, "%s\n", caution)
               : text_format(texts,
                             "%s; if your records share rows, declare %s\n",
                             caution,
                             engine_spell(texts, hosted->launch.engine, "sharedRows"));
}
