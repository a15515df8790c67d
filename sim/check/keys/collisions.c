#include "sim/check/keys/collisions.h"

#include "reports/matrix.h"
#include "scenarios/read/contracts/near_keys.h"
#include "scenarios/read/load/json_rows.h"
#include "scenarios/read/load/scenario_fields.h"
#include "sim/check/keys/short_names.h"
#include "sim/os/words.h"

#include <inttypes.h>
#include <string.h>

#define SAMPLES_MAX   64u
#define KEY_SHOWN_MAX 96u
#define NAME_SIZE     128u
/* A sink that refuses a key need not do so again and again. Equal ids must meet at the service. */
#define SHAPE "engine.restart.attempts=1 model.insert_id=removes_duplicates"

/* What a worker saw of the names that the sink gave to rows. */
struct sight {
    uint32_t bits; /* as from short_names_bits */
    char example[NAME_SIZE];
};

struct search {
    struct stages *stages;
    struct text_pool *texts;
    const struct hosted_type *type;
    enum status status;
    /* of the next run */
    const char *settings;
    const char *name;
    bool counts;
    /* of the last */
    enum run_verdict verdict;
    struct sight sight;
};

static const struct hosted_type *type_with_generated_keys(const struct generator *generator)
{
    return generator->records.file.count > 0 ||
                   settings_at(&generator->settings, "workload.near_keys")->pinned
               ? NULL
               : hosted_type_of(generator->settings.sink);
}

/* A dead letter is recognised by the first field of its key, so those rows cannot share it. */
void collisions_add_rule(struct generator *generator)
{
    const struct hosted_type *type = type_with_generated_keys(generator);
    struct text_pool *texts = generator->settings.texts;
    const char *fields = "";
    for (uint32_t i = 1; type != NULL && i < type->terms.key.count; i++) {
        if (type->declared.policy != POLICY_DEAD_LETTER &&
            near_keys_fit(type, (struct near_keys){.kind = NEAR_PART, .field = i}) ==
                NEAR_CERTAIN) {
            fields = text_format(texts, "%s|%" PRIu32, fields, i + 1);
        }
    }
    if (fields[0] != '\0') {
        ruleset_add(&generator->rules, &(struct wiring_rule){.set = "workload.near_keys=-*2|part"});
        ruleset_add(
            &generator->rules,
            &(struct wiring_rule){.when = "workload.near_keys=part",
                                  .set = text_format(texts, "workload.near_field=%s", fields + 1)});
    }
}

/* --- names ------------------------------------------------------------------------------------- */

struct names {
    struct bytes items[SHORT_NAMES_COUNT];
    uint32_t count;
};

static void add_name(struct names *names, struct bytes name)
{
    bool is_new = names->count < SHORT_NAMES_COUNT && name.size > 0;
    for (uint32_t i = 0; is_new && i < names->count; i++) {
        is_new = !bytes_equal(names->items[i], name);
    }
    if (is_new) {
        names->items[names->count++] = name;
    }
}

static void weigh_names(const struct names *names, struct sight *sight)
{
    if (sight->bits == 0 && names->count == SHORT_NAMES_COUNT) {
        struct text_pool scratch = {0};
        const char *name = words_printable(&scratch, names->items[0]);
        const char *slash = strrchr(name, '/');
        sight->bits = short_names_bits(names->items);
        (void)snprintf(
            sight->example, sizeof sight->example, "%.40s", slash == NULL ? name : slash + 1);
        text_pool_fini(&scratch);
    }
}

/* A row is named by what it creates, such as a task or an object, or by an id for deduplication. */
static void observe(void *data, struct reproducer *reproducer)
{
    const struct world *world = reproducer_world(reproducer);
    struct text_pool scratch = {0};
    const struct traced_run traced = reproducer_traced(reproducer, &scratch);
    const struct bytes destination = bytes_of_text(
        hosted_type_of(reproducer_scenario(reproducer)->config.job.sink)->destination);
    struct names created = {0};
    struct names ids = {0};
    for (uint32_t i = 0; i < world->journal->count; i++) {
        const struct journal_entry *entry = journal_at(world->journal, i);
        const struct printed_message *message =
            &transcript_at(traced.transcript_or_null, i)->message;
        if (entry->kind == WORLD_CREATED && entry->record != 0 && entry->resource != 0) {
            add_name(&created, world_resource_name(world, entry->resource));
        } else if (entry->kind == WIRE_ISSUED && message->record_count > 0) {
            for (struct bytes rest = bytes_of_text(message->names); rest.size > 0;) {
                const struct bytes text = words_split(&rest, '\n');
                if (memchr(text.data, '/', text.size) == NULL &&
                    memchr(text.data, '{', text.size) == NULL &&
                    words_find(destination, text, 0) == destination.size) {
                    add_name(&ids, text);
                }
            }
        }
    }
    weigh_names(&created, data);
    weigh_names(&ids, data);
    text_pool_fini(&scratch);
}

/* --- runs -------------------------------------------------------------------------------------- */

static void describe(void *context, uint64_t index, struct probe *probe, void *data)
{
    (void)index;
    (void)data;
    const struct search *search = context;
    (void)snprintf(probe->name, sizeof probe->name, "%s", search->name);
    probe->remedy_or_null = "derive names and ids from the whole key, unchanged; if your data has "
                            "no such keys, give sample rows that show their shape";
    (void)snprintf(probe->forced, sizeof probe->forced, SHAPE " %s", search->settings);
}

static bool take(void *context, uint64_t index, const struct stage_outcome *outcome)
{
    (void)index;
    struct search *search = context;
    search->sight = *(const struct sight *)outcome->data;
    search->verdict =
        outcome->is_lost || outcome->refusal_or_null != NULL ? RUN_REFUSED : outcome->verdict;
    return search->counts;
}

static enum run_verdict run(struct search *search, const char *settings, bool counts)
{
    search->settings = settings;
    search->counts = counts;
    search->verdict = RUN_REFUSED;
    search->sight.bits = 0;
    if (search->status == STATUS_OK && !stages_are_over(search->stages)) {
        search->status = stage_run(search->stages,
                                   &(struct stage_batch){.title = "similar keys",
                                                         .count = 1,
                                                         .data_size = sizeof(struct sight),
                                                         .context = search,
                                                         .describe = describe,
                                                         .observe = observe,
                                                         .take = take});
    }
    return search->verdict == RUN_VACUOUS ? RUN_OK : search->verdict;
}

static const char *key_text(const struct search *search, struct near_keys near, uint32_t number)
{
    const struct hosted_type *type = search->type;
    const struct bytes row = near_keys_apply(search->texts, type, near, type->rows[0], number);
    const char *text = "";
    for (size_t i = 0; i < type->terms.key.count; i++) {
        const struct bytes value = json_row_field(row, type->terms.key.items[i].name);
        text = text_format(search->texts,
                           "%s%s%s",
                           text,
                           i == 0 ? "" : ", ",
                           words_printable(search->texts, value));
    }
    return type->terms.key.count == 1 ? text : text_format(search->texts, "(%s)", text);
}

static const char *name_of(const struct search *search, struct near_keys near)
{
    if (near.kind == NEAR_SAMPLES && search->type->row_count > 2) {
        return "the keys of the sample rows";
    }
    const char *first = key_text(search, near, 1);
    const char *second = key_text(search, near, 2);
    if (strlen(first) <= KEY_SHOWN_MAX && strlen(second) <= KEY_SHOWN_MAX) {
        return text_format(search->texts, "the keys %s and %s", first, second);
    }
    return near.kind == NEAR_LATE || near.kind == NEAR_LONG
               ? "two long keys that differ only in their last character"
               : "two similar keys";
}

/* The control has the same odd values in keys that are far apart. If it fails too, the sink refuses
 * such values, which is no collision. Ordinary values need no control. */
static bool collides(struct search *search, struct near_keys near, enum near_fit fit)
{
    const uint32_t samples =
        search->type->row_count < SAMPLES_MAX ? search->type->row_count : SAMPLES_MAX;
    const char *settings = text_format(search->texts,
                                       "workload.near_keys=%s workload.near_field=%" PRIu32
                                       " workload.records=%" PRIu32 " workload.sample=1",
                                       scenario_fields[FIELD_WORKLOAD_NEAR_KEYS].names[near.kind],
                                       near.field + 1,
                                       near.kind == NEAR_SAMPLES ? samples : 2);
    search->name = name_of(search, near);
    if (run(search, settings, false) != RUN_VIOLATION ||
        (fit != NEAR_CERTAIN &&
         run(search, text_format(search->texts, "%s workload.near_apart=true", settings), false) !=
             RUN_OK)) {
        return false;
    }
    return fit == NEAR_UNLIKELY || run(search, settings, true) == RUN_VIOLATION;
}

/* One collision is enough, since one better name cures all. */
static bool find_collision(struct search *search, bool is_unlikely)
{
    for (struct near_keys near = {0}; near.kind < NEAR_KIND_COUNT; near.kind++) {
        for (near.field = 0; near.field < search->type->terms.key.count; near.field++) {
            const enum near_fit fit = near_keys_fit(search->type, near);
            if (fit != NEAR_IMPOSSIBLE && (fit == NEAR_UNLIKELY) == is_unlikely &&
                collides(search, near, fit)) {
                return true;
            }
        }
    }
    return false;
}

enum status collisions_stage(struct stages *stages)
{
    struct generator *generator = stages->generator;
    struct search search = {.stages = stages,
                            .texts = &generator->session->texts,
                            .type = type_with_generated_keys(generator)};
    if (search.type == NULL || find_collision(&search, false)) {
        return search.status;
    }
    if (find_collision(&search, true)) {
        questions_add(
            search.texts,
            &generator->questions,
            (struct report_question){
                .id = "collision/similar-keys",
                .text = text_format(
                    search.texts,
                    "Rows with %s are taken for one row. Does your data rule such keys out?",
                    search.name),
                .remedy = "if not, derive names and ids from the whole key, unchanged"});
    }
    search.name = "consecutive keys";
    (void)run(&search,
              text_format(search.texts, "workload.sample=1 workload.records=%u", SHORT_NAMES_COUNT),
              false);
    if (search.sight.bits > 0) {
        char count[REPORT_NUMBER_SIZE];
        report_number(short_names_collide_within(search.sight.bits), count);
        questions_add(
            search.texts,
            &generator->questions,
            (struct report_question){
                .id = "collision/short-names",
                .text = text_format(search.texts,
                                    "Names such as \"%s\" have about %" PRIu32
                                    " bits, so two of %s rows probably get the same name, and one "
                                    "is lost. Are there always far fewer rows?",
                                    search.sight.example,
                                    search.sight.bits,
                                    count),
                .remedy = "if not, use at least 128 bits"});
    }
    return search.status;
}
