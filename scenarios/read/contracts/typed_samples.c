#include "scenarios/read/contracts/typed_samples.h"

#include "scenarios/read/contracts/rows.h"

static const char *text_of(struct text_pool *pool, json_t *value)
{
    return text_copy(pool, json_string_bytes(value));
}

const char *typed_samples_read(struct text_pool *pool, json_t *hello, struct hosted_type *type)
{
    json_t *list = json_object_get(hello, "typed_samples");
    struct typed_sample *samples = text_memory(pool, json_array_size(list) + 1, sizeof(*samples));
    const char *problem = NULL;
    for (size_t i = 0; i < json_array_size(list) && problem == NULL; i++) {
        json_t *item = json_array_get(list, i);
        json_t *names = json_object_get(item, "fields");
        struct hosted_field *fields =
            text_memory(pool, json_array_size(names) + 1, sizeof(*fields));
        for (size_t k = 0; k < json_array_size(names); k++) {
            fields[k] = hosted_field_parse(pool, text_of(pool, json_array_get(names, k)));
        }
        samples[i] =
            (struct typed_sample){.name = text_of(pool, json_object_get(item, "name")),
                                  .schema = text_of(pool, json_object_get(item, "schema")),
                                  .value = text_of(pool, json_object_get(item, "value")),
                                  .is_group = json_is_true(json_object_get(item, "is_group")),
                                  .fields = fields,
                                  .field_count = (uint32_t)json_array_size(names)};
        problem = hosted_row_take_sample(
            pool, text_of(pool, json_object_get(item, "row")), type->key.name, &samples[i].row);
    }
    type->declared.typed_samples = samples;
    type->declared.typed_sample_count = (uint32_t)json_array_size(list);
    return problem;
}

enum err typed_samples_select(struct build *build, const struct hosted_type **type)
{
    const struct hosted_type *usual = *type;
    const uint64_t number = build_number(build, FIELD_WORKLOAD_SAMPLE);
    if (number <= usual->row_count ||
        number - usual->row_count > usual->declared.typed_sample_count) {
        return ERR_OK;
    }
    const struct typed_sample *sample =
        &usual->declared.typed_samples[number - usual->row_count - 1];
    struct hosted_type *own = scenario_take(build->reader->memory, sizeof(*own));
    if (own == NULL) {
        return reader_out_of_memory(build->reader);
    }
    *own = *usual;
    own->rows = &sample->row;
    own->row_count = 1;
    own->schema = sample->schema[0] == '\0' ? usual->schema : sample->schema;
    own->fields_or_null = sample->fields;
    own->field_count = sample->field_count;
    *type = own;
    return ERR_OK;
}
