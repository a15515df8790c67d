/* Journal entries for committed changes. The resource is the row, such as "events(k1)", and the
 * value is the encoded mutation of that row alone.
 *
 *   a new row                    WORLD_CREATED
 *   a write to an existing row   WORLD_REPLACED
 *   a delete                     WORLD_REPLACED, for the record that asked for it; WORLD_REMOVED
 *   stored data is destroyed     also WORLD_OVERWRITTEN, with the record that had written it
 *   a write to the outbox        WORLD_SECONDARY, with the record that its payload holds
 */
#include "models/spanner/readback.h"
#include "models/spanner/state.h"
#include "sim/core/audit.h"
#include "sinks/base/digest.h"

#include <inttypes.h>

#define SCALAR_SIZE_MAX 20u

struct bytes sp_row_name(struct spanner *model,
                         const struct table *table,
                         const struct spanner_list_value *key_or_null)
{
    if (key_or_null == NULL) {
        return table->name;
    }
    const struct port_list parts = key_or_null->values;
    size_t capacity = table->name.size + 2;
    for (uint32_t i = 0; i < parts.count; i++) {
        capacity +=
            SCALAR_SIZE_MAX + ((const struct spanner_value *)parts.items[i])->string_value.size;
    }
    struct byte_writer name;
    byte_writer_init(&name, scratch_take(&model->scratch, capacity), capacity);
    byte_writer_bytes(&name, table->name);
    byte_writer_u8(&name, '(');
    for (uint32_t i = 0; i < parts.count; i++) {
        const struct spanner_value *part = parts.items[i];
        if (i > 0) {
            byte_writer_u8(&name, ',');
        }
        if (part->has_string_value) {
            byte_writer_bytes(&name, part->string_value);
        } else if (part->has_number_value) {
            format_append(&name, "0x%016" PRIx64, part->number_value);
        } else {
            byte_writer_text(&name,
                             part->has_null_value ? "NULL"
                             : part->bool_value   ? "true"
                                                  : "false");
        }
    }
    byte_writer_u8(&name, ')');
    return byte_writer_view(&name);
}

static void
note(struct spanner *model, enum journal_kind kind, uint32_t resource, struct model_content content)
{
    const struct model_effect effect = {
        .kind = (uint8_t)kind,
        .resource = resource,
        .generation = 1,
        .content = content,
        .request_or_null = model->request,
    };
    model_note(&model->env, &effect);
}

static void note_outbox(struct spanner *model, const struct change *change)
{
    const struct spanner_value *payload =
        sp_cell(change->after->cells, &(struct column){.position = 1});
    note(model,
         WORLD_SECONDARY,
         world_resource(model->env.world, change->table->name),
         model_content_of(&model->env, sp_decode_base64(model, payload->string_value)));
}

static bool is_extra_row(const struct spanner *model, const struct change *change)
{
    if (sp_option(model, OPTION_EXTRA_ROWS) == 0 || change->key == NULL ||
        change->key->values.count == 0) {
        return false;
    }
    const struct spanner_value *first = change->key->values.items[0];
    const struct bytes prefix = BYTES_LITERAL(SPANNER_EXTRA_ROW);
    return first->string_value.size >= prefix.size &&
           bytes_equal((struct bytes){first->string_value.data, prefix.size}, prefix);
}

/* A mutation may write only some columns, and this one has all. */
static struct bytes
encode_row(struct spanner *model, const struct table *table, const struct row *stored)
{
    const uint32_t count = table->column_count;
    struct bytes *names = SCRATCH_NEW(&model->scratch, struct bytes, count);
    const void **cells = SCRATCH_NEW(&model->scratch, const void *, count);
    struct spanner_list_value row = {.values = {cells, 0}};
    for (const struct column *column = table->columns; column != NULL && row.values.count < count;
         column = column->next) {
        names[row.values.count] = column->name;
        cells[row.values.count++] = sp_cell(stored->cells, column);
    }
    const void *rows[] = {&row};
    const struct spanner_mutation_write write = {.columns = {names, row.values.count},
                                                 .values = {rows, 1}};
    return scratch_encode(
        &model->scratch, &spanner_mutation_message, &(struct spanner_mutation){.replace = &write});
}

static void audit_row(struct spanner *model, const struct change *change, uint32_t resource)
{
    const struct audit_change whole = {
        .resource = resource,
        .value = encode_row(model, change->table, change->after),
        .request_or_null = model->request,
    };
    audit_note_change(&model->env, &whole);
}

void sp_journal_change(struct spanner *model, const struct change *change)
{
    const struct row *before = change->before;
    struct row *after = change->after;
    change->table->changed_at = model->last_commit;
    if (after != NULL) {
        after->written_at = model->last_commit;
    }
    if (change->table->role == TABLE_OUTBOX && change->table->column_count >= 2 && after != NULL &&
        !model->env.world->served) {
        note_outbox(model, change);
    }
    if (change->table->role != TABLE_DATA || is_extra_row(model, change)) {
        return;
    }
    const uint32_t resource =
        world_resource(model->env.world, sp_row_name(model, change->table, change->key));
    if (UNLIKELY(audit_watching_or_null(model->env.world) != NULL) && after != NULL) {
        audit_row(model, change, resource);
    }
    if (change->mutation != NULL) {
        const struct model_content content = model_content_of(
            &model->env,
            scratch_encode(&model->scratch, &spanner_mutation_message, change->mutation));
        note(model,
             before == NULL && after != NULL ? WORLD_CREATED : WORLD_REPLACED,
             resource,
             content);
        model->digest = digest_fold(model->digest, content.digest);
        if (after != NULL) {
            after->content = content;
        }
    }
    if (before != NULL &&
        (after == NULL || !port_equal(&spanner_list_value_message, before->cells, after->cells))) {
        note(model, WORLD_OVERWRITTEN, resource, before->content);
    }
    if (after == NULL && change->key != NULL) {
        note(model, WORLD_REMOVED, resource, (struct model_content){0});
    }
}

static uint32_t resource_of(struct spanner *model, const struct table *table, const struct row *row)
{
    return world_resource(model->env.world,
                          sp_row_name(model, table, sp_key_of(model, &table->key, row->cells)));
}

void sp_journal_drop(struct spanner *model, const struct table *table)
{
    for (const struct row *row = tree_from(&table->rows, (struct bytes){0});
         row != NULL && table->role == TABLE_DATA;
         row = tree_after(&table->rows, row->node.key)) {
        const uint32_t resource = resource_of(model, table, row);
        note(model, WORLD_OVERWRITTEN, resource, row->content);
        note(model, WORLD_REMOVED, resource, (struct model_content){0});
    }
}

static void read_table(struct spanner *model,
                       const struct table *table,
                       void *context,
                       readback_receiver *receive)
{
    for (const struct row *row = tree_from(&table->rows, (struct bytes){0}); row != NULL;
         row = tree_after(&table->rows, row->node.key)) {
        if (row->content.record != 0) {
            scratch_reset(&model->scratch);
            const uint32_t resource = resource_of(model, table, row);
            receive(context, resource, encode_row(model, table, row));
        }
    }
}

void spanner_read_back(const struct service *service, void *context, readback_receiver *receive)
{
    struct spanner *model = service->state;
    for (const struct database *database = tree_from(&model->databases, (struct bytes){0});
         database != NULL;
         database = tree_after(&model->databases, database->node.key)) {
        for (const struct table *table = tree_from(&database->tables, (struct bytes){0});
             table != NULL;
             table = tree_after(&database->tables, table->node.key)) {
            read_table(model, table, context, receive);
        }
    }
}
