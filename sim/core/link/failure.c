/* Which entries of the catalogue apply to a call, and what they are to the link. */
#include "sim/core/link/failure.h"

#include "sim/core/outputs.h"

#include <string.h>

#define NAME_SLASHES_MIN 3u /* of a Google resource, as in projects/P/topics/T */

static const char type_grpc[] = "content-type: application/grpc";
static const char type_rest[] = "content-type: application/json";

static const struct bytes content_types[] = {
    {(const uint8_t *)type_grpc, sizeof(type_grpc) - 1},
    {(const uint8_t *)type_rest, sizeof(type_rest) - 1},
};

static bool has_word(const char *list, const char *word)
{
    const size_t size = strlen(word);
    for (const char *at = list; *at != '\0'; at++) {
        if (*at == word[0] && (at == list || at[-1] == ' ') && strncmp(at, word, size) == 0 &&
            (at[size] == ' ' || at[size] == '\0')) {
            return true;
        }
    }
    return false;
}

bool failure_table_serves(const struct failure_table *table, const char *destination)
{
    return has_word(table->destinations, destination);
}

uint32_t failure_mask(const struct failure_catalogue *catalogue,
                      const struct failure_table *table,
                      const struct failure_call *call,
                      uint32_t place)
{
    if (!failure_table_serves(table, call->destination)) {
        return 0;
    }
    const bool is_read = has_word(catalogue->reads, call->name);
    uint32_t mask = 0;
    for (uint32_t i = 0; i < table->count; i++) {
        const struct failure *failure = &table->failures[i];
        const bool is_redundant =
            is_read && failure->shape != SHAPE_CUT_BODY &&
            (failure->effect == APPLIED_YES || failure->effect == APPLIED_LATER);
        if ((failure->places & place) != 0 && (failure->needs & ~place) == 0 && !is_redundant &&
            (failure->calls == NULL || has_word(failure->calls, call->name))) {
            mask |= UINT32_C(2) << i;
        }
    }
    return mask;
}

struct fate failure_fate(const struct failure *failure, bool is_stream)
{
    const bool is_applied = failure->effect != APPLIED_NO;
    if (failure->effect == APPLIED_LATER) {
        return (struct fate){.action = FATE_APPLIED_LATER};
    }
    if (failure->shape == SHAPE_SILENCE || failure->shape == SHAPE_DEAD) {
        return (struct fate){.action = is_applied ? FATE_ANSWER_LOST : FATE_REQUEST_LOST};
    }
    if (failure->shape == SHAPE_CUT_BODY) { /* the status line is the true one */
        return (struct fate){.action = FATE_DELIVERED};
    }
    if ((is_stream && failure->shape != SHAPE_IN_STREAM) || failure->effect == APPLIED_PARTLY) {
        return (struct fate){.action = is_applied ? FATE_CUT_APPLIED : FATE_CUT_NOT_APPLIED,
                             .code = failure->code};
    }
    return (struct fate){.action = is_applied ? FATE_AMBIGUOUS : FATE_REFUSED,
                         .code = failure->code};
}

struct port_texts failure_wire_metadata(struct failure_wire *wire)
{
    wire->content_type = content_types[wire->is_rest ? 1 : 0];
    return (struct port_texts){&wire->content_type, 1};
}

/* No sink has the addresses of these texts. */
const struct failure_wire *failure_wire_of(const struct port_envelope *envelope)
{
    const struct bytes *first = envelope->metadata.items;
    const bool is_of_edge =
        envelope->metadata.count == 1 &&
        (first->data == (const uint8_t *)type_grpc || first->data == (const uint8_t *)type_rest);
    return is_of_edge ? (const struct failure_wire *)first : NULL;
}

uint32_t failure_place_of(const struct port_envelope *envelope)
{
    const struct failure_wire *wire = failure_wire_of(envelope);
    const bool is_stream = envelope->kind != PORT_CALL;
    if (wire == NULL) {
        return is_stream ? AT_DIRECT_STREAM : AT_DIRECT;
    }
    const uint32_t place = wire->is_rest ? AT_REST : is_stream ? AT_GRPC_STREAM : AT_GRPC;
    return wire->lacks_deadline ? place | WITHOUT_DEADLINE : place;
}

static uint32_t count_slashes(struct bytes name)
{
    uint32_t count = 0;
    for (size_t i = 0; i < name.size; i++) {
        count += name.data[i] == '/' ? 1 : 0;
    }
    return count;
}

enum failure_resource failure_resource_of(const struct outputs *outputs, struct bytes name)
{
    if (name.size == 0 || outputs->destination_count == 0) {
        return RESOURCE_FIRST;
    }
    for (uint32_t i = 0; i < outputs->destination_count; i++) {
        if (bytes_equal(outputs->destinations[i], name)) {
            return i == 0 ? RESOURCE_FIRST : i == 1 ? RESOURCE_SECOND : RESOURCE_FURTHER;
        }
    }
    if (bytes_equal(outputs->letter_topic, name)) {
        return RESOURCE_DEAD_LETTERS;
    }
    const uint32_t depth = count_slashes(name);
    return depth >= NAME_SLASHES_MIN && depth == count_slashes(outputs->destinations[0])
               ? RESOURCE_OTHER
               : RESOURCE_FIRST;
}
