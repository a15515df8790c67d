/* Turns the schema of a Parquet file into columns, as
 * https://docs.cloud.google.com/bigquery/docs/loading-data-cloud-storage-parquet describes. The ids
 * are those of parquet.thrift. */
#include "models/bigquery/formats/parquet.h"

#define DEPTH_MAX    (3 * BIGQUERY_NESTING_MAX + 3) /* a LIST of records takes three levels */
#define ELEMENTS_MAX (3 * BIGQUERY_TABLE_COLUMNS_MAX)
#define SCALE_MAX    38

enum element_field {
    ELEMENT_TYPE = 1,
    ELEMENT_TYPE_LENGTH,
    ELEMENT_REPETITION,
    ELEMENT_NAME,
    ELEMENT_CHILDREN,
    ELEMENT_CONVERTED,
    ELEMENT_SCALE,
    ELEMENT_PRECISION,
    ELEMENT_LOGICAL = 10,
};

enum repetition {
    REQUIRED = 0,
    OPTIONAL,
    REPEATED,
};

enum converted_type {
    CONVERTED_NONE = -1,
    CONVERTED_UTF8 = 0,
    CONVERTED_MAP,
    CONVERTED_MAP_KEY_VALUE,
    CONVERTED_LIST = 3,
    CONVERTED_ENUM,
    CONVERTED_DECIMAL,
    CONVERTED_DATE,
    CONVERTED_TIME_MILLIS,
    CONVERTED_TIME_MICROS,
    CONVERTED_TIMESTAMP_MILLIS,
    CONVERTED_TIMESTAMP_MICROS,
    CONVERTED_UINT_32 = 13,
    CONVERTED_UINT_64,
    CONVERTED_JSON = 19,
};

/* Writers give the converted type too wherever there is one; these two have forms without. */
#define LOGICAL_TIME      7
#define LOGICAL_TIMESTAMP 8
#define LOGICAL_UNIT      2 /* of both */
#define UNIT_MILLIS       1
#define UNIT_NANOS        3

static const struct {
    enum parquet_type physical;
    enum converted_type converted;
    enum bigquery_field_type type;
    enum parquet_unit unit;
} annotated[] = {
    {PARQUET_BYTE_ARRAY, CONVERTED_UTF8, BIGQUERY_FIELD_STRING, PARQUET_AS_STORED},
    {PARQUET_BYTE_ARRAY, CONVERTED_ENUM, BIGQUERY_FIELD_STRING, PARQUET_AS_STORED},
    {PARQUET_BYTE_ARRAY, CONVERTED_JSON, BIGQUERY_FIELD_STRING, PARQUET_AS_STORED},
    {PARQUET_INT32, CONVERTED_DATE, BIGQUERY_FIELD_DATE, PARQUET_AS_STORED},
    {PARQUET_INT32, CONVERTED_TIME_MILLIS, BIGQUERY_FIELD_TIME, PARQUET_MILLIS},
    {PARQUET_INT64, CONVERTED_TIME_MICROS, BIGQUERY_FIELD_TIME, PARQUET_AS_STORED},
    {PARQUET_INT64, CONVERTED_TIMESTAMP_MILLIS, BIGQUERY_FIELD_TIMESTAMP, PARQUET_MILLIS},
    {PARQUET_INT64, CONVERTED_TIMESTAMP_MICROS, BIGQUERY_FIELD_TIMESTAMP, PARQUET_AS_STORED},
    {PARQUET_INT32, CONVERTED_UINT_32, BIGQUERY_FIELD_INTEGER, PARQUET_UNSIGNED},
    {PARQUET_INT64, CONVERTED_UINT_64, BIGQUERY_FIELD_INTEGER, PARQUET_UNSIGNED},
};

static const struct {
    enum bigquery_field_type type;
    uint32_t width;
} plain[] = {
    [PARQUET_BOOLEAN] = {BIGQUERY_FIELD_BOOLEAN, 0},
    [PARQUET_INT32] = {BIGQUERY_FIELD_INTEGER, 4},
    [PARQUET_INT64] = {BIGQUERY_FIELD_INTEGER, 8},
    [PARQUET_INT96] = {BIGQUERY_FIELD_TIMESTAMP, 12},
    [PARQUET_FLOAT] = {BIGQUERY_FIELD_FLOAT, 4},
    [PARQUET_DOUBLE] = {BIGQUERY_FIELD_FLOAT, 8},
    [PARQUET_BYTE_ARRAY] = {BIGQUERY_FIELD_BYTES, 0},
    [PARQUET_FIXED] = {BIGQUERY_FIELD_BYTES, 0},
};

struct parser {
    struct parquet_file *file;
    struct thrift_value elements; /* that are left, depth first */
    int64_t unclaimed;            /* of these, by any parent */
};

static int64_t converted_of(struct thrift_value element)
{
    const struct thrift_value converted = thrift_field(element, ELEMENT_CONVERTED);
    return converted.type == 0 ? CONVERTED_NONE : converted.number;
}

static void read_time(struct thrift_value element, struct parquet_leaf *leaf, uint32_t *type)
{
    const struct thrift_value logical = thrift_field(element, ELEMENT_LOGICAL);
    const bool is_time = thrift_field(logical, LOGICAL_TIME).type != 0;
    const struct thrift_value unit = thrift_field(
        thrift_field(logical, is_time ? LOGICAL_TIME : LOGICAL_TIMESTAMP), LOGICAL_UNIT);
    if (unit.type != 0 && (leaf->type == PARQUET_INT32 || leaf->type == PARQUET_INT64)) {
        *type = is_time ? BIGQUERY_FIELD_TIME : BIGQUERY_FIELD_TIMESTAMP;
        leaf->unit = thrift_field(unit, UNIT_MILLIS).type != 0  ? PARQUET_MILLIS
                     : thrift_field(unit, UNIT_NANOS).type != 0 ? PARQUET_NANOS
                                                                : PARQUET_AS_STORED;
    }
}

static bool read_decimal(struct thrift_value element, struct parquet_leaf *leaf, uint32_t *type)
{
    const int64_t scale = thrift_field(element, ELEMENT_SCALE).number;
    const int64_t precision = thrift_field(element, ELEMENT_PRECISION).number;
    if (scale < 0 || scale > SCALE_MAX || precision < scale ||
        (*type != BIGQUERY_FIELD_INTEGER && *type != BIGQUERY_FIELD_BYTES)) {
        return false;
    }
    leaf->scale = (uint32_t)scale;
    *type =
        scale > 9 || precision - scale > 29 ? BIGQUERY_FIELD_BIGNUMERIC : BIGQUERY_FIELD_NUMERIC;
    return true;
}

static bool
read_leaf(struct parquet_file *file, struct thrift_value element, struct parquet_node *node)
{
    const struct thrift_value physical = thrift_field(element, ELEMENT_TYPE);
    const int64_t length = thrift_field(element, ELEMENT_TYPE_LENGTH).number;
    const int64_t converted = converted_of(element);
    if (physical.type == 0 || physical.number < 0 || physical.number > PARQUET_FIXED ||
        (physical.number == PARQUET_FIXED && (length < 1 || length > INT32_MAX))) {
        return false;
    }
    struct parquet_leaf *leaf = &file->leaves[file->leaf_count++];
    leaf->node = node;
    leaf->type = (enum parquet_type)physical.number;
    leaf->width = leaf->type == PARQUET_FIXED ? (uint32_t)length : plain[leaf->type].width;
    leaf->chunk_scratch.arena = file->scratch->arena;
    leaf->page_scratch.arena = file->scratch->arena;
    node->column.type = plain[leaf->type].type;
    if (converted == CONVERTED_DECIMAL) {
        return read_decimal(element, leaf, &node->column.type);
    }
    for (size_t i = 0; i < ARRAY_COUNT(annotated); i++) {
        if (annotated[i].physical == leaf->type && annotated[i].converted == converted) {
            node->column.type = annotated[i].type;
            leaf->unit = annotated[i].unit;
        }
    }
    read_time(element, leaf, &node->column.type);
    return true;
}

static bool wraps_item(const struct parquet_node *repeated)
{
    return repeated->child_count == 1 &&
           !bytes_equal(repeated->column.name, BYTES_LITERAL("array"));
}

/* A LIST is a group around a repeated group around the item. Older writers repeat the item itself.
 * Items that are lists have no column, so such a list stays a record. */
static void infer_list(struct parquet_node *list)
{
    struct parquet_node *repeated = &list->children[0];
    const bool is_wrapper = wraps_item(repeated);
    const struct parquet_node *item = is_wrapper ? &repeated->children[0] : repeated;
    if (!repeated->is_repeated || list->is_repeated ||
        (is_wrapper && item->column.mode == BIGQUERY_FIELD_REPEATED)) {
        return;
    }
    list->is_list = true;
    list->is_wrapper = true;
    repeated->is_wrapper = is_wrapper;
    list->column.type = item->column.type;
    list->column.fields = item->column.fields;
    list->column.mode = BIGQUERY_FIELD_REPEATED;
}

static void give_roles(struct parquet_node *group, int64_t converted)
{
    struct parquet_node *repeated = &group->children[0];
    if (converted == CONVERTED_LIST) {
        group->role = PARQUET_ROLE_AROUND;
        repeated->role = wraps_item(repeated) ? PARQUET_ROLE_AROUND : repeated->role;
    } else if ((converted == CONVERTED_MAP || converted == CONVERTED_MAP_KEY_VALUE) &&
               repeated->child_count == 2 && repeated->is_repeated) {
        group->role = PARQUET_ROLE_AROUND;
        repeated->role = PARQUET_ROLE_PAIRS;
    }
}

/* NOLINTBEGIN(misc-no-recursion): at most DEPTH_MAX deep */
static bool read_node(struct parser *parser, uint32_t depth, struct parquet_node *node);

static bool
read_children(struct parser *parser, int64_t count, uint32_t depth, struct parquet_node *node)
{
    if (count > parser->unclaimed || depth > DEPTH_MAX) {
        return false;
    }
    parser->unclaimed -= count;
    node->child_count = (uint32_t)count;
    node->children = SCRATCH_NEW(parser->file->scratch, struct parquet_node, node->child_count);
    const void **items = SCRATCH_NEW(parser->file->scratch, const void *, node->child_count);
    node->column.type = BIGQUERY_FIELD_RECORD;
    node->column.fields = (struct port_list){items, node->child_count};
    for (uint32_t i = 0; i < node->child_count; i++) {
        struct parquet_node *child = &node->children[i];
        child->definition = node->definition;
        child->repetition = node->repetition;
        items[i] = &child->column;
        if (!read_node(parser, depth + 1, child)) {
            return false;
        }
    }
    return true;
}

/* The node comes with the levels of its parent. */
static bool read_node(struct parser *parser, uint32_t depth, struct parquet_node *node)
{
    static const uint32_t modes[] = {
        BIGQUERY_FIELD_REQUIRED, BIGQUERY_FIELD_NULLABLE, BIGQUERY_FIELD_REPEATED};
    struct parquet_file *file = parser->file;
    struct thrift_value element;
    if (!thrift_next(&parser->elements, &element)) {
        return false;
    }
    const int64_t repetition =
        depth == 0 ? REQUIRED : thrift_field(element, ELEMENT_REPETITION).number;
    const int64_t count = thrift_field(element, ELEMENT_CHILDREN).number;
    if (repetition < REQUIRED || repetition > REPEATED) {
        return false;
    }
    node->column.name = thrift_field(element, ELEMENT_NAME).bytes;
    node->column.mode = modes[repetition];
    node->is_repeated = repetition == REPEATED;
    node->definition = (uint8_t)(node->definition + (repetition != REQUIRED));
    node->repetition = (uint8_t)(node->repetition + node->is_repeated);
    node->first_leaf = file->leaf_count;
    if (!(count > 0 ? read_children(parser, count, depth, node) : read_leaf(file, element, node))) {
        return false;
    }
    node->leaf_end = file->leaf_count;
    if (count == 1 && depth > 0) {
        give_roles(node, converted_of(element));
    }
    if (count == 1 && depth > 0 && file->lists != PARQUET_LISTS_AS_RECORDS &&
        converted_of(element) == CONVERTED_LIST) {
        infer_list(node);
    }
    return true;
}
/* NOLINTEND(misc-no-recursion) */

bool parquet_read_schema(struct parquet_file *file, struct thrift_value elements)
{
    struct parser parser = {file, elements, elements.number - 1};
    struct field_error error;
    if (elements.number < 2 || elements.number > (int64_t)ELEMENTS_MAX) {
        return parquet_fail(file, "the schema has no columns, or too many");
    }
    file->leaves = SCRATCH_NEW(file->scratch, struct parquet_leaf, (size_t)elements.number);
    file->root = SCRATCH_NEW(file->scratch, struct parquet_node, 1);
    if (!read_node(&parser, 0, file->root) || file->root->children == NULL) {
        return parquet_fail(file, "the schema is malformed");
    }
    file->columns = file->root->column.fields;
    return file->takes_any_names || bigquery_check_columns(file->columns, &error) ||
           parquet_fail(file, error.problem);
}
