#include "sim/core/outputs.h"

#include "sim/core/audit.h"
#include "sim/core/ledger/oracle_ledger.h"
#include "sim/core/reading.h"

static bool is_destination(const struct outputs *outputs, uint32_t service, struct bytes name)
{
    for (uint32_t i = 0; service == outputs->service && i < outputs->destination_count; i++) {
        if (ledger_is_within(name, outputs->destinations[i])) {
            return true;
        }
    }
    return false;
}

static record_id letter_of(const struct world *world, const struct journal_entry *entry)
{
    const struct outputs *outputs = world->outputs_or_null;
    const struct world_stray *stray = entry->record == 0 ? world->strays : NULL;
    while (stray != NULL && stray->digest != entry->value) {
        stray = stray->next;
    }
    return stray == NULL ? entry->record : outputs->letter_of(outputs, stray->text);
}

struct bytes outputs_container_of(struct bytes name)
{
    const bool is_object = ledger_is_within(name, BYTES_LITERAL("gs:")) ||
                           ledger_is_within(name, BYTES_LITERAL("s3:"));
    uint32_t segments = ledger_is_within(name, BYTES_LITERAL("projects")) ? 6 : is_object ? 3 : 1;
    for (size_t i = 0; i < name.size; i++) {
        segments -= name.data[i] == '/' && i > 0 ? 1u : 0u;
        if (segments == 0 || name.data[i] == '(') {
            return (struct bytes){name.data, i};
        }
    }
    return name;
}

static void list_other(struct world *world, struct bytes name)
{
    const uint32_t resource = world_resource(world, outputs_container_of(name));
    struct world_outputs_seen *seen = &world->outputs_seen;
    for (uint32_t i = 0; i < seen->other_count; i++) {
        if (seen->others[i] == resource) {
            return;
        }
    }
    if (seen->other_count < ARRAY_COUNT(seen->others)) {
        seen->others[seen->other_count++] = resource;
    }
}

void outputs_classify(struct world *world, struct journal_entry *entry)
{
    const struct outputs *outputs = world->outputs_or_null;
    if (outputs->rejects_or_null != NULL || (entry->record == 0 && entry->value == 0) ||
        entry->resource == 0) {
        return;
    }
    const struct bytes name = world_resource_name(world, entry->resource);
    struct audit *audit = audit_judging_or_null(world);
    if (audit != NULL ? audit->type->classify(audit, entry)
                      : is_destination(outputs, entry->service, name)) {
        return;
    }
    const bool is_write = entry->kind == WORLD_CREATED || entry->kind == WORLD_REPLACED;
    const bool is_letter = entry->service == outputs->letter_service &&
                           outputs->letter_topic.size > 0 &&
                           ledger_is_within(name, outputs->letter_topic);
    const bool is_kept =
        entry->record != 0 && (outputs->letter_services >> entry->service & 1) != 0;
    if (is_write && (is_letter || is_kept)) {
        entry->kind = WORLD_SECONDARY;
        entry->code = SECONDARY_DEAD_LETTER;
        entry->record = letter_of(world, entry);
        world->reading_or_null->has_unnamed_letter |= entry->record == 0;
        return;
    }
    if (is_write && entry->request != 0 && entry->service != outputs->staging_service) {
        list_other(world, name);
    }
    if (audit != NULL || entry->service == outputs->service ||
        entry->service == outputs->letter_service) {
        entry->record = 0;
        entry->value = 0;
    }
}

uint32_t outputs_other_of(const struct world *world, const struct journal_entry *entry)
{
    const struct world_outputs_seen *seen = &world->outputs_seen;
    if (lane_kind_of(entry->lane) != LANE_SERVICE || entry->resource == 0) {
        return 0;
    }
    const struct bytes name = world_resource_name(world, entry->resource);
    for (uint32_t i = 0; i < seen->other_count; i++) {
        if (bytes_equal(outputs_container_of(name), world_resource_name(world, seen->others[i])) &&
            !is_destination(world->outputs_or_null, entry->service, name)) {
            return seen->others[i];
        }
    }
    return 0;
}

static bool has_trait(const struct source_log *log, uint32_t from, uint32_t to, uint8_t trait)
{
    for (uint32_t i = from; i < to; i++) {
        if ((log->records[i].traits & trait) != 0) {
            return true;
        }
    }
    return false;
}

bool outputs_may_be_destination(const struct model_env *env, struct bytes resource)
{
    const struct outputs *outputs = env->world->outputs_or_null;
    if (outputs == NULL) {
        return true;
    }
    return outputs->rejects_or_null != NULL ? !bytes_equal(resource, outputs->letter_topic)
                                            : is_destination(outputs, env->service, resource);
}

bool outputs_may_reject(const struct model_env *env)
{
    const struct outputs *outputs = env->world->outputs_or_null;
    return outputs != NULL && (outputs->rejects_or_null != NULL ||
                               (outputs->log->has_rejected && env->service == outputs->service));
}

bool outputs_rejects(const struct model_env *env, struct bytes resource, struct bytes value)
{
    struct world *world = env->world;
    const struct outputs *outputs = world->outputs_or_null;
    if (outputs != NULL && outputs->rejects_or_null != NULL) {
        return outputs->rejects_or_null(outputs->context, resource, value);
    }
    if (!outputs_may_reject(env) || !is_destination(outputs, env->service, resource)) {
        return false;
    }
    const struct model_content content = model_content_of(env, value);
    const struct reading_pack pack = reading_pack_of(world, &content);
    bool rejects = false;
    for (uint32_t i = 0; i < pack.count; i++) {
        const record_id id = pack.rows[i].record;
        rejects |= id != 0 && has_trait(outputs->log, id - 1, id, RECORD_POISON_SERVICE);
    }
    world->outputs_seen.rejections += rejects ? 1u : 0u;
    return rejects;
}

uint32_t outputs_stop_reason(const struct world *world, const uint64_t *positions, uint32_t reason)
{
    const struct outputs *outputs = world->outputs_or_null;
    if (outputs == NULL) {
        return reason;
    }
    if (outputs->may_stop && world->outputs_seen.rejections > 0) {
        return SINK_REASON_REJECTED;
    }
    const struct source_log *log = outputs->log;
    for (uint32_t split = 0; outputs->stops_at_bad && split < log->split_count; split++) {
        const uint32_t start = log->split_starts[split];
        if (has_trait(log, start, start + (uint32_t)positions[split], RECORD_POISON_SERIALIZER)) {
            return SINK_REASON_SERIALIZER;
        }
    }
    return reason;
}

bool outputs_take_give_up(struct world *world)
{
    struct world_outputs_seen *seen = &world->outputs_seen;
    if (seen->rejections < OUTPUTS_REJECTIONS_MAX || !world->outputs_or_null->may_retry ||
        seen->gave_up) {
        return false;
    }
    seen->gave_up = true;
    return true;
}
