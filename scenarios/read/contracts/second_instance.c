#include "scenarios/read/contracts/second_instance.h"

#include "sim/os/words.h"
#include "sinks/base/digest.h"

#include <string.h>

const char *second_instance_read(struct text_pool *pool, json_t *hello, struct hosted_type *type)
{
    struct hosted_declarations *declared = &type->declared;
    json_t *json = json_object_get(hello, "second_destination");
    if (!json_is_string(json)) {
        return NULL;
    }
    const char *name = text_copy(pool, json_string_bytes(json));
    if (declared->route_count > 0) {
        return "a second destination cannot be declared together with routes";
    }
    if (!hosted_has_form(name, type->service->destination_form) ||
        strcmp(name, type->destination) == 0) {
        return text_format(pool,
                           "second destination \"%s\"; allowed: %s, other than the first",
                           name,
                           type->service->destination_form);
    }
    declared->second_destination = (uint16_t)declared->destination_count;
    declared->destinations[declared->destination_count++] = name;
    return NULL;
}

bool second_instance_is_on(const struct hosted_type *type, const struct sink_option_value *values)
{
    for (uint32_t i = 0; type->declared.second_destination != 0 && i < type->sink.option_count;
         i++) {
        if (strcmp(type->sink.options[i].key, SECOND_INSTANCE_OPTION) == 0) {
            return values[i].number != 0;
        }
    }
    return false;
}

uint32_t second_instance_choices(json_t *hello)
{
    const bool may_share = json_is_true(json_object_get(hello, "second_shares"));
    return json_is_true(json_object_get(hello, "second_instance"))
               ? 1u << INSTANCES_IDLE | (may_share ? 1u << INSTANCES_SHARING : 0)
               : 0;
}

bool second_instance_shares(const struct source_log *log, const struct source_record *record)
{
    const struct source_record *first =
        record->order_key == 0 ? record : &log->records[record->order_key - 1];
    return second_instance_takes(first->record.key);
}

bool second_instance_takes(struct bytes key)
{
    return digest_mix(digest_bytes(key)) % 2 == 1;
}
