/* Row versions, row locks and unique keys, and the journal entries of a commit.
 *
 * A row's resource is "TABLE/KEY", or "TABLE/#ID" without a primary key. Its value is a JSON object.
 *
 *   a new row                WORLD_CREATED
 *   a write to a row         WORLD_REPLACED, and WORLD_OVERWRITTEN if the value changed
 *   a delete                 WORLD_OVERWRITTEN and WORLD_REMOVED */
#include "models/clause_probe.h"
#include "models/postgres/state.h"
#include "models/values/json_span.h"
#include "sim/core/outputs.h"
#include "sinks/base/format.h"

#include <inttypes.h>

const struct pg_value *pg_visible(const struct pg_row *row,
                                  const struct pg_transaction *transaction)
{
    for (const struct pg_version *version = row->newest; version != NULL;
         version = version->previous) {
        if (version->commit == 0 ? row->locked_by == transaction
                                 : version->commit <= transaction->snapshot) {
            return version->cells;
        }
    }
    return NULL;
}

struct pg_row *pg_next_row(const struct pg_table *table, const struct pg_row *row_or_null)
{
    return tree_after(&table->rows,
                      row_or_null == NULL ? BYTES_LITERAL("") : row_or_null->node.key);
}

/* Each part ends with a NUL, which no value contains. */
struct bytes pg_key_of(struct postgres *model,
                       const struct pg_table *table,
                       const struct pg_index *index,
                       const struct pg_value *cells)
{
    struct bytes key = {0};
    for (uint32_t i = 0; i < index->count; i++) {
        const uint32_t position = index->positions[i];
        if (!cells[position].is_set) {
            return (struct bytes){0};
        }
        const struct bytes part =
            pg_key_text(&model->work, table->columns[position]->declared.type, cells[position]);
        key = scratch_join(&model->work.scratch, key, part);
        key = scratch_join(&model->work.scratch, key, (struct bytes){(const uint8_t *)"", 1});
    }
    return key;
}

struct pg_entry *
pg_next_entry(const struct pg_index *index, struct bytes key, const struct pg_entry *entry_or_null)
{
    struct pg_entry *entry =
        key.size == 0
            ? NULL
            : tree_after(&index->entries, entry_or_null == NULL ? key : entry_or_null->node.key);
    return entry != NULL && entry->node.key.size > key.size &&
                   bytes_equal((struct bytes){entry->node.key.data, key.size}, key)
               ? entry
               : NULL;
}

void pg_index_row(struct postgres *model,
                  struct pg_index *index,
                  struct pg_row *row,
                  const struct pg_value *cells)
{
    const struct bytes key = pg_key_of(model, row->table, index, cells);
    const struct bytes name = scratch_join(&model->work.scratch, key, row->node.key);
    if (key.size > 0 && tree_find(&index->entries, name) == NULL) {
        struct pg_entry *entry = pg_take(model, sizeof(*entry));
        entry->node.key = scratch_keep(&model->work.scratch, name);
        entry->row = row;
        tree_insert(&index->entries, &entry->node);
    }
}

void pg_wait_for(struct postgres *model,
                 struct pg_transaction *transaction,
                 struct pg_transaction *holder)
{
    if (pg_ok(&model->work)) {
        CLAUSE_APPLIES("PG-04");
        transaction->session_or_null->wait.for_or_null = holder;
        pg_fail(&model->work, PG_WAITS, "another transaction holds a lock");
    }
}

struct pg_row *pg_find_conflict(struct postgres *model,
                                struct pg_transaction *transaction,
                                const struct pg_table *table,
                                const struct pg_index *index,
                                const struct pg_value *cells)
{
    const struct bytes key = pg_key_of(model, table, index, cells);
    for (const struct pg_entry *entry = pg_next_entry(index, key, NULL); entry != NULL;
         entry = pg_next_entry(index, key, entry)) {
        struct pg_row *row = entry->row;
        /* Any version of another transaction may prevail, or the last committed one. */
        const bool is_in_doubt =
            row->newest != NULL && row->newest->commit == 0 && row->locked_by != transaction;
        for (const struct pg_version *version = row->newest; version != NULL;
             version = is_in_doubt && version->commit == 0 ? version->previous : NULL) {
            if (version->cells == NULL ||
                !bytes_equal(pg_key_of(model, table, index, version->cells), key)) {
                continue;
            }
            if (is_in_doubt) {
                pg_wait_for(model, transaction, row->locked_by);
                return NULL;
            }
            return row;
        }
    }
    return NULL;
}

void pg_add_change(struct postgres *model,
                   struct pg_transaction *transaction,
                   struct pg_change change)
{
    struct pg_change *kept = pg_take(model, sizeof(*kept));
    *kept = change;
    kept->previous = transaction->changes;
    transaction->changes = kept;
}

static void add_change(struct postgres *model,
                       struct pg_transaction *transaction,
                       struct pg_row *row,
                       enum pg_change_kind kind)
{
    pg_add_change(model,
                  transaction,
                  (struct pg_change){.kind = kind, .row_or_null = row, .table = row->table});
}

/* Under READ COMMITTED, the snapshot is as new as the statement. */
void pg_check_unchanged(struct postgres *model,
                        const struct pg_transaction *transaction,
                        const struct pg_row *row)
{
    if (row->newest != NULL && row->newest->commit > transaction->snapshot) {
        CLAUSE_APPLIES("PG-06");
        pg_fail(&model->work, "40001", "could not serialize access due to concurrent update");
    }
}

void pg_lock(struct postgres *model, struct pg_transaction *transaction, struct pg_row *row)
{
    if (row->locked_by != NULL && row->locked_by != transaction) {
        pg_wait_for(model, transaction, row->locked_by);
    }
    pg_check_unchanged(model, transaction, row);
    if (pg_ok(&model->work) && row->locked_by == NULL) {
        row->locked_by = transaction;
        add_change(model, transaction, row, PG_CHANGE_LOCK);
    }
}

static void check_keys(struct postgres *model,
                       struct pg_transaction *transaction,
                       const struct pg_table *table,
                       const struct pg_row *own_or_null,
                       const struct pg_value *cells)
{
    for (const struct pg_index *index = table->indexes; index != NULL; index = index->next) {
        pg_check_key_size(model, table, index, cells);
        const struct pg_row *other = pg_find_conflict(model, transaction, table, index, cells);
        if (other != NULL && other != own_or_null) {
            CLAUSE_APPLIES("PG-07");
            pg_fail(&model->work,
                    "23505",
                    "duplicate key value violates unique constraint \"%.*s\"",
                    FORMAT_BYTES(index->name));
        }
    }
}

static void add_version(struct postgres *model,
                        struct pg_transaction *transaction,
                        struct pg_row *row,
                        const struct pg_value *cells_or_null)
{
    struct pg_version *version = pg_take(model, sizeof(*version));
    version->previous = row->newest;
    row->newest = version;
    add_change(model, transaction, row, PG_CHANGE_VERSION);
    if (cells_or_null == NULL) {
        return;
    }
    struct pg_value *cells = pg_take(model, row->table->column_count * sizeof(*cells));
    for (uint32_t i = 0; i < row->table->column_count; i++) {
        cells[i] = (struct pg_value){scratch_keep(&model->work.scratch, cells_or_null[i].text),
                                     cells_or_null[i].is_set};
    }
    version->cells = cells;
    for (struct pg_index *index = row->table->indexes; index != NULL; index = index->next) {
        pg_index_row(model, index, row, cells);
    }
}

void pg_replace(struct postgres *model,
                struct pg_transaction *transaction,
                struct pg_row *row,
                const struct pg_value *cells_or_null)
{
    pg_lock(model, transaction, row);
    if (cells_or_null != NULL) {
        check_keys(model, transaction, row->table, row, cells_or_null);
    }
    if (pg_ok(&model->work)) {
        add_version(model, transaction, row, cells_or_null);
    }
}

/* A row that is deleted and inserted again in one transaction is journalled as replaced. */
static struct pg_row *deleted_row(struct postgres *model,
                                  const struct pg_transaction *transaction,
                                  const struct pg_table *table,
                                  const struct pg_value *cells)
{
    const struct pg_index *index = table->primary_or_null;
    const struct bytes key =
        index == NULL ? ((struct bytes){0}) : pg_key_of(model, table, index, cells);
    for (const struct pg_entry *entry = pg_next_entry(index, key, NULL); entry != NULL;
         entry = pg_next_entry(index, key, entry)) {
        const struct pg_row *row = entry->row;
        if ((row->locked_by == NULL || row->locked_by == transaction) &&
            (row->newest == NULL ||
             (row->newest->cells == NULL && row->newest->commit <= transaction->snapshot))) {
            return entry->row;
        }
    }
    return NULL;
}

struct pg_row *pg_insert(struct postgres *model,
                         struct pg_transaction *transaction,
                         struct pg_table *table,
                         const struct pg_value *cells)
{
    check_keys(model, transaction, table, NULL, cells);
    if (!pg_ok(&model->work)) {
        return NULL;
    }
    struct pg_row *row = deleted_row(model, transaction, table, cells);
    if (row == NULL) {
        row = pg_take(model, sizeof(*row));
        row->id = ++table->row_count;
        row->table = table;
        struct byte_writer key;
        byte_writer_init(&key, pg_take(model, sizeof(row->id)), sizeof(row->id));
        byte_writer_u64_be(&key, row->id);
        row->node.key = byte_writer_view(&key);
        tree_insert(&table->rows, &row->node);
    }
    pg_lock(model, transaction, row);
    add_version(model, transaction, row, cells);
    return row;
}

void pg_undo(struct postgres *model,
             struct pg_transaction *transaction,
             const struct pg_change *mark_or_null)
{
    for (; transaction->changes != mark_or_null;
         transaction->changes = transaction->changes->previous) {
        struct pg_row *row = transaction->changes->row_or_null;
        if (row == NULL) {
            pg_undo_definition(model, transaction->changes);
        } else if (transaction->changes->kind == PG_CHANGE_LOCK) {
            row->locked_by = NULL;
            model->has_released = true;
        } else {
            row->newest = row->newest->previous;
        }
    }
}

/* --- the journal ------------------------------------------------------------------------------- */

static void write_object(struct postgres *model,
                         const struct pg_table *table,
                         const struct pg_value *cells,
                         struct byte_writer *writer)
{
    for (uint32_t i = 0; i < table->column_count; i++) {
        byte_writer_u8(writer, i == 0 ? '{' : ',');
        span_quote(table->columns[i]->name, writer);
        byte_writer_u8(writer, ':');
        pg_write_json(&model->work, table->columns[i]->declared.type, cells[i], writer);
    }
    byte_writer_u8(writer, '}');
}

static struct bytes
json_of(struct postgres *model, const struct pg_table *table, const struct pg_value *cells)
{
    struct byte_writer writer;
    byte_writer_init(&writer, NULL, 0);
    write_object(model, table, cells, &writer);
    const size_t size = writer.size;
    byte_writer_init(&writer, scratch_take(&model->work.scratch, size), size);
    write_object(model, table, cells, &writer);
    return byte_writer_view(&writer);
}

bool pg_is_rejected(struct postgres *model,
                    const struct pg_table *table,
                    const struct pg_value *cells)
{
    const struct model_env *env = &model->target.env;
    return outputs_may_reject(env) &&
           outputs_rejects(env, table->node.key, json_of(model, table, cells));
}

static uint32_t resource_of(struct postgres *model, const struct pg_row *row)
{
    struct model_scratch *scratch = &model->work.scratch;
    const struct pg_index *primary = row->table->primary_or_null;
    if (row->newest->cells == NULL) {
        return 0;
    }
    struct bytes name =
        primary == NULL ? scratch_format(scratch, "#%" PRIu64, row->id) : BYTES_LITERAL("");
    for (uint32_t i = 0; primary != NULL && i < primary->count; i++) {
        const struct bytes part = row->newest->cells[primary->positions[i]].text;
        name = scratch_join(scratch, name, bytes_of_text(i == 0 ? "" : ","));
        /* Quotes keep ("a,b", "c") apart from ("a", "b,c"). */
        const bool is_plain = primary->count == 1 || part.size == 0 ||
                              (memchr(part.data, ',', part.size) == NULL && part.data[0] != '"');
        struct byte_writer quoted;
        byte_writer_init(&quoted, scratch_take(scratch, 6 * part.size + 2), 6 * part.size + 2);
        span_quote(part, &quoted);
        name = scratch_join(scratch, name, is_plain ? part : byte_writer_view(&quoted));
    }
    return target_child(&model->target, row->table->node.key, name);
}

static void note(struct postgres *model,
                 enum journal_kind kind,
                 uint32_t resource,
                 struct model_content content)
{
    const struct model_effect effect = {.kind = (uint8_t)kind,
                                        .resource = resource,
                                        .generation = 1,
                                        .content = content,
                                        .request_or_null = model->target.request_or_null};
    model_note(&model->target.env, &effect);
}

static bool is_journalled(const struct postgres *model, const struct pg_row *row)
{
    if (row->table->is_catalog || model->target.env.world == NULL) {
        return false;
    }
    struct bytes judged = model->target.env.options[PG_OPTION_TABLES].text;
    bool is_judged = judged.size == 0;
    while (judged.size > 0) {
        is_judged |= bytes_equal(bytes_next_word(&judged), row->table->node.key);
    }
    return is_judged;
}

bool pg_has_judged_change(const struct postgres *model, const struct pg_transaction *transaction)
{
    const struct pg_change *change = transaction->changes;
    while (change != NULL &&
           (change->kind != PG_CHANGE_VERSION || !is_journalled(model, change->row_or_null))) {
        change = change->previous;
    }
    return change != NULL;
}

static void journal_removal(struct postgres *model, struct pg_row *row)
{
    if (row->resource != 0 && row->resource != resource_of(model, row)) {
        note(model, WORLD_OVERWRITTEN, row->resource, row->content);
        note(model, WORLD_REMOVED, row->resource, (struct model_content){0});
        row->resource = 0;
    }
}

static void journal_write(struct postgres *model, struct pg_row *row)
{
    const bool is_new = row->resource == 0;
    const struct model_content before = row->content;
    row->resource = resource_of(model, row);
    row->content =
        model_content_of(&model->target.env, json_of(model, row->table, row->newest->cells));
    note(model, is_new ? WORLD_CREATED : WORLD_REPLACED, row->resource, row->content);
    if (!is_new && before.digest != row->content.digest) {
        note(model, WORLD_OVERWRITTEN, row->resource, before);
    }
}

void pg_publish(struct postgres *model, struct pg_transaction *transaction)
{
    struct pg_row **written = NULL;
    uint32_t count = 0;
    model->commit_count++;
    for (const struct pg_change *change = transaction->changes; change != NULL;
         change = change->previous) {
        struct pg_row *row = change->row_or_null;
        if (row == NULL) {
            pg_publish_definition(model, change);
            continue;
        }
        struct pg_version *newest = row->newest;
        row->locked_by = NULL;
        model->has_released = true;
        if (change->kind != PG_CHANGE_LOCK || newest == NULL || newest->commit != 0) {
            continue;
        }
        while (newest->previous != NULL && newest->previous->commit == 0) {
            newest->previous = newest->previous->previous;
        }
        newest->commit = model->commit_count;
        row->table->changed_at = model->commit_count;
        if (is_journalled(model, row)) {
            written = scratch_grow(&model->work.scratch, written, count);
            written[count++] = row;
        }
    }
    transaction->changes = NULL;
    /* Removals come first, since another row may have taken over the key. */
    for (uint32_t i = count; i > 0; i--) {
        journal_removal(model, written[i - 1]);
    }
    for (uint32_t i = count; i > 0; i--) {
        if (written[i - 1]->newest->cells != NULL) {
            CLAUSE_APPLIES("PG-01");
            journal_write(model, written[i - 1]);
        }
    }
}
