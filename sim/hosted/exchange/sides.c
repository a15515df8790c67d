#include "sim/hosted/exchange/sides.h"

#include "scenarios/read/contracts/joined_type.h"
#include "scenarios/read/contracts/rows.h"
#include "scenarios/read/contracts/sql_upgrade.h"
#include "scenarios/read/services/service.h"
#include "sim/core/engine/slot.h"
#include "sim/core/engine/upgrade.h"
#include "sim/hosted/engines/engines.h"
#include "sim/hosted/exchange/process.h"
#include "sim/hosted/exchange/restart.h"
#include "sim/process/child/spares.h"

#include <string.h>

#define CHANGES_MAX 2u

/* What struct hosted has of its child. */
struct side {
    const char *name;
    struct guest child;
    struct process shared;
    uint32_t threads_at_start;
    uint64_t memory_at_start;
};

struct sides {
    struct launch old_launch;
    struct hosted_type old_type;
    json_t *old_hello_or_null;
    struct joined_columns columns;
    uint32_t changes; /* in each run */
    enum sides_course course;
    struct side waiting;
    bool is_on_old;
    struct {
        uint32_t changes;
        bool is_clean;
        struct upgrade_state crossed[CHANGES_MAX];
    } run;
};

static struct sides *sides_of(const struct hosted *hosted)
{
    return hosted->launch.sides_or_null;
}

bool sides_exist(const struct hosted *hosted_or_null)
{
    return hosted_or_null != NULL && sides_of(hosted_or_null) != NULL;
}

void sides_set_course(struct hosted *hosted, enum sides_course course)
{
    sides_of(hosted)->course = course;
}

bool sides_must_stage(const struct hosted *hosted)
{
    const struct hosted_type *old = &sides_of(hosted)->old_type;
    return old->sink.guarantee == SINK_EXACTLY_ONCE &&
           (old->can->has_slots ? old->tasks.has_committer
                                : old->sink.committer_kind != SINK_COMMITTER_NONE);
}

bool sides_have_changed(const struct hosted *hosted)
{
    return sides_of(hosted)->run.changes > 0;
}

static const char *flag_of(struct text_pool *pool, const char *flag, const char *value_or_null)
{
    return value_or_null == NULL
               ? ""
               : text_format(pool, " %s %s", flag, text_shell_word(pool, value_or_null));
}

const char *sides_selection(struct text_pool *pool, const struct options *options)
{
    return text_format(
        pool,
        "%s%s%s",
        flag_of(pool, "--upgrade-from", options->upgrade_from),
        flag_of(pool,
                "--upgrade-classpath",
                options->fetched_or_null == NULL ? options->upgrade_classpath : NULL),
        options->given[OPTION_ROLLBACK] ? " --rollback" : "");
}

/* Make the child of one side that of the hosted sink. */
static void use(struct hosted *hosted, bool old)
{
    struct sides *sides = sides_of(hosted);
    if (sides->is_on_old == old) {
        return;
    }
    const struct side next = sides->waiting;
    sides->waiting = (struct side){hosted->name,
                                   hosted->child,
                                   hosted->shared,
                                   hosted->threads_at_start,
                                   hosted->memory_at_start};
    sides->is_on_old = old;
    hosted->name = next.name;
    hosted->child = next.child;
    hosted->shared = next.shared;
    hosted->shared.run = sides->waiting.shared.run;
    hosted->threads_at_start = next.threads_at_start;
    hosted->memory_at_start = next.memory_at_start;
}

/* --- starting and stopping --------------------------------------------------------------------- */

const char *sides_prepare(struct hosted *hosted, const struct options *options)
{
    if (options->upgrade_from == NULL && options->upgrade_classpath == NULL) {
        return options->given[OPTION_ROLLBACK]
                   ? "--rollback needs --upgrade-from or --upgrade-classpath"
                   : NULL;
    }
    struct text_pool *pool = &hosted->texts;
    struct options old = *options;
    old.sink = options->upgrade_from != NULL ? options->upgrade_from : options->sink;
    old.classpath =
        options->upgrade_classpath != NULL ? options->upgrade_classpath : options->classpath;
    if (engine_of(&old, old.sink) != hosted->launch.engine) {
        return text_format(pool, "--upgrade-from %s: allowed: a sink of the same kind", old.sink);
    }
    struct launch launch = {0};
    const char *problem = launch_prepare(pool, &old, hosted->launch.engine, &launch);
    launch_release(&launch);
    if (problem != NULL) {
        return text_format(pool, "the old side: %s", problem);
    }
    struct sides *sides = text_memory(pool, 1, sizeof(*sides));
    sides->old_launch = hosted->launch; /* with its certificates and temporary folder */
    sides->old_launch.words = launch.words;
    sides->old_launch.load_line = launch.load_line;
    sides->changes = options->given[OPTION_ROLLBACK] ? CHANGES_MAX : 1;
    sides->waiting.name = text_format(pool, "%s (the old side)", old.sink);
    hosted->launch.sides_or_null = sides;
    return NULL;
}

const char *sides_join_types(struct hosted *hosted)
{
    struct sides *sides = sides_of(hosted);
    if (sides == NULL || sides->old_hello_or_null == NULL) {
        return NULL;
    }
    struct text_pool *pool = &hosted->texts;
    const char *problem = hosted_type_read(pool, sides->old_hello_or_null, &sides->old_type);
    if (problem == NULL && sides->old_type.sql_or_null != NULL &&
        hosted->type.sql_or_null != NULL) {
        hosted->type.sql_or_null = sql_upgrade_judge(pool,
                                                     sides->old_type.sql_or_null,
                                                     hosted->type.sql_or_null,
                                                     sides->changes == CHANGES_MAX);
    }
    return problem != NULL
               ? text_format(pool, "the old side: %s", problem)
               : joined_type_make(pool, &sides->old_type, &hosted->type, &sides->columns);
}

void sides_start(struct hosted *hosted)
{
    struct sides *sides = sides_of(hosted);
    if (sides != NULL) {
        use(hosted, true);
        json_decref(sides->old_hello_or_null);
        sides->old_hello_or_null = process_start(hosted, &sides->old_launch);
        use(hosted, false);
    }
}

void sides_stock(const struct hosted *hosted, bool is_reserved)
{
    if (sides_exist(hosted)) {
        spares_stock(&sides_of(hosted)->old_launch, hosted->launch.jobs, is_reserved);
    }
}

void sides_give_back(struct hosted *hosted)
{
    if (sides_exist(hosted)) {
        spares_give_back(&sides_of(hosted)->waiting.child, &sides_of(hosted)->old_launch);
    }
}

bool sides_were_kept(const struct hosted *hosted)
{
    return sides_exist(hosted) && sides_of(hosted)->waiting.child.was_kept;
}

void sides_stop(struct hosted *hosted)
{
    if (sides_exist(hosted)) {
        guest_stop(&sides_of(hosted)->waiting.child);
    }
}

void sides_close(struct hosted *hosted)
{
    if (sides_exist(hosted)) {
        json_decref(sides_of(hosted)->old_hello_or_null);
        process_fini(&sides_of(hosted)->waiting.shared);
    }
}

bool sides_need_start(const struct hosted *hosted)
{
    return sides_exist(hosted) && !guest_is_own(&sides_of(hosted)->waiting.child);
}

/* --- a run ------------------------------------------------------------------------------------- */

static bool is_old_after(const struct sides *sides, uint32_t changes)
{
    return sides->course == SIDES_OLD_TO_NEW ? changes % 2 == 0 : sides->course == SIDES_OLD_TO_OLD;
}

void sides_begin_run(struct hosted *hosted, struct world *world)
{
    struct sides *sides = sides_of(hosted);
    if (sides != NULL) {
        memset(&sides->run, 0, sizeof(sides->run));
        sides->run.is_clean = true;
        upgrade_plan(world, sides->changes);
        use(hosted, is_old_after(sides, 0));
    }
}

static bool is_worn(const struct hosted *hosted)
{
    return process_is_old(hosted) || process_is_bloated(hosted);
}

/* The time that the last side takes to end does not pass for the job. */
static void change_over(struct hosted *hosted, const struct sink_env *env)
{
    struct sides *sides = sides_of(hosted);
    struct upgrade_state state = upgrade_restored(env);
    if (hosted->type.can->keeps_state) {
        hosted_say(hosted,
                   json_pack("{s:s,s:i}", "op", "export", "snapshot", (int)slot_restored(env)));
    }
    restart_clean_up(hosted);
    sides->run.is_clean &= !process_is_crowded(hosted) && !is_worn(hosted);
    sides->run.changes = upgrade_count(env);
    use(hosted, is_old_after(sides, sides->run.changes));
    process_enter(hosted, sides->run.changes);
    json_t *exported = hosted->run.exported_or_null;
    hosted->run.exported_or_null = NULL;
    const char *error = json_string_value(json_object_get(exported, "error"));
    if (error != NULL) {
        hosted_fail(hosted,
                    text_format(&hosted->scratch, "its state cannot be exported: %s", error));
        json_decref(exported);
    } else if (exported != NULL) {
        state.has_pieces = json_is_true(json_object_get(exported, "has_state"));
        (void)json_object_set_new(exported, "op", json_string("import"));
        hosted_say(hosted, exported);
    } else if (hosted->type.can->keeps_state) {
        hosted_fail(hosted, "the host did not export its state");
    }
    CHECK(sides->run.changes <= CHANGES_MAX);
    sides->run.crossed[sides->run.changes - 1] = state;
    host_note_call_of(env, HOST_CALL_UPGRADE, sides->run.changes == 1 ? "upgrade()" : "rollback()");
}

static bool is_allowed(const struct sink_option *option, json_t *value_or_null)
{
    if (option->type == SINK_OPTION_BOOL) {
        return json_is_boolean(value_or_null);
    }
    if (option->type == SINK_OPTION_ENUM) {
        const char *const *name = option->names;
        while (*name != NULL && json_is_string(value_or_null) &&
               strcmp(*name, json_string_value(value_or_null)) != 0) {
            name++;
        }
        return *name != NULL && json_is_string(value_or_null);
    }
    const uint64_t unit = option->type == SINK_OPTION_DURATION ? NANOS_PER_MS : 1;
    const uint64_t number = (uint64_t)json_integer_value(value_or_null);
    return json_is_integer(value_or_null) && number >= option->min / unit &&
           number <= option->max / unit;
}

/* The old side gets a drawn value if it has the option and allows that value, and else its default. */
static json_t *old_options(const struct sides *sides, json_t *drawn)
{
    const struct sink_type *sink = &sides->old_type.sink;
    json_t *declared = json_object_get(sides->old_hello_or_null, "options");
    json_t *options = json_object();
    for (uint32_t i = 0; i < sink->option_count; i++) {
        json_t *value = json_object_get(drawn, sink->options[i].key);
        (void)json_object_set(options,
                              sink->options[i].key,
                              is_allowed(&sink->options[i], value)
                                  ? value
                                  : json_object_get(json_array_get(declared, i), "default"));
    }
    return options;
}

void sides_prepare_open(struct hosted *hosted, const struct sink_env *env, json_t *command)
{
    const struct sides *sides = sides_of(hosted);
    if (sides == NULL) {
        return;
    }
    if (upgrade_count(env) != sides->run.changes) {
        change_over(hosted, env);
    }
    if (sides->is_on_old) {
        (void)json_object_set_new(
            command, "options", old_options(sides, json_object_get(command, "options")));
    }
}

struct bytes sides_row(struct hosted *hosted, struct bytes row)
{
    const struct sides *sides = sides_of(hosted);
    if (sides == NULL) {
        return row;
    }
    const struct field_names unknown =
        sides->is_on_old ? sides->columns.added : sides->columns.dropped;
    for (size_t i = 0; i < unknown.count; i++) {
        row = hosted_row_remove(&hosted->run.texts, row, unknown.items[i].name);
    }
    return row;
}

static void count(struct hosted *hosted, bool has_happened, const char *subject)
{
    if (has_happened) {
        board_count(hosted->board, &hosted->board->upgrades, subject, "");
    }
}

bool sides_end_run(struct hosted *hosted)
{
    const struct sides *sides = sides_of(hosted);
    if (sides == NULL) {
        return true;
    }
    const struct upgrade_state *state = &sides->run.crossed[0];
    const struct upgrade_state *back = &sides->run.crossed[1];
    count(hosted, sides->run.changes > 0, SIDES_UPGRADED);
    count(hosted, state->has_pieces || state->has_committables, SIDES_STATE);
    count(hosted, state->has_committables, SIDES_COMMITTABLES);
    count(hosted, state->has_pending, SIDES_PENDING);
    count(hosted, back->has_pieces || back->has_committables, SIDES_STATE_BACK);
    count(hosted, state->is_savepoint, SIDES_SAVEPOINT);
    count(hosted, sides->run.changes > 1, SIDES_ROLLED_BACK);
    const bool was_worn = is_worn(hosted);
    use(hosted, false);
    return sides->run.is_clean && !was_worn;
}
