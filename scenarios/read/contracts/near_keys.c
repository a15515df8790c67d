#include "scenarios/read/contracts/near_keys.h"

#include "models/values/json_span.h"
#include "scenarios/read/contracts/rows.h"
#include "scenarios/read/contracts/shared_rows.h"
#include "scenarios/read/load/json_rows.h"
#include "scenarios/read/records/row_key.h"
#include "scenarios/read/services/server/hosted.h"
#include "sim/os/words.h"

#include <ctype.h>
#include <limits.h>
#include <string.h>
#include <strings.h>

#define LETTERS       "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
#define LONG_KEY_SIZE 600u
/* A number of this many digits can take another one in most columns, and one of LONG_NUMBER_SIZE
 * fits 64 bits. */
#define SHORT_NUMBER_SIZE 8u
#define LONG_NUMBER_SIZE  19u

/* --- the shape of the samples ------------------------------------------------------------------ */

/* What the samples show of one field of the key. */
struct shape {
    const char *name;
    bool is_text; /* that may be edited, unlike a date or a time */
    bool is_number;
    bool has_letter;
    bool has_non_ascii;
    bool mixes_case;
    bool varies_in_length;
    bool varies_in_marks;
    char marks[3]; /* the first two kinds of punctuation */
    size_t size_max;
    struct bytes first; /* as JSON */
    struct bytes other; /* a clearly different value, or empty */
};

static const char *text_of(struct text_pool *pool, struct bytes value)
{
    return span_is(value, '"') ? hosted_row_member_name(pool, value) : text_copy(pool, value);
}

static bool is_mark(char c)
{
    return ispunct((unsigned char)c) || c == ' ';
}

static const char *marks_of(struct text_pool *pool, const char *text)
{
    char *marks = text_memory(pool, strlen(text) + 1, 1);
    for (size_t count = 0; *text != '\0'; text++) {
        if (is_mark(*text)) {
            marks[count++] = *text;
        }
    }
    return marks;
}

/* A capital after a small letter, as in a token, or a place that has both in two samples. */
static bool mixes_case(const char *first, const char *text)
{
    bool does = false;
    for (size_t i = 0, size = strlen(first); text[i] != '\0'; i++) {
        const unsigned char c = (unsigned char)text[i];
        const unsigned char above = i < size ? (unsigned char)first[i] : 0;
        does |= islower(c) && (isupper((unsigned char)text[i + 1]) || isupper(above));
        does |= isupper(c) && islower(above);
    }
    return does;
}

static void add_sample(struct text_pool *pool, struct bytes value, struct shape *shape)
{
    const char *first = text_of(pool, shape->first);
    const char *text = text_of(pool, value);
    const char *marks = marks_of(pool, text);
    shape->mixes_case |= mixes_case(first, text);
    for (const char *at = text; *at != '\0'; at++) {
        shape->has_non_ascii |= (unsigned char)*at > SCHAR_MAX;
    }
    shape->varies_in_length |= strlen(text) != strlen(first);
    shape->varies_in_marks |= strcmp(marks, marks_of(pool, first)) != 0;
    shape->size_max = strlen(text) > shape->size_max ? strlen(text) : shape->size_max;
    for (; *marks != '\0' && shape->marks[1] == '\0'; marks++) {
        if (*marks != shape->marks[0]) {
            shape->marks[strlen(shape->marks)] = *marks;
        }
    }
    if (shape->other.size == 0 && text[0] != '\0' && strcasecmp(text, first) != 0) {
        shape->other = value;
    }
}

static struct shape shape_of(struct text_pool *pool, const struct hosted_type *type, uint32_t field)
{
    struct shape shape = {.name = type->terms.key.items[field].name};
    shape.first = json_row_field(type->rows[0], shape.name);
    if (!hosted_value_is_key(shape.first)) {
        return shape;
    }
    shape.is_number = !span_is(shape.first, '"');
    shape.is_text = !shape.is_number && !hosted_value_is_time(shape.first);
    shape.has_letter = strpbrk(text_of(pool, shape.first), LETTERS) != NULL;
    for (uint32_t i = 0; i < type->row_count; i++) {
        const struct bytes value = json_row_field(type->rows[i], shape.name);
        if (hosted_value_is_key(value)) {
            add_sample(pool, value, &shape);
        }
    }
    return shape;
}

/* --- whether such keys occur ------------------------------------------------------------------- */

/* The workload chooses the values of a field that has a role. */
static bool is_free(const struct hosted_type *type, uint32_t field)
{
    if (field >= type->terms.key.count) {
        return false;
    }
    const char *name = type->terms.key.items[field].name;
    return strcmp(name, type->declared.order_by) != 0 && !shared_rows_choose(type, name) &&
           strcmp(name, type->declared.route_by) != 0 &&
           strcmp(name, type->declared.version) != 0 &&
           hosted_value_is_key(json_row_field(type->rows[0], name));
}

/* The models compare bytes. A real server, or a schema that names a collation, may not. */
static bool may_collate(const struct hosted_type *type)
{
    bool may = hosted_server_name(type) != NULL;
    for (const char *at = type->schema; *at != '\0' && !may; at++) {
        may = strncasecmp(at, "collat", strlen("collat")) == 0;
    }
    return may;
}

/* MySQL's default collation ignores case, so such keys are one key there. */
static bool ignores_case(const struct hosted_type *type)
{
    const char *server = hosted_server_name(type);
    return server != NULL && strcmp(server, "mysql") == 0;
}

static bool
is_first_with_its_key(struct text_pool *pool, const struct hosted_type *type, uint32_t row)
{
    const struct bytes key = row_key_text(pool, type, type->rows[row], type->key);
    bool is = key.size > 0;
    for (uint32_t i = 0; is && i < row; i++) {
        is = !bytes_equal(key, row_key_text(pool, type, type->rows[i], type->key));
    }
    return is;
}

static enum near_fit fit_if(bool is_possible, bool is_likely)
{
    return !is_possible ? NEAR_IMPOSSIBLE : is_likely ? NEAR_LIKELY : NEAR_UNLIKELY;
}

static enum near_fit fit_of_samples(struct text_pool *pool, const struct hosted_type *type)
{
    bool is_possible = type->has_own_rows && type->sql_or_null == NULL;
    for (uint32_t i = 0; i < type->terms.key.count; i++) {
        is_possible &= is_free(type, i);
    }
    bool has_second = false;
    for (uint32_t i = 1; is_possible && !has_second && i < type->row_count; i++) {
        has_second = is_first_with_its_key(pool, type, i);
    }
    return fit_if(has_second, true);
}

static bool can_grow(const struct shape *shape)
{
    return shape->is_text || (shape->is_number && shape->first.size <= SHORT_NUMBER_SIZE &&
                              !span_is(shape->first, '-'));
}

static enum near_fit
fit_of_two_fields(struct text_pool *pool, const struct hosted_type *type, struct near_keys near)
{
    if (!is_free(type, near.field + 1)) {
        return NEAR_IMPOSSIBLE;
    }
    const struct shape left = shape_of(pool, type, near.field);
    const struct shape right = shape_of(pool, type, near.field + 1);
    if (near.kind == NEAR_SEPARATOR) {
        return fit_if(left.is_text && right.is_text && left.marks[0] != '\0' &&
                          strchr(right.marks, left.marks[0]) != NULL,
                      left.varies_in_marks && right.varies_in_marks);
    }
    /* The character that moves is a digit, so the samples must have digits where the fields meet. */
    const struct bytes end = bytes_of_text(text_of(pool, left.first));
    const bool meet_in_digits = end.size > 0 && isdigit(end.data[end.size - 1]) &&
                                isdigit((unsigned char)text_of(pool, right.first)[0]);
    return fit_if(can_grow(&left) && can_grow(&right),
                  (meet_in_digits || (left.has_letter && right.has_letter)) &&
                      (left.is_number || left.varies_in_length) &&
                      (right.is_number || right.varies_in_length));
}

static enum near_fit
fit_of(struct text_pool *pool, const struct hosted_type *type, struct near_keys near)
{
    const struct shape shape = shape_of(pool, type, near.field);
    const bool is_exact = !may_collate(type);
    const bool has_no_shape = !type->has_own_rows;
    switch (near.kind) {
    case NEAR_NONE:
    case NEAR_KIND_COUNT:
        return NEAR_IMPOSSIBLE;
    case NEAR_SAMPLES:
        return near.field == 0 ? fit_of_samples(pool, type) : NEAR_IMPOSSIBLE;
    case NEAR_PART:
        return type->terms.key.count == 1                ? NEAR_IMPOSSIBLE
               : near.field == 0 || shape.other.size > 0 ? NEAR_CERTAIN
                                                         : NEAR_LIKELY;
    case NEAR_BOUNDARY:
    case NEAR_SEPARATOR:
        return fit_of_two_fields(pool, type, near);
    case NEAR_CASE:
        return fit_if(shape.is_text && shape.has_letter && !ignores_case(type),
                      is_exact && (has_no_shape || shape.mixes_case));
    case NEAR_PUNCTUATION:
        return fit_if(shape.is_text,
                      is_exact &&
                          (has_no_shape || (shape.varies_in_marks && shape.marks[1] != '\0')));
    case NEAR_DASH:
        return fit_if(shape.is_text, is_exact && has_no_shape);
    case NEAR_NON_ASCII: /* the keys of a SQL table may be any text of their type */
        return fit_if(shape.is_text,
                      is_exact &&
                          (has_no_shape || shape.has_non_ascii || type->sql_or_null != NULL));
    case NEAR_LATE:
        return fit_if(((shape.is_text && shape.varies_in_length) || shape.is_number) &&
                          shape.size_max > SHORT_NUMBER_SIZE,
                      true);
    case NEAR_LONG:
    case NEAR_HASH_CODE:
        return fit_if(shape.is_text, false);
    }
    UNREACHABLE();
}

enum near_fit near_keys_fit(const struct hosted_type *type, struct near_keys near)
{
    struct text_pool pool = {0};
    const enum near_fit fit =
        is_free(type, 0) && is_free(type, near.field) ? fit_of(&pool, type, near) : NEAR_IMPOSSIBLE;
    text_pool_fini(&pool);
    return fit;
}

/* --- the keys ---------------------------------------------------------------------------------- */

/* One row of a pair, while its key is made. */
struct twin {
    struct text_pool *pool;
    const struct hosted_type *type;
    struct bytes row;
    bool is_second;
};

static const char *get(const struct twin *twin, const struct shape *shape)
{
    return text_of(twin->pool, json_row_field(twin->row, shape->name));
}

static void set(struct twin *twin, const struct shape *shape, const char *text)
{
    const struct bytes value = bytes_of_text(text);
    twin->row = hosted_row_set(twin->pool,
                               twin->row,
                               shape->name,
                               shape->is_number ? value : hosted_quoted(twin->pool, value));
}

static void copy_key(struct twin *twin, struct bytes sample)
{
    for (size_t i = 0; i < twin->type->terms.key.count; i++) {
        const char *name = twin->type->terms.key.items[i].name;
        const struct bytes value = json_row_field(sample, name);
        twin->row =
            value.size == 0 ? twin->row : hosted_row_set(twin->pool, twin->row, name, value);
    }
}

/* Without a second sample, a short text changes its last character, so that it still fits its column. */
static void vary_part(struct twin *twin, const struct shape *shape)
{
    char *text = text_format(twin->pool, "%s", get(twin, shape));
    char *last = text[0] == '\0' ? text : text + strlen(text) - 1;
    if (shape->other.size > 0) {
        twin->row = hosted_row_set(twin->pool, twin->row, shape->name, shape->other);
    } else if ((shape->is_text || shape->is_number) && isalnum((unsigned char)*last)) {
        *last = (char)(strchr("01aA", *last) != NULL ? *last + 1 : *last - 1);
        set(twin, shape, text);
    } else {
        const struct bytes row = twin->row;
        for (uint32_t number = 1; number <= 2 && bytes_equal(row, twin->row); number++) {
            twin->row = hosted_row_set_key(twin->pool, row, row, shape->name, number);
        }
    }
}

static void move_boundary(struct twin *twin, struct near_keys near)
{
    const struct shape left = shape_of(twin->pool, twin->type, near.field);
    const struct shape right = shape_of(twin->pool, twin->type, near.field + 1);
    const int marks = near.kind == NEAR_SEPARATOR ? 1 : 0;
    if (left.is_number && strcmp(get(twin, &left), "0") == 0) {
        set(twin, &left, "1");
    }
    if (twin->is_second) {
        set(twin, &right, text_format(twin->pool, "1%.*s%s", marks, left.marks, get(twin, &right)));
    } else {
        set(twin, &left, text_format(twin->pool, "%s%.*s1", get(twin, &left), marks, left.marks));
    }
}

static const char *with_other_case(const struct twin *twin, const char *text)
{
    char *copy = text_format(twin->pool, "%s%s", text, strpbrk(text, LETTERS) == NULL ? "a" : "");
    char *letter = copy + strcspn(copy, LETTERS);
    const unsigned char c = (unsigned char)*letter;
    *letter = (char)(!twin->is_second ? c : islower(c) ? toupper(c) : tolower(c));
    return copy;
}

/* The row's number stays near the start, where the control's rows must differ. */
static const char *
lengthened(const struct twin *twin, const struct shape *shape, size_t size, uint32_t number)
{
    const char *start = shape->is_number ? text_format(twin->pool, "1%u1", (unsigned)number)
                                         : text_format(twin->pool, "%ua", (unsigned)number);
    size = shape->is_number && size > LONG_NUMBER_SIZE ? LONG_NUMBER_SIZE : size;
    const int rest = size > strlen(start) ? (int)(size - strlen(start)) : 1;
    return text_format(twin->pool, "%s%0*d", start, rest, twin->is_second ? 2 : 1);
}

struct bytes near_keys_apply(struct text_pool *pool,
                             const struct hosted_type *type,
                             struct near_keys near,
                             struct bytes row,
                             uint32_t number)
{
    struct twin twin = {pool, type, row, number % 2 == 0};
    const struct shape shape = shape_of(pool, type, near.field);
    const bool has_own_number =
        near.is_apart || near.kind == NEAR_SAMPLES || (near.kind == NEAR_PART && near.field == 0);
    const uint32_t shared = has_own_number ? number : number - twin.is_second;
    copy_key(&twin, type->rows[0]);
    twin.row = hosted_row_set_key(pool, twin.row, type->rows[0], type->key.name, shared);
    const char *text = get(&twin, &shape);
    const char *marks = near.kind == NEAR_DASH                            ? "-_"
                        : shape.varies_in_marks && shape.marks[1] != '\0' ? shape.marks
                                                                          : ":@";
    switch (near.kind) {
    case NEAR_NONE:
    case NEAR_KIND_COUNT:
        UNREACHABLE();
    case NEAR_SAMPLES:
        if (near.is_apart || number > type->row_count ||
            !is_first_with_its_key(pool, type, number - 1)) {
            return hosted_row_set_key(
                pool, row, row, type->key.name, HOSTED_LONG_KEYS_FROM + number);
        }
        copy_key(&twin, type->rows[number - 1]);
        break;
    case NEAR_PART:
        if (twin.is_second && near.field > 0) {
            vary_part(&twin, &shape);
        }
        break;
    case NEAR_BOUNDARY:
    case NEAR_SEPARATOR:
        move_boundary(&twin, near);
        break;
    case NEAR_CASE:
        set(&twin, &shape, with_other_case(&twin, text));
        break;
    case NEAR_PUNCTUATION:
    case NEAR_DASH:
        set(&twin, &shape, text_format(pool, "%s%c1", text, marks[twin.is_second]));
        break;
    case NEAR_LATE:
    case NEAR_LONG:
        set(&twin,
            &shape,
            lengthened(
                &twin, &shape, near.kind == NEAR_LONG ? LONG_KEY_SIZE : shape.size_max, shared));
        break;
    case NEAR_HASH_CODE:
        set(&twin, &shape, text_format(pool, "%s%s", text, twin.is_second ? "BB" : "Aa"));
        break;
    case NEAR_NON_ASCII:
        set(&twin, &shape, text_format(pool, "%s%s", text, twin.is_second ? "\u00f6" : "\u00fc"));
        break;
    }
    return twin.row;
}
