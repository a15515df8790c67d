#include "sim/hosted/destinations/user_reader.h"

#include "scenarios/read/records/containers.h"
#include "sim/core/reading.h"
#include "sim/hosted/destinations/companion.h"
#include "sim/hosted/destinations/direct.h"
#include "sim/os/words.h"
#include "sim/servers/view.h"
#include "sinks/base/digest.h"

#include <inttypes.h>
#include <stdlib.h>

/* Reading a growing table after each commit costs at least the square of their number. */
#define COSTLY_CALLS          100u
#define POSTPONEMENT_PER_CALL MS(200)
#define POSTPONEMENT_MAX      MINUTES(2) /* well within the default output delay */

/* One destination, during a run. */
struct watched {
    struct view view;
    struct direct_log log;        /* of the last call */
    const char *problem_or_null;  /* of the last call */
    struct model_request breaker; /* since which the calls have failed */
    nanos look_at; /* by when to look for a change that was put off; 0: there is none */
    bool was_readable;
    bool had_rows;
};

struct user_reader {
    struct companion companion;
    struct direct direct;
    struct processor processor;
    /* The rest is of one run. */
    json_t *options_or_null;
    uint16_t attempt; /* the latest that has sent a request */
    struct watched watched[HOSTED_ROUTES_MAX + 1];
};

static struct user_reader *reader_of(const struct hosted *hosted)
{
    return hosted->type.terms.reader_context;
}

/* The first problem ends the check. */
static void give_up(struct hosted *hosted, const char *method, const char *problem)
{
    struct reading_state *reading = hosted->run.world->reading_or_null;
    if (reading->unreadable_or_null == NULL) {
        reading->unreadable_or_null = text_format(
            &hosted->run.texts, "cannot judge the destination: %s() %s", method, problem);
    }
}

/* A forked worker needs a process and a port of its own. NULL, or what is wrong. */
static const char *start(struct user_reader *reader)
{
    struct companion *companion = &reader->companion;
    if (!guest_is_own(&companion->child)) {
        if (companion->endpoint_or_null != NULL) {
            endpoint_destroy(companion->endpoint_or_null);
        }
        companion->endpoint_or_null = endpoint_create(NULL, direct_take, &reader->direct);
    }
    return companion->endpoint_or_null == NULL ? "no loopback port is to be had"
                                               : companion_start(companion);
}

/* Its clock and random values follow from the run, so what `prepare` writes is the same each time. */
static struct payload
call(struct hosted *hosted, struct text_pool *pool, struct watched *watched, bool prepares)
{
    struct user_reader *reader = reader_of(hosted);
    struct companion *companion = &reader->companion;
    const char *method = prepares ? "prepare" : "read";
    const char *problem = start(reader);
    if (problem != NULL) {
        give_up(hosted, method, text_format(pool, "cannot be started (%s)", problem));
        return containers_fail(PAYLOAD_UNREADABLE, problem);
    }
    struct shim_time *time = &companion->child.time;
    time->wall_offset = (int64_t)(CLOCK_BASE + world_now(hosted->run.world)) - time->monotonic;
    time->seed = digest_fold(hosted->child.time.seed,
                             (uint64_t)(watched - reader->watched) << 1 | prepares) >>
                     1 |
                 1;
    /* clang-format off */
    json_t *command = json_pack("{s:s,s:s,s:s,s:s,s:O}",
        "op", method,
        "seed", text_format(pool, "%" PRIu64, time->seed),
        "endpoint", text_format(pool, "127.0.0.1:%u", guest_admit(&companion->child, endpoint_port(companion->endpoint_or_null))),
        "destination", watched->view.destination,
        "options", reader->options_or_null);
    /* clang-format on */
    char *line = json_dumps(command, JSON_COMPACT);
    CHECK(line != NULL);
    reader->direct = (struct direct){
        .world = hosted->run.world,
        .methods_or_null = prepares ? NULL : hosted->type.service->read_methods_or_null,
        .log = &watched->log};
    direct_open(&reader->direct);
    const struct payload reply = companion_ask(companion, pool, bytes_of_text(line));
    endpoint_disconnect(companion->endpoint_or_null);
    direct_close(&reader->direct);
    free(line);
    json_decref(command);
    if (reader->direct.refusal_or_null != NULL) {
        give_up(hosted,
                method,
                text_format(
                    pool, "made a call that it may not make (%s)", reader->direct.refusal_or_null));
    } else if (reply.kind != PAYLOAD_ROWS && (prepares || !guest_is_own(&companion->child))) {
        give_up(hosted, method, reply.problem);
    }
    return reply;
}

static void show(struct hosted *hosted,
                 struct watched *watched,
                 const struct model_request *cause,
                 struct port_texts rows)
{
    struct world *world = hosted->run.world;
    const uint32_t service = world->reading_or_null->rules->service;
    const struct model_env env = {
        .world = world, .service = service, .node = world->services[service].node};
    (void)view_update(&watched->view, &env, cause, rows);
}

/* After an exception the rows stay as they were: a commit may be under way. */
static void read_again(struct hosted *hosted, struct watched *watched)
{
    const struct reading_state *reading = hosted->run.world->reading_or_null;
    if (reading->unreadable_or_null != NULL) {
        return;
    }
    const struct model_request cause =
        watched->look_at == 0 ? reading->last_request : ((struct model_request){0});
    struct text_pool pool = {0};
    const struct payload reply = call(hosted, &pool, watched, false);
    if (reply.kind == PAYLOAD_ROWS) {
        if (watched->problem_or_null != NULL && watched->had_rows) {
            hosted_note(hosted, "read() failed for a while, so readers can fail during a commit");
        }
        watched->problem_or_null = NULL;
        watched->was_readable = true;
        watched->had_rows |= reply.rows.count > 0;
        show(hosted, watched, &cause, reply.rows);
    } else {
        watched->breaker = watched->problem_or_null == NULL ? cause : watched->breaker;
        watched->problem_or_null = text_copy(&hosted->run.texts, bytes_of_text(reply.problem));
    }
    text_pool_fini(&pool);
}

/* A destination that stays unreadable has lost its rows, unless the reader itself may be wrong. */
static void conclude(void *context)
{
    struct hosted *hosted = context;
    for (uint32_t i = 0; i < hosted->type.declared.destination_count; i++) {
        struct watched *watched = &reader_of(hosted)->watched[i];
        read_again(hosted, watched);
        const char *problem = watched->problem_or_null;
        if (problem == NULL) {
            continue;
        }
        if (watched->had_rows || (watched->was_readable && watched->log.has_missed)) {
            hosted_note(hosted, text_format(&hosted->run.texts, "at the end, read() %s", problem));
            show(hosted, watched, &watched->breaker, (struct port_texts){0});
        } else {
            give_up(hosted, "read", problem);
        }
    }
}

void user_reader_see_command(struct hosted *hosted, json_t *command)
{
    struct user_reader *reader = reader_of(hosted);
    json_t *options = json_object_get(command, "options");
    if (reader == NULL || reader->options_or_null != NULL || options == NULL) {
        return;
    }
    const struct hosted_type *type = &hosted->type;
    struct reading_state *reading = hosted->run.world->reading_or_null;
    reading->conclude_or_null = conclude;
    reading->conclude_context = hosted;
    reader->options_or_null = json_incref(options);
    for (uint32_t i = 0; i < type->declared.destination_count; i++) {
        reader->watched[i].view =
            (struct view){.destination = type->declared.destinations[i],
                          .is_changelog = type->declared.changelog != CHANGELOG_NONE};
        (void)call(hosted, &hosted->run.texts, &reader->watched[i], true);
        direct_log_fini(&reader->watched[i].log);
        read_again(hosted, &reader->watched[i]);
    }
    processor_share(&reader->processor,
                    reader->companion.child.tree.root); /* until the run releases it */
}

/* Any first request of an attempt may find that the power has failed. */
static bool take_change(struct hosted *hosted)
{
    struct user_reader *reader = reader_of(hosted);
    struct reading_state *reading = hosted->run.world->reading_or_null;
    const struct model_request *request = &reading->last_request;
    const bool may_differ =
        reading->has_new_request && (request->attempt != reader->attempt ||
                                     !words_contain(hosted->type.service->read_methods_or_null,
                                                    bytes_of_text(request->method->name)));
    reading->has_new_request = false;
    reader->attempt = request->attempt;
    return may_differ;
}

/* Other sinks may owe their rows at a checkpoint, or within a short time. */
static bool may_postpone(const struct hosted_type *type)
{
    return type->sink.guarantee == SINK_EXACTLY_ONCE &&
           type->sink.committer_kind != SINK_COMMITTER_NONE && type->declared.output_delay_ms == 0;
}

void user_reader_follow(struct hosted *hosted)
{
    if (reader_of(hosted) == NULL) {
        return;
    }
    struct world *world = hosted->run.world;
    const bool may_differ = take_change(hosted);
    for (uint32_t i = 0; i < hosted->type.declared.destination_count; i++) {
        struct watched *watched = &reader_of(hosted)->watched[i];
        if (may_differ && watched->look_at == 0 && watched->log.count > COSTLY_CALLS &&
            may_postpone(&hosted->type)) {
            const nanos wait = watched->log.count * POSTPONEMENT_PER_CALL;
            watched->look_at =
                world_now(world) + (wait < POSTPONEMENT_MAX ? wait : POSTPONEMENT_MAX);
            hosted_note(hosted,
                        "once read() took over 100 requests, it was not called after every commit");
        }
        if (watched->look_at == 0 ? may_differ : sched_next_due(world->sched) > watched->look_at) {
            if (direct_log_is_stale(&watched->log, world)) {
                read_again(hosted, watched);
            }
            watched->look_at = 0;
        }
    }
}

void user_reader_end_run(struct hosted *hosted)
{
    struct user_reader *reader = reader_of(hosted);
    if (reader == NULL) {
        return;
    }
    for (size_t i = 0; i < ARRAY_COUNT(reader->watched); i++) {
        view_fini(&reader->watched[i].view);
        direct_log_fini(&reader->watched[i].log);
        reader->watched[i] = (struct watched){0};
    }
    json_decref(reader->options_or_null);
    reader->options_or_null = NULL;
    reader->attempt = 0;
}

void user_reader_attach(struct hosted *hosted)
{
    struct record_terms *terms = &hosted->type.terms;
    if (terms->declares_reader) {
        struct user_reader *reader = memory_take(sizeof(*reader));
        companion_init(&reader->companion,
                       &hosted->launch,
                       hosted->launch.engine->entries.reader,
                       hosted->hang_after);
        terms->reader_context = reader;
    }
}

void user_reader_detach(struct hosted *hosted)
{
    struct user_reader *reader = reader_of(hosted);
    if (reader != NULL) {
        user_reader_end_run(hosted);
        companion_fini(&reader->companion);
        if (reader->companion.endpoint_or_null != NULL) {
            endpoint_destroy(reader->companion.endpoint_or_null);
        }
        free(reader);
        hosted->type.terms.reader_context = NULL;
    }
}
