/* Field transforms: server timestamps, increments, extremes and the operations on arrays (FI-04). */
#include "models/firestore/state.h"

#define MICROS_PER_MS 1000

static const struct firestore_value null_value = {.has_null_value = true};

static struct firestore_value sum_of(const struct firestore_value *a,
                                     const struct firestore_value *b)
{
    if (a->has_double_value || b->has_double_value) {
        return fs_double(fs_to_double(a) + fs_to_double(b));
    }
    const int64_t first = a->integer_value;
    const int64_t second = b->integer_value;
    if (second > 0 ? first > INT64_MAX - second : first < INT64_MIN - second) {
        return fs_integer(second > 0 ? INT64_MAX : INT64_MIN);
    }
    return fs_integer(first + second);
}

static const struct firestore_value *calculate(struct firestore *model,
                                               const struct firestore_field_transform *transform,
                                               const struct firestore_value *old_or_null)
{
    const struct firestore_value *given = transform->increment != NULL ? transform->increment
                                          : transform->maximum != NULL ? transform->maximum
                                                                       : transform->minimum;
    if (fs_type_of(given) != FS_NUMBER) {
        (void)FS_INVALID(model, "A field transform has no operation, or its operand is no number.");
        return NULL;
    }
    const struct firestore_value *operand = fs_accept_value(model, given, 0);
    if (fs_type_of(old_or_null) != FS_NUMBER || fs_is_nan(given)) {
        return operand;
    }
    if (transform->increment != NULL) {
        struct firestore_value *sum = FS_NEW(model, struct firestore_value, 1);
        *sum = sum_of(old_or_null, operand);
        return sum;
    }
    const int order = fs_is_nan(old_or_null) ? 0 : fs_compare(operand, old_or_null);
    return (transform->maximum != NULL ? order > 0 : order < 0) ? operand : old_or_null;
}

static const struct firestore_value *change_array(struct firestore *model,
                                                  const struct firestore_field_transform *transform,
                                                  const struct firestore_value *old_or_null)
{
    const bool appends = transform->append_missing_elements != NULL;
    const struct firestore_value given = {.array_value = appends
                                                             ? transform->append_missing_elements
                                                             : transform->remove_all_from_array};
    const struct firestore_value *accepted = fs_accept_value(model, &given, 0);
    if (accepted == NULL) {
        return NULL;
    }
    const struct port_list operands = fs_elements(accepted);
    const struct port_list old = fs_elements(old_or_null);
    const void **items = FS_NEW(model, const void *, (size_t)old.count + operands.count);
    struct firestore_array_value *array = FS_MAKE(model, struct firestore_array_value, {items, 0});
    for (uint32_t i = 0; i < old.count; i++) {
        if (appends || !fs_contains(operands, old.items[i])) {
            items[array->values.count++] = old.items[i];
        }
    }
    for (uint32_t i = 0; appends && i < operands.count; i++) {
        if (!fs_contains(array->values, operands.items[i])) {
            items[array->values.count++] = operands.items[i];
        }
    }
    return FS_MAKE(model, struct firestore_value, .array_value = array);
}

static const struct firestore_value *new_value(struct firestore *model,
                                               const struct firestore_field_transform *transform,
                                               const struct firestore_value *old_or_null,
                                               int64_t time)
{
    if (transform->set_to_server_value == FIRESTORE_REQUEST_TIME) {
        const struct proto_timestamp *now = fs_timestamp(model, time - time % MICROS_PER_MS);
        return FS_MAKE(model, struct firestore_value, .timestamp_value = now);
    }
    return transform->append_missing_elements != NULL || transform->remove_all_from_array != NULL
               ? change_array(model, transform, old_or_null)
               : calculate(model, transform, old_or_null);
}

bool fs_transform(struct firestore *model,
                  struct port_list transforms,
                  int64_t time,
                  struct port_list *fields,
                  struct port_list *results)
{
    const void **items = FS_NEW(model, const void *, transforms.count);
    *results = (struct port_list){items, transforms.count};
    for (uint32_t i = 0; i < transforms.count; i++) {
        const struct firestore_field_transform *transform = transforms.items[i];
        struct fs_path path;
        if (!fs_read_path(model, transform->field_path, &path)) {
            return false;
        }
        const struct firestore_value *value =
            new_value(model, transform, fs_field(*fields, path), time);
        if (value == NULL) {
            return false;
        }
        CLAUSE_APPLIES("FI-04");
        *fields = fs_with_field(model, *fields, path, value);
        items[i] = value->array_value != NULL ? &null_value : value;
    }
    /* A path may have a reserved name, or lead too deep. */
    return transforms.count == 0 || fs_accept_fields(model, *fields, fields);
}
