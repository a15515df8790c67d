#include "sim/check/base/row_differences.h"

#include "sim/os/words.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

enum {
    WORD_SIZE_MIN = 3, /* a shorter word of a random id may recur by chance */
    FIELDS_SHOWN = 6,
};

enum run : size_t {
    BASE_FIRST = 0,
    BASE_SECOND,
    NOW_FIRST,
    NOW_SECOND,
    RUN_COUNT,
};

/* The rows of one output. */
struct table {
    json_t *runs[RUN_COUNT];
    json_t
        *masks[2]; /* for each build: the fields that vary, each with the set of its steady words */
    bool ignores_copies;
};

/* --- Multisets, as objects with a count for each key -------------------------------------------- */

static json_int_t count_of(json_t *set, const char *key)
{
    return json_integer_value(json_object_get(set, key));
}

static void add_to(json_t *set, const char *key, json_int_t count)
{
    (void)json_object_set_new_nocheck(set, key, json_integer(count_of(set, key) + count));
}

static const char *text_of(json_t *row, const char *field)
{
    const char *text = json_string_value(json_object_get(row, field));
    return text == nullptr ? "" : text;
}

static json_t *fields_of(json_t *const *runs, size_t count)
{
    json_t *fields = json_object();
    for (size_t run = 0; run < count; run++) {
        for (size_t i = 0; i < json_array_size(runs[run]); i++) {
            (void)json_object_update(fields, json_array_get(runs[run], i));
        }
    }
    return fields;
}

/* Whether each value of a field occurs in both lists of rows. */
static bool have_same_values(json_t *one, json_t *other, const char *field)
{
    json_t *const lists[] = {one, other};
    json_t *values[] = {json_object(), json_object()};
    for (size_t list = 0; list < ARRAY_COUNT(lists); list++) {
        for (size_t i = 0; i < json_array_size(lists[list]); i++) {
            (void)json_object_set_new_nocheck(
                values[list], text_of(json_array_get(lists[list], i), field), json_true());
        }
    }
    const bool have = json_equal(values[0], values[1]);
    json_decref(values[0]);
    json_decref(values[1]);
    return have;
}

/* --- Masks ------------------------------------------------------------------------------------- */

/* Takes the next word of only letters off the text. It is empty at the end. */
static struct bytes next_word(struct bytes *rest)
{
    while (rest->size > 0) {
        size_t size = 0;
        bool has_digit = false;
        for (; size < rest->size && (isalnum(rest->data[size]) || rest->data[size] >= 0x80);
             size++) {
            has_digit |= isdigit(rest->data[size]) != 0;
        }
        const struct bytes word = {rest->data, size};
        const size_t taken = size == 0 ? 1 : size;
        *rest = (struct bytes){rest->data + taken, rest->size - taken};
        if (size >= WORD_SIZE_MIN && !has_digit) {
            return word;
        }
    }
    return *rest;
}

static json_t *words_in(json_t *rows, const char *field)
{
    json_t *words = json_object();
    for (size_t i = 0; i < json_array_size(rows); i++) {
        struct bytes rest = bytes_of_text(text_of(json_array_get(rows, i), field));
        for (struct bytes word = next_word(&rest); word.size > 0; word = next_word(&rest)) {
            (void)json_object_setn_new_nocheck(
                words, (const char *)word.data, word.size, json_true());
        }
    }
    return words;
}

static json_t *steady_words(json_t *first, json_t *second, const char *field)
{
    json_t *some = words_in(first, field);
    json_t *others = words_in(second, field);
    json_t *steady = json_object();
    for (void *at = json_object_iter(some); at != nullptr; at = json_object_iter_next(some, at)) {
        if (json_object_get(others, json_object_iter_key(at)) != nullptr) {
            (void)json_object_set_new_nocheck(steady, json_object_iter_key(at), json_true());
        }
    }
    json_decref(some);
    json_decref(others);
    return steady;
}

/* The caller owns the result. */
static json_t *masked(const struct table *table, size_t run, json_t *row)
{
    struct text_pool texts = {};
    json_t *copy = json_copy(row);
    json_t *masks = table->masks[run / 2];
    for (void *at = json_object_iter(masks); at != nullptr; at = json_object_iter_next(masks, at)) {
        const char *field = json_object_iter_key(at);
        json_t *steady = json_object_iter_value(at);
        struct bytes rest = bytes_of_text(text_of(row, field));
        const char *text = "*";
        for (struct bytes word = next_word(&rest); word.size > 0; word = next_word(&rest)) {
            if (json_object_getn(steady, (const char *)word.data, word.size) != nullptr) {
                text = text_format(&texts, "%s %s", text, text_copy(&texts, word));
            }
        }
        if (json_object_get(row, field) != nullptr) {
            (void)json_object_set_new(copy, field, json_string_nocheck(text));
        }
    }
    text_pool_fini(&texts);
    return copy;
}

/* The multiset of the masked rows of a run. Adds a row with each key to `examples`, in an array after its masked form. */
static json_t *counts_of(const struct table *table, size_t run, json_t *examples_or_null)
{
    json_t *counts = json_object();
    for (size_t i = 0; i < json_array_size(table->runs[run]); i++) {
        json_t *row = json_array_get(table->runs[run], i);
        json_t *plain = masked(table, run, row);
        char *key = json_dumps(plain, JSON_COMPACT | JSON_SORT_KEYS);
        CHECK(key != nullptr);
        add_to(counts, key, table->ignores_copies && count_of(counts, key) > 0 ? 0 : 1);
        if (examples_or_null != nullptr && json_object_get(examples_or_null, key) == nullptr) {
            (void)json_object_set_new(examples_or_null, key, json_pack("[O,O]", plain, row));
        }
        free(key);
        json_decref(plain);
    }
    return counts;
}

/* How many rows of a build's first run its second run lacks. */
static json_int_t unsteady_count(const struct table *table, size_t first)
{
    json_t *some = counts_of(table, first, nullptr);
    json_t *others = counts_of(table, first + 1, nullptr);
    json_int_t count = 0;
    for (void *at = json_object_iter(some); at != nullptr; at = json_object_iter_next(some, at)) {
        const char *key = json_object_iter_key(at);
        const json_int_t surplus = count_of(some, key) - count_of(others, key);
        count += surplus > 0 ? surplus : 0;
    }
    json_decref(some);
    json_decref(others);
    return count;
}

/* A random shard has the same few values in each run, but in other rows. Without it, more rows are steady. */
static void mask_shuffled(const struct table *table, size_t first, json_t *fields)
{
    json_t *masks = table->masks[first / 2];
    const json_int_t unsteady = unsteady_count(table, first);
    json_t *found = json_object();
    for (void *at = json_object_iter(fields); at != nullptr && unsteady > 0;
         at = json_object_iter_next(fields, at)) {
        const char *field = json_object_iter_key(at);
        if (json_object_get(masks, field) == nullptr) {
            (void)json_object_set_new(masks, field, json_object());
            if (unsteady_count(table, first) < unsteady) {
                (void)json_object_set_new(found, field, json_object());
            }
            (void)json_object_del(masks, field);
        }
    }
    (void)json_object_update_new(masks, found);
}

static void mask_varying(const struct table *table, size_t first)
{
    json_t *const *runs = &table->runs[first];
    json_t *fields = fields_of(runs, 2);
    for (void *at = json_object_iter(fields); at != nullptr;
         at = json_object_iter_next(fields, at)) {
        const char *field = json_object_iter_key(at);
        if (!have_same_values(runs[0], runs[1], field)) {
            (void)json_object_set_new(
                table->masks[first / 2], field, steady_words(runs[0], runs[1], field));
        }
    }
    mask_shuffled(table, first, fields);
    json_decref(fields);
}

/* --- Differences ------------------------------------------------------------------------------- */

/* How many more of a row the new build stores. A number that varies, as that of heartbeats does, counts only against
 * none at all. */
static json_int_t surplus_of(json_t *const counts[RUN_COUNT], const char *key)
{
    const json_int_t base[] = {count_of(counts[BASE_FIRST], key),
                               count_of(counts[BASE_SECOND], key)};
    const json_int_t now[] = {count_of(counts[NOW_FIRST], key), count_of(counts[NOW_SECOND], key)};
    const bool is_steady = base[0] == base[1] && now[0] == now[1];
    const bool is_gone = base[0] > 0 && base[1] > 0 && now[0] + now[1] == 0;
    const bool is_new = now[0] > 0 && now[1] > 0 && base[0] + base[1] == 0;
    return is_steady || is_gone || is_new ? now[0] - base[0] : 0;
}

static size_t distance_of(json_t *one, json_t *other)
{
    size_t distance = 0;
    for (void *at = json_object_iter(one); at != nullptr; at = json_object_iter_next(one, at)) {
        distance += !json_equal(json_object_iter_value(at),
                                json_object_get(other, json_object_iter_key(at)));
    }
    return distance;
}

/* Rows that only one build has: their masked forms, and the rows themselves. */
struct surplus {
    json_t *masked;
    json_t *rows;
};

static size_t closest_to(json_t *row_or_null, json_t *rows)
{
    size_t best = 0;
    for (size_t i = 1; i < json_array_size(rows); i++) {
        if (distance_of(row_or_null, json_array_get(rows, i)) <
            distance_of(row_or_null, json_array_get(rows, best))) {
            best = i;
        }
    }
    return best;
}

/* The fields in which a missing row differs from the extra row that is closest to it. */
static json_t *differing_fields(struct surplus missing, struct surplus extra)
{
    json_t *differing = json_object();
    json_t *fields = fields_of((json_t *const[]){missing.masked, extra.masked}, 2);
    for (size_t i = 0; i < json_array_size(missing.masked) && json_array_size(extra.masked) > 0;
         i++) {
        json_t *row = json_array_get(missing.masked, i);
        json_t *other = json_array_get(extra.masked, closest_to(row, extra.masked));
        for (void *at = json_object_iter(fields); at != nullptr;
             at = json_object_iter_next(fields, at)) {
            const char *field = json_object_iter_key(at);
            if (strcmp(text_of(row, field), text_of(other, field)) != 0) {
                (void)json_object_set_new(differing, field, json_true());
            }
        }
    }
    json_decref(fields);
    return differing;
}

/* The fields that differ come first. */
static const char *row_words(struct text_pool *texts, json_t *row_or_null, json_t *differing)
{
    if (row_or_null == nullptr) {
        return "no such row";
    }
    json_t *order = json_copy(differing);
    (void)json_object_update_missing(order, row_or_null);
    const char *words = "";
    size_t count = 0;
    for (void *at = json_object_iter(order); at != nullptr; at = json_object_iter_next(order, at)) {
        const char *field = json_object_iter_key(at);
        const char *text = text_of(row_or_null, field);
        const bool is_place = words_contain(ROW_OUTPUT " @resource", bytes_of_text(field));
        if ((!is_place || json_object_get(differing, field) != nullptr) &&
            ++count <= FIELDS_SHOWN) {
            words = text_format(texts, "%s, %s=%s", words, field, text[0] == '\0' ? "null" : text);
        }
    }
    json_decref(order);
    return count == 0
               ? "a row without fields"
               : text_format(
                     texts, "%s%s", words + strlen(", "), count > FIELDS_SHOWN ? ", ..." : "");
}

static void describe(struct text_pool *texts,
                     struct surplus missing,
                     struct surplus extra,
                     struct row_difference *difference)
{
    json_t *differing = differing_fields(missing, extra);
    const size_t closest = closest_to(json_array_get(missing.masked, 0), extra.masked);
    difference->missing = row_words(texts, json_array_get(missing.rows, 0), differing);
    difference->extra = row_words(texts, json_array_get(extra.rows, closest), differing);
    for (void *at = json_object_iter(differing); at != nullptr;
         at = json_object_iter_next(differing, at)) {
        const char *comma = difference->fields[0] == '\0' ? "" : ", ";
        difference->fields =
            text_format(texts, "%s%s%s", difference->fields, comma, json_object_iter_key(at));
    }
    json_decref(differing);
}

static struct row_difference compare(struct text_pool *texts, const struct table *table)
{
    struct row_difference difference = {
        .base_count = (uint32_t)json_array_size(table->runs[BASE_FIRST]), .fields = ""};
    json_t *examples = json_object();
    json_t *counts[RUN_COUNT];
    for (size_t run = 0; run < RUN_COUNT; run++) {
        counts[run] = counts_of(table, run, run % 2 == 0 ? examples : nullptr);
    }
    const struct surplus missing = {json_array(), json_array()};
    const struct surplus extra = {json_array(), json_array()};
    for (void *at = json_object_iter(examples); at != nullptr;
         at = json_object_iter_next(examples, at)) {
        const json_int_t surplus = surplus_of(counts, json_object_iter_key(at));
        if (surplus != 0) {
            const struct surplus *list = surplus < 0 ? &missing : &extra;
            (void)json_array_append(list->masked, json_array_get(json_object_iter_value(at), 0));
            (void)json_array_append(list->rows, json_array_get(json_object_iter_value(at), 1));
            *(surplus < 0 ? &difference.missing_count : &difference.extra_count) +=
                (uint32_t)llabs(surplus);
        }
    }
    describe(texts, missing, extra, &difference);
    json_t *const owned[] = {missing.masked, missing.rows, extra.masked, extra.rows, examples};
    for (size_t i = 0; i < ARRAY_COUNT(owned); i++) {
        json_decref(owned[i]);
    }
    for (size_t run = 0; run < RUN_COUNT; run++) {
        json_decref(counts[run]);
    }
    return difference;
}

/* For each output, an array with its rows in each run. */
static json_t *by_output(json_t *const runs[RUN_COUNT])
{
    json_t *outputs = json_object();
    for (size_t run = 0; run < RUN_COUNT; run++) {
        for (size_t i = 0; i < json_array_size(runs[run]); i++) {
            json_t *row = json_array_get(runs[run], i);
            const char *output = text_of(row, ROW_OUTPUT);
            if (json_object_get(outputs, output) == nullptr) {
                (void)json_object_set_new(outputs, output, json_pack("[[],[],[],[]]"));
            }
            (void)json_array_append(json_array_get(json_object_get(outputs, output), run), row);
        }
    }
    return outputs;
}

struct row_difference *row_differences_find(struct text_pool *texts,
                                            struct build_rows base,
                                            struct build_rows now,
                                            bool ignores_copies)
{
    json_t *outputs =
        by_output((json_t *const[]){base.runs[0], base.runs[1], now.runs[0], now.runs[1]});
    struct row_difference *first = nullptr;
    struct row_difference **end = &first;
    for (void *at = json_object_iter(outputs); at != nullptr;
         at = json_object_iter_next(outputs, at)) {
        struct table table = {.masks = {json_object(), json_object()},
                              .ignores_copies = ignores_copies};
        for (size_t run = 0; run < RUN_COUNT; run++) {
            table.runs[run] = json_array_get(json_object_iter_value(at), run);
        }
        mask_varying(&table, BASE_FIRST);
        mask_varying(&table, NOW_FIRST);
        const struct row_difference difference = compare(texts, &table);
        if (difference.missing_count + difference.extra_count > 0) {
            *end = text_memory(texts, 1, sizeof **end);
            **end = difference;
            (*end)->output = text_format(texts, "%s", json_object_iter_key(at));
            end = &(*end)->next;
        }
        json_decref(table.masks[0]);
        json_decref(table.masks[1]);
    }
    json_decref(outputs);
    return first;
}
