/* A session's side of the protocol: start-up, simple and extended queries, and COPY FROM.
 * https://www.postgresql.org/docs/15/protocol-flow.html
 *
 * A message whose statement waits for a lock stays in the input, and is taken again later. */
#include "models/clause_probe.h"
#include "models/postgres/messages.h"
#include "models/values/scan.h"
#include "sim/core/link/failure.h"
#include "sinks/base/format.h"
#include "sinks/port/postgres.h"

#define COPY_BYTES_MAX ((size_t)64 << 20)
#define OID_BPCHAR     1042u

static bool is_waiting(const struct postgres *model)
{
    return !pg_ok(&model->work) && strcmp(model->work.sqlstate_or_null, PG_WAITS) == 0;
}

/* Send the current error. The request's status is its first error, or the first refusal. */
static void report(struct postgres *model, struct pg_session *session, const char *severity)
{
    struct pg_work *work = &model->work;
    const bool is_refusal = strcmp(work->sqlstate_or_null, PG_NOT_MODELLED) == 0;
    if (is_refusal) {
        work->message =
            scratch_join(&work->scratch, BYTES_LITERAL("sinkproof does not model "), work->message);
    }
    if (model->first_sqlstate_or_null == NULL || is_refusal) {
        model->first_sqlstate_or_null = work->sqlstate_or_null;
        model->first_error.size = 0;
        pg_buffer_append(model, &model->first_error, work->message);
    }
    pg_write_error(model, &session->output, severity);
}

void pg_end_session(struct postgres *model,
                    struct pg_session *session,
                    const char *sqlstate,
                    const char *message_or_null)
{
    if (session->is_over) {
        return;
    }
    CLAUSE_APPLIES("PG-02");
    model->work.sqlstate_or_null = NULL;
    pg_fail(&model->work, sqlstate, "%s", message_or_null == NULL ? "" : message_or_null);
    if (message_or_null != NULL) {
        report(model, session, "FATAL");
    }
    pg_end_wait(model, session);
    pg_rollback(model, session);
    session->is_over = true;
}

static void send_ready(struct postgres *model, struct pg_session *session)
{
    const struct pg_transaction *transaction = session->transaction_or_null;
    if (transaction == NULL) {
        pg_forget_all(model, &session->portals);
    }
    pg_write(model,
             &session->output,
             'Z',
             bytes_of_text(transaction == NULL      ? "I"
                           : transaction->is_failed ? "E"
                                                    : "T"));
}

static void commit_implicit(struct postgres *model, struct pg_session *session)
{
    if (pg_ok(&model->work) && session->transaction_or_null != NULL &&
        !session->transaction_or_null->is_block) {
        pg_commit(model, session);
    }
}

static struct pg_statement
statement_of(struct postgres *model, struct pg_session *session, struct bytes text)
{
    return (struct pg_statement){
        .model = model, .work = &model->work, .session = session, .text = text};
}

/* A statement that has waited gives up what it had done, and starts again. */
static void execute(struct pg_statement *statement)
{
    static const char *const interruptions[][2] = {
        [PG_INTERRUPT_DEADLOCK] = {"40P01", "deadlock detected"},
        [PG_INTERRUPT_LOCK_TIMEOUT] = {"55P03", "canceling statement due to lock timeout"},
        [PG_INTERRUPT_STATEMENT_TIMEOUT] = {"57014",
                                            "canceling statement due to statement timeout"},
        [PG_INTERRUPT_CANCEL] = {"57014", "canceling statement due to user request"},
    };
    struct postgres *model = statement->model;
    struct pg_wait *wait = &statement->session->wait;
    struct pg_transaction *transaction = pg_begin(model, statement->session);
    const bool had_released = model->has_released;
    if (wait->number != 0) {
        pg_undo(model, transaction, wait->mark);
    }
    if (wait->interrupt != PG_INTERRUPT_NONE) {
        pg_fail(&model->work,
                interruptions[wait->interrupt][0],
                "%s",
                interruptions[wait->interrupt][1]);
    }
    wait->mark = transaction->changes;
    statement->executes = true;
    pg_run(statement);
    if (is_waiting(model)) {
        model->has_released =
            had_released; /* or two waiting sessions would wake each other forever */
        pg_start_wait(model, statement->session);
    } else {
        pg_end_wait(model, statement->session);
    }
}

static void start_copy(const struct pg_statement *statement, bool is_simple)
{
    pg_buffer_append(statement->model, &statement->session->copy_statement, statement->text);
    statement->session->copy_is_simple = is_simple;
    pg_write_copy_in(statement);
}

/* --- simple queries ---------------------------------------------------------------------------- */

static void take_query(struct postgres *model, struct pg_session *session, struct bytes body)
{
    struct byte_reader reader;
    byte_reader_init(&reader, body);
    const struct bytes text = postgres_read_string(&reader);
    pg_read_end(&model->work, &reader);
    pg_forget(model, &session->statements, tree_find(&session->statements, BYTES_LITERAL("")));
    struct bytes rest = text;
    (void)scan_bytes(&rest, session->query_taken);
    struct pg_tokens tokens = pg_tokens_of(rest);
    while (pg_ok(&model->work)) {
        struct pg_statement statement =
            statement_of(model, session, pg_tokens_take_statement(&tokens));
        const bool is_last = tokens.kind == PG_TOKEN_END;
        execute(&statement);
        if (statement.copy_column_count > 0 && is_last) {
            start_copy(&statement, true);
            return;
        }
        if (statement.copy_column_count > 0) {
            pg_fail(&model->work, PG_NOT_MODELLED, "a statement after COPY in the same query");
        }
        if (pg_ok(&model->work) && statement.outputs.count > 0) {
            pg_write_columns(&statement, (struct bytes){0});
            pg_write_rows(&statement, (struct bytes){0}, &session->output);
        }
        if (is_last) {
            commit_implicit(model, session);
        }
        if (!pg_ok(&model->work)) {
            return;
        }
        if (statement.tag.size == 0) {
            pg_write(model, &session->output, 'I', statement.tag);
        } else {
            pg_write_text(model, &session->output, 'C', statement.tag);
        }
        if (is_last) {
            return;
        }
        session->query_taken = (size_t)(tokens.current.data - text.data);
    }
}

/* --- extended queries -------------------------------------------------------------------------- */

static struct pg_named *
find(struct pg_work *work, const struct tree *names, struct bytes name, bool is_portal)
{
    struct pg_named *named = tree_find(names, name);
    if (named == NULL) {
        pg_fail(work,
                is_portal ? "34000" : "26000",
                "%s \"%.*s\" does not exist",
                is_portal ? "portal" : "prepared statement",
                FORMAT_BYTES(name));
    }
    return pg_ok(work) ? named : NULL;
}

/* Only the unnamed one may be replaced. */
static struct pg_named *
define(struct postgres *model, struct tree *names, struct bytes name, const char *sqlstate)
{
    if (name.size > 0 && tree_find(names, name) != NULL) {
        pg_fail(&model->work, sqlstate, "\"%.*s\" already exists", FORMAT_BYTES(name));
    }
    if (!pg_ok(&model->work)) {
        return NULL;
    }
    pg_forget(model, names, tree_find(names, name));
    struct pg_named *named = arena_take_recycled(model->work.scratch.arena, sizeof(*named));
    *named = (struct pg_named){0};
    pg_buffer_append(model, &named->name, name);
    named->node.key = pg_buffer_bytes(&named->name);
    tree_insert(names, &named->node);
    return named;
}

static enum pg_type type_of_oid(struct pg_work *work, uint32_t oid)
{
    for (uint32_t type = 0; type < PG_TYPE_COUNT; type++) {
        if (pg_types[type].oid == oid) {
            return (enum pg_type)type;
        }
    }
    if (oid != 0 && oid != OID_BPCHAR) {
        pg_fail(work, PG_NOT_MODELLED, "parameters of the type with OID %u", (unsigned)oid);
    }
    return oid == 0 ? PG_UNKNOWN : PG_TEXT;
}

static uint32_t highest_parameter(struct bytes text)
{
    int64_t highest = 0;
    for (struct pg_tokens tokens = pg_tokens_of(text); tokens.kind != PG_TOKEN_END;
         (void)pg_tokens_take(&tokens)) {
        struct bytes digits = tokens.current;
        int64_t number = 0;
        if (scan_text(&digits, "$") && scan_number(&digits, 5, &number) && number > highest &&
            number <= PG_PARAMETERS_MAX) {
            highest = number;
        }
    }
    return (uint32_t)highest;
}

/* The statement of a Parse message, with the types of its parameters and results. */
static struct pg_statement
describe(struct postgres *model, struct pg_session *session, struct bytes parse)
{
    struct pg_work *work = &model->work;
    const struct pg_parse_message message = pg_read_parse(work, parse);
    struct pg_tokens tokens = pg_tokens_of(message.text);
    struct pg_statement statement = statement_of(model, session, pg_tokens_take_statement(&tokens));
    if (tokens.kind != PG_TOKEN_END) {
        pg_fail(work, "42601", "cannot insert multiple commands into a prepared statement");
    }
    const uint32_t declared = narrow_u32(message.oids.size / 4);
    const uint32_t highest = highest_parameter(statement.text);
    statement.parameter_count = declared > highest ? declared : highest;
    statement.parameter_types =
        scratch_take(&work->scratch, statement.parameter_count * sizeof(enum pg_type));
    for (size_t i = 0; i < declared; i++) {
        statement.parameter_types[i] = type_of_oid(work, bytes_u32_be(message.oids.data + 4 * i));
    }
    pg_run(&statement);
    for (uint32_t i = 0; i < statement.parameter_count; i++) {
        if (statement.parameter_types[i] == PG_UNKNOWN) {
            pg_fail(
                work, "42P18", "could not determine data type of parameter $%u", (unsigned)i + 1);
        }
    }
    return statement;
}

/* A statement that is ready to run with the values of a Bind message. */
static struct pg_statement bind(struct postgres *model,
                                struct pg_session *session,
                                struct bytes parse,
                                const struct pg_bind_message *message)
{
    struct pg_work *work = &model->work;
    const struct pg_statement described = describe(model, session, parse);
    if (message->count != described.parameter_count) {
        pg_fail(work,
                "08P01",
                "bind message supplies %u parameters, but prepared statement requires %u",
                (unsigned)message->count,
                (unsigned)described.parameter_count);
    }
    for (uint32_t i = 0; i < message->count && pg_ok(work); i++) {
        struct pg_value *value = &message->values[i];
        const struct pg_declared declared = {.type = described.parameter_types[i]};
        if (value->is_set) {
            *value = pg_is_binary(message->formats, i)
                         ? pg_from_binary(work, declared.type, value->text)
                         : pg_input(work, declared, value->text);
        }
    }
    struct pg_statement statement = statement_of(model, session, described.text);
    statement.parameter_types = described.parameter_types;
    statement.parameter_count = described.parameter_count;
    statement.parameters = message->values;
    return statement;
}

static void take_parse(struct postgres *model, struct pg_session *session, struct bytes body)
{
    (void)describe(model, session, body);
    struct pg_named *named =
        define(model, &session->statements, pg_read_parse(&model->work, body).name, "42P05");
    if (named != NULL) {
        pg_buffer_append(model, &named->parse, body);
        pg_write(model, &session->output, '1', (struct bytes){0});
    }
}

static void take_bind(struct postgres *model, struct pg_session *session, struct bytes body)
{
    const struct pg_bind_message message = pg_read_bind(&model->work, body);
    const struct pg_named *named =
        find(&model->work, &session->statements, message.statement, false);
    if (named == NULL) {
        return;
    }
    (void)bind(model, session, pg_buffer_bytes(&named->parse), &message);
    struct pg_named *portal = define(model, &session->portals, message.portal, "42P03");
    if (portal != NULL) {
        pg_buffer_append(model, &portal->parse, pg_buffer_bytes(&named->parse));
        pg_buffer_append(model, &portal->bind, body);
        pg_write(model, &session->output, '2', (struct bytes){0});
    }
}

static void take_describe_or_close(struct postgres *model,
                                   struct pg_session *session,
                                   struct bytes body,
                                   bool closes)
{
    struct byte_reader reader;
    byte_reader_init(&reader, body);
    const uint8_t kind = byte_reader_u8(&reader);
    const struct bytes name = postgres_read_string(&reader);
    reader.failed |= kind != 'S' && kind != 'P';
    pg_read_end(&model->work, &reader);
    struct tree *names = kind == 'P' ? &session->portals : &session->statements;
    if (closes && pg_ok(&model->work)) {
        pg_forget(model, names, tree_find(names, name));
        pg_write(model, &session->output, '3', (struct bytes){0});
        return;
    }
    const struct pg_named *named = find(&model->work, names, name, kind == 'P');
    if (named == NULL) {
        return;
    }
    const struct pg_statement statement = describe(model, session, pg_buffer_bytes(&named->parse));
    if (pg_ok(&model->work) && kind == 'P') {
        pg_write_columns(&statement,
                         pg_read_bind(&model->work, pg_buffer_bytes(&named->bind)).result_formats);
    } else if (pg_ok(&model->work)) {
        pg_write_parameter_types(&statement);
        pg_write_columns(&statement, (struct bytes){0});
    }
}

/* False if it has no result to send. */
static bool run_portal(struct postgres *model, struct pg_session *session, struct pg_named *portal)
{
    const struct pg_bind_message message =
        pg_read_bind(&model->work, pg_buffer_bytes(&portal->bind));
    struct pg_statement statement = bind(model, session, pg_buffer_bytes(&portal->parse), &message);
    execute(&statement);
    if (!pg_ok(&model->work)) {
        return false;
    }
    if (statement.copy_column_count > 0) {
        start_copy(&statement, false);
    } else if (statement.tag.size == 0) {
        pg_write(model, &session->output, 'I', statement.tag);
    } else {
        pg_write_rows(&statement, message.result_formats, &portal->rows);
        pg_buffer_append(model, &portal->tag, statement.tag);
    }
    return pg_ok(&model->work) && portal->tag.size > 0;
}

static void take_execute(struct postgres *model, struct pg_session *session, struct bytes body)
{
    struct byte_reader reader;
    byte_reader_init(&reader, body);
    const struct bytes name = postgres_read_string(&reader);
    const uint32_t limit = byte_reader_u32_be(&reader);
    pg_read_end(&model->work, &reader);
    struct pg_named *portal = find(&model->work, &session->portals, name, true);
    if (portal == NULL || (portal->tag.size == 0 && !run_portal(model, session, portal))) {
        return;
    }
    for (uint32_t count = 0; portal->rows_sent < portal->rows.size; count++) {
        if (limit > 0 && count == limit) {
            pg_write(model, &session->output, 's', (struct bytes){0});
            return;
        }
        const uint8_t *row = portal->rows.data + portal->rows_sent;
        const size_t size = 1 + (size_t)bytes_u32_be(row + 1);
        pg_buffer_append(model, &session->output, (struct bytes){row, size});
        portal->rows_sent += size;
    }
    pg_write_text(model, &session->output, 'C', pg_buffer_bytes(&portal->tag));
}

/* --- the session ------------------------------------------------------------------------------- */

static void
take_copy(struct postgres *model, struct pg_session *session, struct postgres_message message)
{
    if (message.kind == 'd' && session->copy_data.size + message.body.size > COPY_BYTES_MAX) {
        pg_fail(&model->work, PG_NOT_MODELLED, "a COPY of more than %zu MiB", COPY_BYTES_MAX >> 20);
    } else if (message.kind == 'd') {
        pg_buffer_append(model, &session->copy_data, message.body);
    } else if (message.kind == 'c') {
        const struct bytes data = pg_buffer_bytes(&session->copy_data);
        struct pg_statement statement =
            statement_of(model, session, pg_buffer_bytes(&session->copy_statement));
        statement.copy_data_or_null = &data;
        execute(&statement);
        if (session->copy_is_simple) {
            commit_implicit(model, session);
        }
        if (pg_ok(&model->work)) {
            pg_write_text(model, &session->output, 'C', statement.tag);
        }
    } else if (message.kind != 'H' && message.kind != 'S') {
        pg_fail(&model->work, message.kind == 'f' ? "57014" : "08P01", "COPY from stdin failed");
    }
    if (!is_waiting(model) && (message.kind == 'c' || !pg_ok(&model->work))) {
        pg_buffer_release(model, &session->copy_statement);
        pg_buffer_release(model, &session->copy_data);
    }
}

static void cancel(struct postgres *model, uint32_t process_id)
{
    for (struct list_link *link = list_first(&model->waiting); link != NULL;
         link = list_next(&model->waiting, link)) {
        struct pg_session *session = LIST_ITEM(link, struct pg_session, wait.link);
        if (session->process_id == process_id) {
            session->wait.interrupt = PG_INTERRUPT_CANCEL;
            model->has_released = true;
        }
    }
}

/* As "-c name=value ...". */
static void take_options(struct pg_work *work, struct pg_settings *settings, struct bytes options)
{
    for (struct bytes word = bytes_next_word(&options); word.size > 0;
         word = bytes_next_word(&options)) {
        if (!scan_text(&word, "-c")) {
            (void)scan_text(&word, "--");
        }
        const uint8_t *sign = word.size == 0 ? NULL : memchr(word.data, '=', word.size);
        const struct bytes name =
            scan_bytes(&word, sign == NULL ? word.size : (size_t)(sign - word.data));
        (void)scan_text(&word, "=");
        if (name.size > 0) {
            pg_set(work, settings, name, word);
        }
    }
}

/* Any user may connect, and every name leads to the one database. pgjdbc sends the JVM's time zone,
 * and then an offset with each value, so the session can stay in UTC. */
static void take_startup(struct postgres *model, struct pg_session *session, struct bytes body)
{
    struct pg_work *work = &model->work;
    struct byte_reader reader;
    byte_reader_init(&reader, body);
    const uint32_t code = byte_reader_u32_be(&reader);
    if (code == POSTGRES_CANCEL_CODE) {
        cancel(model, byte_reader_u32_be(&reader));
        pg_end_session(model, session, "08006", NULL);
        return;
    }
    if (pg_meets_failure(model, session, AT_LOGIN)) {
        return;
    }
    if (code != POSTGRES_VERSION_3) {
        pg_fail(work, PG_NOT_MODELLED, "a protocol other than version 3.0");
    }
    for (struct bytes name = postgres_read_string(&reader); name.size > 0;
         name = postgres_read_string(&reader)) {
        const struct bytes value =
            pg_input(work, (struct pg_declared){.type = PG_TEXT}, postgres_read_string(&reader))
                .text;
        if (pg_is_among(name, "user|database")) {
            *(pg_is_among(name, "user") ? &session->user : &session->database) =
                scratch_keep(&work->scratch, value);
        } else if (pg_is_among(name, "options")) {
            take_options(work, &session->settings, value);
        } else if (!pg_is_among(name, "timezone")) {
            pg_set(work, &session->settings, name, value);
        }
    }
    pg_read_end(work, &reader);
    if (model->schema_error.size > 0) {
        pg_fail(work, PG_NOT_MODELLED, "this schema: %.*s", FORMAT_BYTES(model->schema_error));
    }
    session->database = session->database.size > 0 ? session->database : session->user;
    if (pg_ok(work)) {
        session->is_started = true;
        pg_write_greeting(model, session);
    } else {
        report(model, session, "FATAL");
        session->is_over = true;
    }
}

static void
dispatch(struct postgres *model, struct pg_session *session, struct postgres_message message)
{
    switch (message.kind) {
    case 'Q':
        take_query(model, session, message.body);
        break;
    case 'P':
        take_parse(model, session, message.body);
        break;
    case 'B':
        take_bind(model, session, message.body);
        break;
    case 'D':
    case 'C':
        take_describe_or_close(model, session, message.body, message.kind == 'C');
        break;
    case 'E':
        take_execute(model, session, message.body);
        break;
    case 'S':
        session->skips_to_sync = false;
        commit_implicit(model, session);
        break;
    case 'H':
    case 'd': /* of a COPY that has failed */
    case 'c':
    case 'f':
        break;
    default:
        pg_end_session(model, session, "08P01", "invalid frontend message type");
    }
}

/* False if the message must be taken again. */
static bool
take_message(struct postgres *model, struct pg_session *session, struct postgres_message message)
{
    const bool is_copying = session->copy_statement.size > 0;
    const bool ends_cycle =
        is_copying ? session->copy_is_simple
                   : !session->is_started || message.kind == 'Q' || message.kind == 'S';
    if (!session->is_started) {
        take_startup(model, session, message.body);
    } else if (message.kind == 'X') {
        pg_end_session(model, session, "08006", NULL);
    } else if (is_copying) {
        take_copy(model, session, message);
    } else if (session->skips_to_sync && message.kind != 'S') {
        CLAUSE_APPLIES("PG-11");
        return true;
    } else {
        dispatch(model, session, message);
    }
    if (is_waiting(model) || session->is_over) {
        return session->is_over;
    }
    if (!pg_ok(&model->work)) {
        report(model, session, "ERROR");
        pg_abort(model, session);
        session->skips_to_sync = !ends_cycle;
    }
    if (ends_cycle && session->copy_statement.size == 0) {
        send_ready(model, session);
    }
    session->query_taken = 0;
    return true;
}

static struct bytes string_at(struct bytes body, uint32_t index)
{
    struct byte_reader reader;
    byte_reader_init(&reader, body);
    const struct bytes first = postgres_read_string(&reader);
    return index == 0 ? first : postgres_read_string(&reader);
}

enum sql_call
pg_call_of(const struct pg_session *session, struct bytes messages, struct bytes *statement_or_null)
{
    enum sql_call result = SQL_SESSION;
    struct bytes parse = {0};
    for (struct postgres_message message;
         postgres_take_message(&messages, false, &message) == ERR_OK;) {
        struct bytes text = message.kind == 'Q' ? string_at(message.body, 0) : BYTES_LITERAL("");
        parse = message.kind == 'P' ? message.body : parse;
        if (message.kind == 'B') {
            const struct bytes name = string_at(message.body, 1);
            const struct pg_named *named = tree_find(&session->statements, name);
            const bool is_new =
                named == NULL || (parse.size > 0 && bytes_equal(name, string_at(parse, 0)));
            text = string_at(is_new ? parse : pg_buffer_bytes(&named->parse), 1);
        }
        const enum sql_call call = sql_call_of(text, NULL);
        if (call > result && statement_or_null != NULL) {
            *statement_or_null = text;
        }
        result = call > result ? call : result;
    }
    return result;
}

void pg_pump(struct postgres *model, struct pg_session *session)
{
    bool goes_on = true;
    while (goes_on && !session->is_over && session->input_taken < session->input.size) {
        struct bytes rest = pg_buffer_bytes(&session->input);
        (void)scan_bytes(&rest, session->input_taken);
        struct postgres_message message;
        if (postgres_take_message(&rest, !session->is_started, &message) != ERR_OK) {
            pg_end_session(model, session, "08P01", "invalid message length");
        } else if (take_message(model, session, message)) {
            session->input_taken = session->input.size - rest.size;
        } else {
            goes_on = false;
        }
        scratch_reset(&model->work.scratch);
        model->work.sqlstate_or_null = NULL;
    }
    if (goes_on) {
        pg_buffer_release(model, &session->input);
        session->input_taken = 0;
    }
}
