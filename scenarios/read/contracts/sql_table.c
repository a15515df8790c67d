#include "scenarios/read/contracts/sql_table.h"

#include "sim/os/words.h"

#include <string.h>

static const char *text_of(struct text_pool *pool, json_t *json)
{
    return json_is_string(json) ? text_format(pool, "%s", json_string_value(json)) : "";
}

static const char *member(struct text_pool *pool, json_t *object, const char *key)
{
    return text_of(pool, json_object_get(object, key));
}

static struct sql_texts texts_of(struct text_pool *pool, json_t *list)
{
    const char **items = text_memory(pool, json_array_size(list) + 1, sizeof(*items));
    for (size_t i = 0; i < json_array_size(list); i++) {
        items[i] = text_of(pool, json_array_get(list, i));
    }
    return (struct sql_texts){items, json_array_size(list)};
}

static void read_settings(struct text_pool *pool, json_t *list, struct sql_table *table)
{
    struct sql_setting *items = text_memory(pool, json_array_size(list) + 1, sizeof(*items));
    for (size_t i = 0; i < json_array_size(list); i++) {
        json_t *item = json_array_get(list, i);
        items[i] = (struct sql_setting){
            member(pool, item, "key"), member(pool, item, "value"), member(pool, item, "place")};
    }
    table->settings = items;
    table->setting_count = json_array_size(list);
}

static struct sql_place place_of(struct text_pool *pool, json_t *item)
{
    return (struct sql_place){member(pool, item, "file"),
                              (uint32_t)json_integer_value(json_object_get(item, "line"))};
}

static void read_findings(struct text_pool *pool, json_t *list, struct sql_table *table)
{
    struct sql_finding *items = text_memory(pool, json_array_size(list) + 1, sizeof(*items));
    for (size_t i = 0; i < json_array_size(list); i++) {
        json_t *item = json_array_get(list, i);
        items[i] = (struct sql_finding){
            .rule = member(pool, item, "rule"),
            .place = place_of(pool, item),
            .message = member(pool, item, "message"),
            .remedy = member(pool, item, "remedy"),
            .pin_if_accepted = member(pool, item, "pin_if_accepted"),
        };
    }
    table->findings = items;
    table->finding_count = json_array_size(list);
}

static const struct sql_operator *operators_of(struct text_pool *pool, json_t *list)
{
    struct sql_operator *items = text_memory(pool, json_array_size(list) + 1, sizeof(*items));
    for (size_t i = 0; i < json_array_size(list); i++) {
        json_t *item = json_array_get(list, i);
        const char *state = member(pool, item, "state");
        items[i] = (struct sql_operator){
            .id = member(pool, item, "id"),
            .name = member(pool, item, "name"),
            .work = json_integer_value(json_object_get(item, "work")),
            .state = strcmp(state, "yes") == 0  ? SQL_STATE_YES
                     : strcmp(state, "no") == 0 ? SQL_STATE_NO
                                                : SQL_STATE_MAYBE,
            .is_keyed = json_is_true(json_object_get(item, "keyed")),
        };
    }
    return items;
}

static void read_jobs(struct text_pool *pool, json_t *list, struct sql_table *table)
{
    struct sql_job *items = text_memory(pool, json_array_size(list) + 1, sizeof(*items));
    for (size_t i = 0; i < json_array_size(list); i++) {
        json_t *item = json_array_get(list, i);
        items[i] = (struct sql_job){
            .place = place_of(pool, item),
            .statements = json_integer_value(json_object_get(item, "statements")),
            .problem = member(pool, item, "problem"),
            .guessed = member(pool, item, "guessed"),
            .max_parallelism = member(pool, item, "max_parallelism"),
            .plan = member(pool, item, "plan"),
            .reuses_plan = json_is_true(json_object_get(item, "reuses_plan")),
            .operators = operators_of(pool, json_object_get(item, "operators")),
            .operator_count = json_array_size(json_object_get(item, "operators")),
        };
    }
    table->jobs = items;
    table->job_count = json_array_size(list);
}

/* A line that begins with "?KIND " is a question (Cautions.java), and any other is a limit. */
static void read_cautions(struct text_pool *pool,
                          struct sql_texts lines,
                          const char *name,
                          struct sql_table *table)
{
    const char **limits = text_memory(pool, lines.count + 1, sizeof *limits);
    table->limits.items = limits;
    for (size_t i = 0; i < lines.count; i++) {
        struct bytes rest = bytes_of_text(lines.items[i]);
        if (words_skip(&rest, "?")) {
            const char *kind = text_copy(pool, words_split(&rest, ' '));
            questions_add(pool,
                          &table->questions,
                          (struct report_question){
                              .id = text_format(pool, "%s/%s", kind, name),
                              .text = text_format(pool,
                                                  "Is this acceptable? By the job's plan, %s.",
                                                  text_copy(pool, rest))});
        } else {
            limits[table->limits.count++] = lines.items[i];
        }
    }
}

const struct sql_table *sql_table_read(struct text_pool *pool, json_t *hello)
{
    json_t *sql = json_object_get(hello, "sql");
    if (!json_is_object(sql)) {
        return NULL;
    }
    (void)json_array_extend(json_object_get(sql, "cautions"), json_object_get(sql, "job_cautions"));
    struct sql_table *table = text_memory(pool, 1, sizeof(*table));
    *table = (struct sql_table){
        .connector = member(pool, sql, "connector"),
        .option_names = member(pool, sql, "options"),
        .words = member(pool, sql, "words"),
        .is_published = json_is_true(json_object_get(sql, "published")),
        .is_transactional = json_is_true(json_object_get(sql, "transactional")),
        .may_have_long_keys = json_is_true(json_object_get(sql, "long_keys")),
        .reads_source = json_is_true(json_object_get(sql, "reads_source")),
        .covers = member(pool, sql, "covers"),
        .pins = texts_of(pool, json_object_get(sql, "pins")),
        .without_checkpoints = member(pool, sql, "without_checkpoints"),
    };
    read_cautions(
        pool, texts_of(pool, json_object_get(sql, "cautions")), member(pool, hello, "name"), table);
    read_settings(pool, json_object_get(sql, "settings"), table);
    read_findings(pool, json_object_get(sql, "findings"), table);
    read_jobs(pool, json_object_get(sql, "jobs"), table);
    return table;
}
