/* The model of a PostgreSQL server, for real clients (clauses.def).
 *
 * A connection is a stream, and each of its requests holds the messages of one round trip.
 * Guarantees: atomic commit, unique keys, row locks with waits and deadlock detection, snapshots, and
 * prepared transactions. Faults: a connection that is lost before or after a round trip or a commit,
 * a deadlock or serialization failure with another application, a restart, the errors in
 * models/failures, and by option the rollback of a prepared transaction from outside.
 * Not modelled: replication and failover, asynchronous
 * commit, table locks other than those of DDL, privileges, and most of SQL (sql.h). */
#include "models/postgres/postgres.h"

#include "models/clause_probe.h"
#include "models/failures/catalogue.h"
#include "models/failures/sql_calls.h"
#include "models/failures/sql_shape.h"
#include "models/postgres/sql.h"
#include "sim/core/link/call_site.h"
#include "sim/core/link/link.h"
#include "sinks/base/format.h"
#include "sinks/port/postgres.h"

#define DEADLOCK_TIMEOUT SECONDS(1)

/* The constants of the sites and of their outcomes, then the tables. The order matters. */
/* clang-format off */
enum {
#include "models/as_site_constants.def"
#include "models/postgres/sites.def"
};
#include "models/as_outcome_constants.def"
#include "models/postgres/sites.def"
#include "models/as_outcomes.def"
#include "models/postgres/sites.def"
#include "models/as_fates.def"
#include "models/postgres/sites.def"
static const struct choice_site sites[] = {
#include "models/as_sites.def"
#include "models/postgres/sites.def"
#include "models/as_end.def"
};
/* clang-format on */

static struct pg_session *session_at(struct list_link *link_or_null)
{
    return link_or_null == NULL ? NULL : LIST_ITEM(link_or_null, struct pg_session, link);
}

static struct pg_session *next_session(const struct postgres *model,
                                       const struct pg_session *session)
{
    return session_at(list_next(&model->sessions, &session->link));
}

/* --- faults ------------------------------------------------------------------------------------ */

static const struct failure *failure_of(const struct choice_outcome *outcome)
{
    return failure_named(postgres_service.name,
                         outcome->kind == FAULT_REQUEST_LOST     ? "closed_not_applied"
                         : outcome->kind == FAULT_ANSWER_LOST    ? "closed_applied"
                         : strcmp(outcome->name, "restart") == 0 ? "shutdown"
                                                                 : outcome->name);
}

/* The statements of the option `ddl` have no request, and meet no fault. */
static uint32_t pick(struct postgres *model, const struct choice_site *site, uint32_t wanted)
{
    struct target *target = &model->target;
    const uint32_t outcome =
        target->request_or_null == NULL ? 0 : target_pick(target, site, wanted);
    if (outcome != 0) {
        failure_identify(target->env.world, failure_of(&site->outcomes[outcome]));
        model_note_partial_fault(&target->env,
                                 target->request_or_null,
                                 (enum fault_kind)site->outcomes[outcome].kind,
                                 PORT_UNAVAILABLE);
    }
    return outcome;
}

static void restart(struct postgres *model)
{
    CLAUSE_APPLIES("PG-12");
    for (struct pg_session *session = session_at(list_first(&model->sessions)); session != NULL;
         session = next_session(model, session)) {
        pg_end_session(
            model, session, "57P01", "terminating connection due to administrator command");
    }
    model->has_released = true;
}

bool pg_meets_failure(struct postgres *model, struct pg_session *session, uint32_t place)
{
    const struct pg_transaction *transaction = session->transaction_or_null;
    const bool is_in_block = transaction != NULL && transaction->is_block;
    const struct failure *failure =
        failure_draw(model->target.env.world, place | (is_in_block ? IN_TRANSACTION : 0u));
    if (failure == NULL) {
        return false;
    }
    if ((failure->traits & FAILURE_ENDS_SESSION) != 0) {
        pg_end_session(model, session, failure->word, failure->message);
    } else {
        pg_fail(&model->work, failure->word, "%s", failure->message);
    }
    return true;
}

/* Once per round trip, or a large batch would never get through. */
void pg_risk_write(struct postgres *model, struct pg_session *session)
{
    if (model->has_written) {
        return;
    }
    model->has_written = true;
    const bool may_conflict = session->transaction_or_null->settings.isolation != PG_READ_COMMITTED;
    if (pg_meets_failure(model, session, AT_WRITE | (may_conflict ? IN_SNAPSHOT : 0u))) {
        return;
    }
    const uint32_t outcome = pick(
        model, &sites[SITE_WRITE], may_conflict ? CHOICE_ALL : ~(UINT32_C(1) << WRITE_CONFLICTS));
    if (outcome == WRITE_DEADLOCKS) {
        CLAUSE_APPLIES("PG-05");
        pg_fail(&model->work, "40P01", "deadlock detected");
    } else if (outcome == WRITE_CONFLICTS) {
        pg_fail(&model->work, "40001", "could not serialize access due to concurrent update");
    } else if (outcome == WRITE_RESTART) {
        restart(model);
    }
}

bool pg_risk_commit(struct postgres *model, struct pg_session *session)
{
    const struct pg_transaction *transaction = session->transaction_or_null;
    const bool may_conflict =
        transaction->settings.isolation == PG_SERIALIZABLE && transaction->changes != NULL;
    if (pg_meets_failure(model, session, AT_COMMIT | (may_conflict ? IN_SNAPSHOT : 0u))) {
        return false;
    }
    const uint32_t outcome = pick(
        model, &sites[SITE_COMMIT], may_conflict ? CHOICE_ALL : ~(UINT32_C(1) << COMMIT_CONFLICTS));
    if (outcome == COMMIT_LOST_BEFORE || outcome == COMMIT_LOST_AFTER) {
        session->output.size = 0; /* the server sends nothing before the end of a round trip */
    }
    if (outcome == COMMIT_LOST_BEFORE) {
        pg_end_session(model, session, "08006", NULL);
    } else if (outcome == COMMIT_CONFLICTS) {
        pg_fail(&model->work,
                "40001",
                "could not serialize access due to read/write dependencies among transactions");
    } else if (outcome == COMMIT_RESTART) {
        restart(model);
    }
    return outcome == COMMIT_LOST_AFTER;
}

/* The crash that loses it is not modelled: the sessions go on. */
bool pg_loses_commit(struct postgres *model)
{
    return model->target.request_or_null != NULL &&
           model->target.env.options[PG_OPTION_LOSES_COMMITS].number != 0 &&
           target_pick(&model->target, &sites[SITE_DURABILITY], CHOICE_ALL) == DURABILITY_LOST;
}

bool pg_loses_prepared(struct postgres *model)
{
    return model->target.env.options[PG_OPTION_LOSES_PREPARED].number != 0 &&
           target_pick(&model->target, &sites[SITE_PREPARED], CHOICE_ALL) == PREPARED_ROLLED_BACK;
}

/* --- lock waits -------------------------------------------------------------------------------- */

/* An event names the interruption that is due, and the number of its wait. */
static void schedule(struct postgres *model, nanos delay, uint8_t interrupt, uint64_t number)
{
    (void)model_at(&model->target.env,
                   nanos_add(world_now(model->target.env.world), delay),
                   interrupt,
                   number,
                   0);
}

static bool is_deadlocked(const struct postgres *model, const struct pg_session *session)
{
    const struct pg_session *other = session;
    for (uint32_t i = 0; i < model->session_count && other != NULL && other->wait.number != 0;
         i++) {
        other = other->wait.for_or_null->session_or_null;
        if (other == session) {
            return true;
        }
    }
    return false;
}

void pg_start_wait(struct postgres *model, struct pg_session *session)
{
    struct pg_wait *wait = &session->wait;
    const struct pg_settings *settings = &session->transaction_or_null->settings;
    const bool is_new = wait->number == 0;
    if (is_new) {
        wait->number = ++model->wait_count;
        list_push_back(&model->waiting, &wait->link);
    }
    if (is_new && settings->lock_timeout != 0) {
        schedule(model, settings->lock_timeout, PG_INTERRUPT_LOCK_TIMEOUT, wait->number);
    }
    if (is_new && settings->statement_timeout != 0) {
        schedule(model, settings->statement_timeout, PG_INTERRUPT_STATEMENT_TIMEOUT, wait->number);
    }
    if (is_new || is_deadlocked(model, session)) {
        schedule(model, DEADLOCK_TIMEOUT, PG_INTERRUPT_DEADLOCK, wait->number);
    }
}

void pg_end_wait(struct postgres *model, struct pg_session *session)
{
    if (session->wait.number != 0) {
        list_remove(&model->waiting, &session->wait.link);
    }
    session->wait = (struct pg_wait){0};
}

bool postgres_has_lock_waits(const void *state)
{
    return !list_is_empty(&((const struct postgres *)state)->waiting);
}

/* The session with the oldest wait after this one, or NULL. */
static struct pg_session *next_waiting(const struct postgres *model, uint64_t after)
{
    for (struct list_link *link = list_first(&model->waiting); link != NULL;
         link = list_next(&model->waiting, link)) {
        struct pg_session *session = LIST_ITEM(link, struct pg_session, wait.link);
        if (session->wait.number > after) {
            return session;
        }
    }
    return NULL;
}

/* --- connections ------------------------------------------------------------------------------- */

static void remove_session(struct postgres *model, struct pg_session *session)
{
    pg_end_session(model, session, "08006", NULL);
    model->work.sqlstate_or_null = NULL;
    list_remove(&model->sessions, &session->link);
    pg_forget_all(model, &session->statements);
    pg_forget_all(model, &session->portals);
    pg_buffer_release(model, &session->input);
    pg_buffer_release(model, &session->output);
    pg_buffer_release(model, &session->copy_statement);
    pg_buffer_release(model, &session->copy_data);
}

/* Lives until the scratch memory is reset. */
static const struct postgres_response *take_output(struct postgres *model,
                                                   struct pg_session *session)
{
    struct model_scratch *scratch = &model->work.scratch;
    struct postgres_response *response = scratch_take(scratch, sizeof(*response));
    response->is_open = true;
    response->messages =
        scratch_join(scratch, pg_buffer_bytes(&session->output), BYTES_LITERAL(""));
    pg_buffer_release(model, &session->output);
    return response;
}

static void push_output(struct postgres *model, struct pg_session *session)
{
    struct link *link = model->target.env.world->link;
    if (session->output.size > 0) {
        const struct model_reply reply = {.kind = PORT_STREAM_MESSAGE,
                                          .payload = take_output(model, session)};
        (void)link_push(link, session->request.stream, &reply);
    }
    if (session->is_over) {
        const struct model_reply end = {.kind = PORT_STREAM_END,
                                        .status = port_status_grpc(PORT_UNAVAILABLE)};
        (void)link_push(link, session->request.stream, &end);
        remove_session(model, session);
    }
}

/* Waiting statements try again in the order in which they began to wait. */
static void model_event(void *state, uint8_t what, uint64_t a, uint64_t b)
{
    (void)b;
    struct postgres *model = state;
    target_enter(&model->target, NULL);
    struct pg_session *session = what == PG_INTERRUPT_NONE ? NULL : next_waiting(model, a - 1);
    if (session != NULL && session->wait.number == a &&
        (what != PG_INTERRUPT_DEADLOCK || is_deadlocked(model, session))) {
        CLAUSE_APPLIES(what == PG_INTERRUPT_DEADLOCK ? "PG-05" : "");
        session->wait.interrupt = what;
        model->has_released = true;
    }
    while (model->has_released) {
        model->has_released = false;
        for (uint64_t number = 0; (session = next_waiting(model, number)) != NULL;) {
            number = session->wait.number;
            model->target.request_or_null = &session->request;
            pg_pump(model, session);
        }
    }
    for (session = session_at(list_first(&model->sessions)); session != NULL;) {
        struct pg_session *next = next_session(model, session);
        push_output(model, session);
        session = next;
    }
    scratch_reset(&model->work.scratch);
}

static enum port_code code_of(const char *sqlstate)
{
    static const struct {
        const char *prefix;
        enum port_code code;
    } codes[] = {{PG_NOT_MODELLED, PORT_UNIMPLEMENTED},
                 {"23505", PORT_ALREADY_EXISTS},
                 {"42704", PORT_NOT_FOUND},
                 {"42P01", PORT_NOT_FOUND},
                 {"42501", PORT_PERMISSION_DENIED},
                 {"25", PORT_FAILED_PRECONDITION},
                 {"40", PORT_ABORTED},
                 {"53", PORT_RESOURCE_EXHAUSTED},
                 {"55P03", PORT_ABORTED},
                 {"57014", PORT_ABORTED},
                 {"57", PORT_UNAVAILABLE}};
    for (size_t i = 0; i < ARRAY_COUNT(codes); i++) {
        if (memcmp(sqlstate, codes[i].prefix, strlen(codes[i].prefix)) == 0) {
            return codes[i].code;
        }
    }
    return PORT_INVALID_ARGUMENT;
}

/* An error status says that the request had no effect, so a round trip with a commit has none. */
static void
respond(struct postgres *model, struct pg_session *session, struct model_replies *replies)
{
    const char *sqlstate = model->first_sqlstate_or_null;
    if (!session->is_over || session->output.size > 0) {
        if (sqlstate != NULL &&
            (!model->has_committed || code_of(sqlstate) == PORT_UNIMPLEMENTED)) {
            (void)model_fail(replies,
                             code_of(sqlstate),
                             "%s: %.*s",
                             sqlstate,
                             FORMAT_BYTES(pg_buffer_bytes(&model->first_error)));
        } else {
            model_reply(replies, PORT_OK, NULL);
        }
        replies->items[0].payload = take_output(model, session);
    }
    if (session->is_over) {
        model_reply(replies, PORT_UNAVAILABLE, NULL);
        replies->items[replies->count - 1].kind = PORT_STREAM_END;
        remove_session(model, session);
    }
}

/* A connection that has lost a request cannot go on, and one that is repeated is ignored. */
static void take_request(struct postgres *model,
                         struct pg_session *session,
                         const struct model_request *request)
{
    const struct postgres_request *payload = request->payload;
    session->request = *request;
    session->request.payload = NULL;
    model->has_committed = false;
    model->has_written = false;
    model->first_sqlstate_or_null = NULL;
    if (payload->sequence > session->sequence + 1) {
        pg_end_session(model, session, "08006", NULL);
    } else if (payload->sequence > session->sequence) {
        session->sequence++;
        pg_buffer_append(model, &session->input, payload->messages);
    }
    if (session->wait.number == 0) {
        pg_pump(model, session);
    }
}

static struct pg_session *session_of(const struct postgres *model, uint64_t stream)
{
    struct pg_session *session = session_at(list_first(&model->sessions));
    while (session != NULL && session->request.stream != stream) {
        session = next_session(model, session);
    }
    return session;
}

static const char *name_request(void *state, uint64_t stream, const void *payload)
{
    const struct pg_session *session = session_of(state, stream);
    if (session == NULL || !session->is_started) {
        return sql_call_name(SQL_CONNECT);
    }
    struct world *world = ((struct postgres *)state)->target.env.world;
    struct bytes statement = BYTES_LITERAL("");
    const enum sql_call call =
        pg_call_of(session, ((const struct postgres_request *)payload)->messages, &statement);
    const struct sql_shape shape = sql_shape_of_write(statement, '"');
    call_site_see_statement(world, shape.text);
    call_site_run_statement(world, call_site_number(shape.text));
    return sql_call_name(call);
}

static void
model_handle(void *state, const struct model_request *request, struct model_replies *replies)
{
    struct postgres *model = state;
    scratch_reset(&model->work.scratch);
    model->work.sqlstate_or_null = NULL;
    target_enter(&model->target, request->kind == PORT_STREAM_SEND ? request : NULL);
    struct pg_session *session = session_of(model, request->stream);
    if (request->kind == PORT_OPEN) {
        session = pg_take(model, sizeof(*session));
        session->request.stream = request->stream;
        session->process_id = ++model->session_count;
        list_push_back(&model->sessions, &session->link);
    } else if (session == NULL) {
        model_reply(replies, PORT_UNAVAILABLE, NULL);
        replies->items[0].kind = PORT_STREAM_END;
    } else if (request->kind == PORT_STREAM_SEND) {
        take_request(model, session, request);
        respond(model, session, replies);
    } else {
        remove_session(model, session);
    }
    bool has_ended = false;
    for (session = session_at(list_first(&model->sessions)); session != NULL;
         session = next_session(model, session)) {
        has_ended |= session->is_over;
    }
    if (has_ended || (model->has_released && !list_is_empty(&model->waiting))) {
        schedule(model, 0, PG_INTERRUPT_NONE, 0);
    } else {
        model->has_released = false;
    }
}

/* --- the model --------------------------------------------------------------------------------- */

/* Only CREATE statements may be in a schema. Returns the error, or an empty text. */
static struct bytes run_script(struct postgres *model, struct bytes ddl, const char *first_words)
{
    struct pg_work *work = &model->work;
    struct pg_session session = {0};
    struct pg_statement statement = {0};
    for (struct pg_tokens tokens = pg_tokens_of(ddl); tokens.kind != PG_TOKEN_END && pg_ok(work);) {
        statement = (struct pg_statement){.model = model,
                                          .work = work,
                                          .session = &session,
                                          .text = pg_tokens_take_statement(&tokens),
                                          .executes = true};
        if (!pg_is_among(pg_tokens_of(statement.text).current, first_words)) {
            pg_fail(work, "42601", "expected CREATE at \"%.*s\"", FORMAT_BYTES(statement.text));
        }
        pg_run(&statement);
        if (session.transaction_or_null != NULL) {
            pg_publish(model, session.transaction_or_null);
        }
    }
    const bool is_refusal = !pg_ok(work) && strcmp(work->sqlstate_or_null, PG_NOT_MODELLED) == 0;
    const struct bytes error = pg_ok(work)
                                   ? BYTES_LITERAL("")
                                   : scratch_join(&work->scratch,
                                                  bytes_of_text(is_refusal ? "not modelled: " : ""),
                                                  work->message);
    work->sqlstate_or_null = NULL;
    return scratch_keep(&work->scratch, error);
}

static struct bytes create_schema(struct postgres *model, struct bytes ddl)
{
    return run_script(model, ddl, "create");
}

static void create_tables(struct postgres *model, struct arena *arena, struct bytes ddl)
{
    model->work.scratch.arena = arena;
    model->commit_count = 1;
    list_init(&model->sessions);
    list_init(&model->waiting);
    (void)create_schema(
        model,
        BYTES_LITERAL("CREATE TABLE pg_prepared_xacts (transaction bigint, gid text, "
                      "prepared timestamptz, owner text, database text)"));
    model->prepared_view = tree_from(&model->tables, BYTES_LITERAL(""));
    model->prepared_view->is_catalog = true;
    model->schema_error = create_schema(model, ddl);
}

struct bytes postgres_populate(void *state, struct bytes sql)
{
    struct postgres *model = state;
    target_enter(&model->target, NULL);
    return run_script(model, scratch_keep(&model->work.scratch, sql), "create|insert");
}

struct bytes postgres_create(void *state, struct bytes ddl)
{
    struct postgres *model = state;
    target_enter(&model->target, NULL);
    return create_schema(model, scratch_keep(&model->work.scratch, ddl));
}

struct bytes postgres_check_schema(struct arena *arena, struct bytes ddl, struct bytes tables)
{
    struct postgres *model = arena_take_zeroed(arena, sizeof(*model));
    create_tables(model, arena, ddl);
    while (model->schema_error.size == 0 && tables.size > 0) {
        const struct bytes table = bytes_next_word(&tables);
        if (tree_find(&model->tables, table) == NULL) {
            return scratch_format(
                &model->work.scratch, "it creates no table \"%.*s\"", FORMAT_BYTES(table));
        }
    }
    return model->schema_error;
}

static void model_init(void *state, const struct model_env *env)
{
    struct postgres *model = state;
    model->target.env = *env;
    create_tables(model, env->world->arena, env->options[PG_OPTION_DDL].text);
}

/* Each connection has a server process of its own. */
static bool orders_connections(void *state)
{
    (void)state;
    return false;
}

static const struct sink_option options[] = {
    [PG_OPTION_DDL] = {.key = "ddl",
                       .fallback_text = "",
                       .type = SINK_OPTION_TEXT,
                       .sentence = "CREATE statements that have run before the first connection."},
    [PG_OPTION_TABLES] =
        {.key = "tables",
         .fallback_text = "",
         .type = SINK_OPTION_TEXT,
         .sentence = "The tables whose rows are judged, separated by spaces. By default all are."},
    [PG_OPTION_PREPARED_MAX] =
        {.key = "max_prepared_transactions",
         .type = SINK_OPTION_COUNT,
         .fallback = 262143,
         .max = 262143,
         .sentence =
             "How many transactions may be prepared at once. A real server's default is 0."},
    [PG_OPTION_LOSES_PREPARED] =
        {.key = "loses_prepared",
         .type = SINK_OPTION_BOOL,
         .max = 1,
         .sentence =
             "Whether an administrator may roll a prepared transaction back before its commit."},
    [PG_OPTION_LOSES_COMMITS] =
        {.key = "loses_commits",
         .type = SINK_OPTION_BOOL,
         .max = 1,
         .sentence = "Whether an acknowledged commit may be lost, as with synchronous_commit off."},
};

static const char *const readers[] = {"read_committed", NULL};

static const struct fate_menu fates[] = {
    {&postgres_round_trip_method, &sites[SITE_QUERY], query_fates}};

static const struct clause clauses[] = {
#include "models/as_rows.def"
#include "models/postgres/clauses.def"
};

const struct model_type postgres_model = {
    .name = "postgres",
    .sentence =
        "a PostgreSQL server as its clients see it, with row locks and prepared transactions",
    .service = &postgres_service,
    .sites = sites,
    .site_count = ARRAY_COUNT(sites),
    .fates = fates,
    .fate_count = ARRAY_COUNT(fates),
    .clauses = clauses,
    .clause_count = ARRAY_COUNT(clauses),
    .readers = readers,
    .causes = target_causes,
    .state_size = sizeof(struct postgres),
    .init = model_init,
    .handle = model_handle,
    .orders_connections = orders_connections,
    .digest = target_digest,
    .name_request = name_request,
    .options = options,
    .option_count = ARRAY_COUNT(options),
    .event = model_event,
};
