#include "sim/guest/shim/hotspot_tables.h"

#include <dlfcn.h>
#include <stdio.h>
#include <string.h>

static char *pointer_at(const char *place)
{
    char *pointer = NULL;
    memcpy(&pointer, place, sizeof pointer);
    return pointer;
}

static size_t size_at(const char *place)
{
    size_t size = 0;
    memcpy(&size, place, sizeof size);
    return size;
}

/* One of the numbers that describe the entries of a table, such as gHotSpotVMStructEntryArrayStride. */
static size_t layout(const char *table, const char *what)
{
    char name[64];
    (void)snprintf(name, sizeof name, "gHotSpotVM%sEntry%s", table, what);
    const char *place = dlsym(RTLD_DEFAULT, name);
    return place == NULL ? 0 : size_at(place);
}

/* The entry for a class in the table "Type", or for one of its fields in "Struct". */
static const char *entry_of(const char *type, const char *field_or_null)
{
    const char *table = field_or_null == NULL ? "Type" : "Struct";
    const char *place =
        dlsym(RTLD_DEFAULT, field_or_null == NULL ? "gHotSpotVMTypes" : "gHotSpotVMStructs");
    const size_t stride = layout(table, "ArrayStride");
    const size_t type_name = layout(table, "TypeNameOffset");
    const size_t field_name = layout("Struct", "FieldNameOffset");
    if (place == NULL || stride == 0) {
        return NULL;
    }
    for (const char *at = pointer_at(place); pointer_at(at + type_name) != NULL; at += stride) {
        if (strcmp(pointer_at(at + type_name), type) == 0 &&
            (field_or_null == NULL || strcmp(pointer_at(at + field_name), field_or_null) == 0)) {
            return at;
        }
    }
    return NULL;
}

static size_t offset_of(const char *entry)
{
    return size_at(entry + layout("Struct", "OffsetOffset"));
}

char *hotspot_static(const char *type, const char *field)
{
    const char *entry = entry_of(type, field);
    return entry == NULL ? NULL : pointer_at(pointer_at(entry + layout("Struct", "AddressOffset")));
}

char *hotspot_field(const char *object_or_null, const char *type, const char *field)
{
    const char *entry = entry_of(type, field);
    return entry == NULL || object_or_null == NULL ? NULL
                                                   : pointer_at(object_or_null + offset_of(entry));
}

void *hotspot_flag(const char *name)
{
    const char *type = entry_of("JVMFlag", NULL);
    const char *name_field = entry_of("JVMFlag", "_name");
    const char *flag = hotspot_static("JVMFlag", "flags");
    if (type == NULL || name_field == NULL || flag == NULL) {
        return NULL;
    }
    const size_t size = size_at(type + layout("Type", "SizeOffset"));
    for (const size_t at = offset_of(name_field); pointer_at(flag + at) != NULL; flag += size) {
        if (strcmp(pointer_at(flag + at), name) == 0) {
            return hotspot_field(flag, "JVMFlag", "_addr");
        }
    }
    return NULL;
}
