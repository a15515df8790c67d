/* The model of a generic table with staged units (table_clauses.def).
 *
 * Guarantees modelled. Rows are staged at offsets of a unit (GT-01, GT-02); a Commit makes the rows of
 * all its units visible in one step (GT-03), and compares only what it is asked to compare: the history
 * of its units (GT-05) or the marker of its application (GT-06). Freedoms taken. None beyond the fates of
 * calls: units expire (GT-09) and commits are forgotten (GT-10) at their time. Faults offered. Per call:
 * lost, answer lost, applied later, refused, applied and answered UNAVAILABLE, an outage (GT-12, X-03 to
 * Not modelled. Row contents, schemas, deletes, conflicts between applications, quotas.
 *
 * Entries. Each row that becomes visible is WORLD_CREATED: resource "table", generation the row's number
 * in the table; all rows of a commit in one event. A unit that its time removes is WORLD_EXPIRED.
 */
#include "models/generic/table.h"

#include "models/clause_probe.h"
#include "sinks/base/digest.h"
#include "sinks/port/table.h"

enum table_mark {
    MARK_TABLE_FIRST = MARK_FIRST(TABLE),
    MARK_TABLE_BEFORE = MARK_TABLE_FIRST - 1,
#define MARK(id, name, sentence, unit_test) MARK_##id,
#include "models/generic/table_marks.def"
#undef MARK
    MARK_TABLE_END,
};

enum table_site {
    SITE_STAGE,
    SITE_COMMIT,
    SITE_DISCARD,
    SITE_READ,
};

enum table_option {
    OPTION_UNIT_TTL,
    OPTION_HISTORY_RETENTION,
};

enum table_event {
    EVENT_EXPIRES = 1, /* a: unit's name, b: its generation */
};

extern const struct choice_site table_model_sites[];

/* The order matters. */
/* clang-format off */
#include "models/as_outcomes.def"
#include "models/generic/table_sites.def"
#include "models/as_fates.def"
#include "models/generic/table_sites.def"
const struct choice_site table_model_sites[] = {
#include "models/as_sites.def"
#include "models/generic/table_sites.def"
#include "models/as_end.def"
};
/* clang-format on */

/* Rows of one Stage. */
struct rows {
    struct rows *next;
    struct model_content *contents;
    uint32_t count;
};

struct unit {
    uint32_t name; /* as world_resource numbers it */
    uint32_t generation;
    uint32_t count; /* of rows */
    struct rows *first;
    struct rows *last;
};

/* What the table knows under the name of a unit or an application. */
struct named {
    struct unit *unit; /* NULL: none is staged */
    nanos known_until; /* when the history forgets its last commit */
    uint64_t sequence; /* the application's marker */
};

struct table {
    struct model_env env;
    nanos unit_ttl;
    nanos history_retention;
    uint32_t resource;        /* of the table itself */
    struct arena_array names; /* struct named, by world_resource */
    uint32_t units_made;
    uint32_t visible; /* rows */
    uint64_t version;
    uint64_t digest;
    /* answers, borrowed until the link has cloned them */
    struct table_stage_result staged;
    struct table_commit_result done;
    struct table_read_result read;
};

static void model_init(void *memory, const struct model_env *env)
{
    struct table *state = memory;
    state->env = *env;
    state->unit_ttl = env->options[OPTION_UNIT_TTL].number;
    state->history_retention = env->options[OPTION_HISTORY_RETENTION].number;
    state->resource = world_resource(env->world, BYTES_LITERAL("table"));
}

static void *take(struct table *state, size_t size)
{
    return arena_take_zeroed(state->env.world->arena, size);
}

/* --- units ------------------------------------------------------------------------------------- */

static struct named *named(struct table *state, uint32_t name)
{
    return arena_array_at(&state->names, state->env.world->arena, name, sizeof(struct named));
}

static struct named look_up(const struct table *state, uint32_t name)
{
    const struct named *found = arena_array_find(&state->names, name, sizeof(struct named));
    return found == NULL ? ((struct named){0}) : *found;
}

static struct unit *unit_of(const struct table *state, uint32_t name)
{
    return look_up(state, name).unit;
}

static void remove_unit(struct table *state, const struct unit *unit)
{
    named(state, unit->name)->unit = NULL;
}

static struct unit *make_unit(struct table *state, uint32_t name)
{
    struct unit *unit = take(state, sizeof(*unit));
    state->units_made++;
    *unit = (struct unit){.name = name, .generation = state->units_made};
    named(state, name)->unit = unit;
    world_note_staging(state->env.world, TIME_LIMIT_STAGED_UNIT, state->unit_ttl);
    time_limits_note(
        &state->env.world->limits, TIME_LIMIT_COMMIT_HISTORY, state->history_retention);
    (void)model_at(&state->env,
                   nanos_add(world_now(state->env.world), state->unit_ttl),
                   EVENT_EXPIRES,
                   name,
                   unit->generation);
    return unit;
}

static void
add_rows(struct table *state, struct unit *unit, const struct table_stage_request *request)
{
    struct rows *rows = take(state, sizeof(*rows));
    rows->count = request->rows.count;
    rows->contents = take(state, rows->count * sizeof(rows->contents[0]) + 1);
    for (uint32_t i = 0; i < rows->count; i++) {
        const struct table_row *row = request->rows.items[i];
        rows->contents[i] = model_content_of(&state->env, row->value);
        state->digest = digest_fold(state->digest, rows->contents[i].digest);
    }
    if (unit->last == NULL) {
        unit->first = rows;
    } else {
        unit->last->next = rows;
    }
    unit->last = rows;
    unit->count += rows->count;
}

/* GT-01, GT-02. */
static void handle_stage(struct table *state,
                         const struct table_stage_request *request,
                         struct model_replies *replies)
{
    const uint32_t name = world_resource(state->env.world, request->unit);
    struct unit *unit = unit_of(state, name);
    const uint64_t count = unit == NULL ? 0 : unit->count;
    if (request->unit.size == 0 || request->rows.count == 0) {
        model_reply(replies, PORT_INVALID_ARGUMENT, NULL);
        return;
    }
    if (unit == NULL && request->offset > 0) {
        COVER(state->env.world, TABLE_STAGED_INTO_NOTHING);
        model_reply(replies, PORT_NOT_FOUND, NULL);
        return;
    }
    if (request->offset != count) {
        CLAUSE_APPLIES("GT-02");
        model_reply(
            replies, request->offset < count ? PORT_ALREADY_EXISTS : PORT_OUT_OF_RANGE, NULL);
        return;
    }
    CLAUSE_APPLIES("GT-01");
    unit = unit == NULL ? make_unit(state, name) : unit;
    add_rows(state, unit, request);
    state->staged = (struct table_stage_result){.count = unit->count};
    model_reply(replies, PORT_OK, &state->staged);
}

/* GT-08. */
static void handle_discard(struct table *state,
                           const struct table_discard_request *request,
                           struct model_replies *replies)
{
    for (uint32_t i = 0; i < request->units.count; i++) {
        const uint32_t name = world_resource(state->env.world, request->units.items[i]);
        const struct unit *unit = unit_of(state, name);
        if (unit != NULL) {
            CLAUSE_APPLIES("GT-08");
            state->digest = digest_fold(state->digest, unit->generation);
            remove_unit(state, unit);
        }
    }
    model_reply(replies, PORT_OK, NULL);
}

/* GT-09: a unit that took the id of another one lives by its own time. */
static void model_event(void *memory, uint8_t what, uint64_t a, uint64_t b)
{
    struct table *state = memory;
    CHECK(what == EVENT_EXPIRES);
    const struct unit *unit = unit_of(state, (uint32_t)a);
    if (unit == NULL || unit->generation != b) {
        return;
    }
    CLAUSE_APPLIES("GT-09");
    COVER(state->env.world, TABLE_UNIT_EXPIRED);
    const struct model_effect effect = {
        .kind = WORLD_EXPIRED, .resource = (uint32_t)a, .generation = (uint32_t)b};
    model_note(&state->env, &effect);
    remove_unit(state, unit);
}

/* --- history and markers ----------------------------------------------------------------------- */

/* GT-10. */
static bool is_known(const struct table *state, uint32_t unit)
{
    const nanos until = look_up(state, unit).known_until;
    const bool is_remembered = world_now(state->env.world) < until;
    CLAUSE_APPLIES(until != 0 && !is_remembered ? "GT-10" : NULL);
    return is_remembered;
}

static uint64_t sequence_of(const struct table *state, uint32_t application)
{
    return look_up(state, application).sequence;
}

static void move_marker(struct table *state, uint32_t application, uint64_t sequence)
{
    named(state, application)->sequence = sequence;
    state->digest = digest_fold(state->digest, sequence);
}

/* --- commits ----------------------------------------------------------------------------------- */

/* What stands in the way of a commit; PORT_OK nothing (GT-05 to GT-07). */
static enum port_code refusal_of(struct table *state, const struct table_commit_request *request)
{
    const uint32_t application = world_resource(state->env.world, request->application);
    if (request->units.count == 0) {
        return PORT_INVALID_ARGUMENT;
    }
    if (request->if_newer && sequence_of(state, application) >= request->sequence) {
        CLAUSE_APPLIES("GT-06");
        return PORT_ALREADY_EXISTS;
    }
    for (uint32_t i = 0; request->if_fresh && i < request->units.count; i++) {
        if (is_known(state, world_resource(state->env.world, request->units.items[i]))) {
            CLAUSE_APPLIES("GT-05");
            COVER(state->env.world, TABLE_NOT_FRESH);
            return PORT_ALREADY_EXISTS;
        }
    }
    for (uint32_t i = 0; i < request->units.count; i++) {
        if (unit_of(state, world_resource(state->env.world, request->units.items[i])) == NULL) {
            CLAUSE_APPLIES("GT-07");
            COVER(state->env.world, TABLE_COMMIT_OF_NOTHING);
            return PORT_NOT_FOUND;
        }
    }
    return PORT_OK;
}

static void
publish(struct table *state, const struct unit *unit, const struct model_request *request)
{
    for (const struct rows *rows = unit->first; rows != NULL; rows = rows->next) {
        for (uint32_t i = 0; i < rows->count; i++) {
            state->visible++;
            const struct model_effect effect = {
                .kind = WORLD_CREATED,
                .resource = state->resource,
                .generation = state->visible,
                .content = rows->contents[i],
                .request_or_null = request,
            };
            model_note(&state->env, &effect);
        }
    }
}

static void handle_commit(struct table *state,
                          const struct model_request *request,
                          struct model_replies *replies)
{
    const struct table_commit_request *commit = request->payload;
    const enum port_code refusal = refusal_of(state, commit);
    if (refusal != PORT_OK) {
        model_reply(replies, refusal, NULL);
        return;
    }
    for (uint32_t i = 0; i < commit->units.count; i++) {
        const uint32_t name = world_resource(state->env.world, commit->units.items[i]);
        const struct unit *unit = unit_of(state, name);
        CHECK(unit != NULL); /* refusal_of has looked */
        CLAUSE_APPLIES(is_known(state, name) ? "GT-03 GT-04" : "GT-03");
        publish(state, unit, request);
        named(state, name)->known_until =
            nanos_add(world_now(state->env.world), state->history_retention);
    }
    move_marker(state, world_resource(state->env.world, commit->application), commit->sequence);
    state->version++;
    state->done = (struct table_commit_result){.version = state->version};
    model_reply(replies, PORT_OK, &state->done);
}

/* GT-11. */
static void handle_read(struct table *state,
                        const struct table_read_request *request,
                        struct model_replies *replies)
{
    struct bytes *committed = take(state, request->units.count * sizeof(*committed) + 1);
    uint32_t count = 0;
    for (uint32_t i = 0; i < request->units.count; i++) {
        if (is_known(state, world_resource(state->env.world, request->units.items[i]))) {
            CLAUSE_APPLIES("GT-11");
            committed[count] = request->units.items[i];
            count++;
        }
    }
    const uint32_t application = world_resource(state->env.world, request->application);
    state->read = (struct table_read_result){.committed = {committed, count},
                                             .sequence = sequence_of(state, application)};
    model_reply(replies, PORT_OK, &state->read);
}

/* --- the model --------------------------------------------------------------------------------- */

static void
model_handle(void *memory, const struct model_request *request, struct model_replies *replies)
{
    struct table *state = memory;
    if (request->method == &table_stage_method) {
        handle_stage(state, request->payload, replies);
    } else if (request->method == &table_commit_method) {
        handle_commit(state, request, replies);
    } else if (request->method == &table_discard_method) {
        handle_discard(state, request->payload, replies);
    } else {
        CHECK(request->method == &table_read_method);
        handle_read(state, request->payload, replies);
    }
}

static uint64_t model_digest(const void *memory)
{
    const struct table *state = memory;
    uint64_t digest = digest_fold(state->digest, state->visible);
    digest = digest_fold(digest, state->version);
    for (uint32_t name = world_resource_count(state->env.world); name > 0; name--) {
        const struct unit *unit = unit_of(state, name);
        if (unit != NULL) {
            digest = digest_fold(digest, (uint64_t)unit->generation << 32 | unit->count);
        }
    }
    return digest;
}

static const struct fate_menu fates[] = {
    {&table_stage_method, &table_model_sites[SITE_STAGE], stage_fates},
    {&table_commit_method, &table_model_sites[SITE_COMMIT], commit_fates},
    {&table_discard_method, &table_model_sites[SITE_DISCARD], discard_fates},
    {&table_read_method, &table_model_sites[SITE_READ], read_fates},
};

static const struct sink_option options[] = {
    [OPTION_UNIT_TTL] = {.key = "unit_ttl",
                         .type = SINK_OPTION_DURATION,
                         .fallback = HOURS(1),
                         .min = MS(1),
                         .max = DAYS(365),
                         .sentence = "How long a staged unit lives, from its first row on."},
    [OPTION_HISTORY_RETENTION] = {.key = "history_retention",
                                  .type = SINK_OPTION_DURATION,
                                  .fallback = DAYS(5),
                                  .min = MS(1),
                                  .max = DAYS(365),
                                  .sentence = "How long the history knows a commit."},
};

static const struct sink_timing timings[] = {
    {.name = "unit_ttl",
     .clause = "GT-09",
     .left = {{.fact = SINK_TIMING_OPTION, .option = OPTION_UNIT_TTL}},
     .right = {{.fact = SINK_TIMING_FIRST_COMMIT}},
     .sentence = "A unit must live until its commit, a failure and the recovery from it included."},
    {.name = "history_retention",
     .clause = "GT-10",
     .left = {{.fact = SINK_TIMING_OPTION, .option = OPTION_HISTORY_RETENTION}},
     .right = {{.fact = SINK_TIMING_REPEAT}, {.fact = SINK_TIMING_REQUEST}},
     .sentence = "A commit that is repeated must still be known, and when it is asked for, too."},
};

static const struct clause clauses[] = {
#include "models/as_rows.def"
#include "models/generic/table_clauses.def"
#include "models/rpc_clauses.def"
};

static const struct mark marks[] = {
#include "models/generic/table_marks.def"
};

_Static_assert(MARK_TABLE_END <= MARK_TABLE_FIRST + MARK_MODEL_ROOM, "marks have room");

static const char *const reader_names[] = {"reader", NULL};
static const char *const cause_names[] = {"none", NULL};

const struct model_type table_model = {
    .name = "table",
    .sentence = "a table whose rows are staged in units and become visible by commits",
    .service = &table_service,
    .sites = table_model_sites,
    .site_count = ARRAY_COUNT(table_model_sites),
    .fates = fates,
    .fate_count = ARRAY_COUNT(fates),
    .clauses = clauses,
    .clause_count = ARRAY_COUNT(clauses),
    .options = options,
    .option_count = ARRAY_COUNT(options),
    .timings = timings,
    .timing_count = ARRAY_COUNT(timings),
    .marks = marks,
    .mark_count = ARRAY_COUNT(marks),
    .readers = reader_names,
    .causes = cause_names,
    .state_size = sizeof(struct table),
    .init = model_init,
    .handle = model_handle,
    .event = model_event,
    .digest = model_digest,
};
