/* The model of a database with prepared transactions (database_clauses.def).
 *
 * Guarantees: atomic commit, unique keys, row locks, and prepared branches that outlive their
 * session. Faults: the database may end a session (XA-05); by option, a prepared branch is resolved
 * from outside (XA-04) or lost with its session; and those of any call (XA-07). Not modelled:
 * schemas, deletes, mixed heuristic outcomes, XA_RDONLY, and waiting for a lock: a conflict fails at
 * once, as with a short lock timeout.
 *
 *   state     | Upsert           | Prepare     | Commit                 | Rollback | Forget
 *   active    | active or failed | prepared    | one-phase: gone        | gone     | NOT_FOUND
 *   failed    | ABORTED          | OK, gone    | one-phase: OK, gone    | gone     | NOT_FOUND
 *   prepared  | NOT_FOUND        | NOT_FOUND   | two-phase: gone        | gone     | NOT_FOUND
 *   heuristic | NOT_FOUND        | NOT_FOUND   | XA_HEUR*               | XA_HEUR* | gone
 *
 * A session is one attempt of the job. A row is WORLD_CREATED or WORLD_REPLACED in "TABLE/KEY" when
 * it is committed, and WORLD_OVERWRITTEN follows if it had another value. */
#include "sinks/port/database.h"

#include "models/clause_probe.h"
#include "models/other_job.h"
#include "models/two_phase/target.h"
#include "sinks/base/digest.h"
#include "sinks/base/list.h"

enum database_mark {
    MARK_DATABASE_BEFORE = MARK_FIRST(DATABASE) - 1,
#define MARK(id, name, sentence) MARK_##id,
#include "models/two_phase/database_marks.def"
#undef MARK
};

/* The constants of the sites and of their outcomes, then the tables. The order matters. */
/* clang-format off */
enum {
#include "models/as_site_constants.def"
#include "models/two_phase/database_sites.def"
};
#include "models/as_outcome_constants.def"
#include "models/two_phase/database_sites.def"
#include "models/as_outcomes.def"
#include "models/two_phase/database_sites.def"
#include "models/as_fates.def"
#include "models/two_phase/database_sites.def"
static const struct choice_site sites[] = {
#include "models/as_sites.def"
#include "models/two_phase/database_sites.def"
#include "models/as_end.def"
};
/* clang-format on */

enum option {
    OPTION_PREPARED,
    OPTION_UNIQUE_KEY,
    OPTION_OTHER_JOB
};

/* What may happen to a prepared branch. */
enum prepared {
    PREPARED_DURABLE = 0,
    PREPARED_LOST_ON_DISCONNECT,
    PREPARED_MANUAL_ROLLBACK,
    PREPARED_HEURISTIC_ROLLBACK,
    PREPARED_HEURISTIC_COMMIT,
};

struct branch {
    struct list_link link; /* in database.in_doubt while prepared or heuristic */
    enum {
        BRANCH_GONE = 0,
        BRANCH_ACTIVE,
        BRANCH_FAILED,
        BRANCH_PREPARED,
        BRANCH_HEURISTIC
    } state;
    uint32_t resource;
    uint16_t session;
    struct row *first; /* the rows that it has written and locked, in order */
    struct row *last;
};

struct row {
    struct row *next;
    struct branch *locked_by;
    uint32_t resource;
    uint32_t versions; /* committed so far */
    bool is_output;
    struct model_content pending;
    struct model_content committed;
};

/* What a resource number names. */
struct named {
    struct branch *branch;
    struct row *row;
};

struct database {
    struct target target;
    struct arena_array names; /* by resource */
    struct list in_doubt;
    bool has_begun;  /* a branch */
    uint16_t reason; /* of the response */
    union {
        struct database_recover_response recover;
        struct database_select_response select;
    } response;
};

static enum prepared prepared_of(const struct database *database)
{
    return (enum prepared)database->target.env.options[OPTION_PREPARED].number;
}

static struct named *named_at(struct database *database, uint32_t resource)
{
    return arena_array_at(
        &database->names, database->target.env.world->arena, resource, sizeof(struct named));
}

/* --- rows ------------------------------------------------------------------------------------- */

static void publish(struct database *database, struct row *row)
{
    row->versions++;
    const struct model_effect effect = {
        .kind = row->versions == 1 ? WORLD_CREATED : WORLD_REPLACED,
        .resource = row->resource,
        .generation = row->versions,
        .content = row->pending,
        .request_or_null = database->target.request_or_null,
    };
    if (row->is_output) {
        SOMETIMES(database->target.env.world, DATABASE_OVERWRITTEN, row->versions > 1);
        model_note(&database->target.env, &effect);
    }
    if (row->is_output && row->versions > 1 && row->committed.digest != row->pending.digest) {
        struct model_effect destroyed = effect;
        destroyed.kind = WORLD_OVERWRITTEN;
        destroyed.content = row->committed;
        model_note(&database->target.env, &destroyed);
    }
    row->committed = row->pending;
}

/* Commit or roll back a branch, and release its locks. */
static void
finish(struct database *database, struct branch *branch, bool commit, enum target_cause cause)
{
    if (branch->state == BRANCH_PREPARED) {
        list_remove(&database->in_doubt, &branch->link);
        target_note(&database->target, WORLD_REMOVED, branch->resource, cause);
    }
    for (struct row *row = branch->first; row != NULL; row = row->next) {
        row->locked_by = NULL;
        if (commit) {
            publish(database, row);
        }
    }
    branch->first = NULL;
    branch->state = BRANCH_GONE;
}

/* XA-05. The model learns of a disconnect when a later attempt touches the branch. */
static void notice_disconnect(struct database *database, struct branch *branch)
{
    const bool survives =
        branch->state >= BRANCH_PREPARED && prepared_of(database) != PREPARED_LOST_ON_DISCONNECT;
    if (!survives && branch->session < database->target.request_or_null->attempt) {
        CLAUSE_APPLIES(branch->state == BRANCH_GONE ? "" : "XA-05");
        finish(database, branch, false, TARGET_DISCONNECTED);
    }
}

/* XA-06, XA-08, XA-09. False if another branch holds the row's lock. */
static bool write_row(struct database *database,
                      struct branch *branch,
                      struct bytes table,
                      const struct database_row *values)
{
    const bool is_output = !bytes_equal(table, BYTES_LITERAL(DATABASE_MARKER_TABLE));
    const bool is_unique =
        values->key.size > 0 &&
        (!is_output || database->target.env.options[OPTION_UNIQUE_KEY].number != 0);
    const uint32_t resource = target_child(&database->target, table, values->key);
    struct named *named = named_at(database, resource);
    CLAUSE_APPLIES(named->row == NULL || values->key.size == 0 ? ""
                   : is_unique                                 ? "XA-08"
                                                               : "XA-09");
    if (named->row == NULL || !is_unique) {
        named->row = target_take(&database->target, sizeof(*named->row));
        *named->row = (struct row){.resource = resource, .is_output = is_output};
    }
    struct row *row = named->row;
    if (row->locked_by != NULL) {
        notice_disconnect(database, row->locked_by);
    }
    if (row->locked_by == NULL) {
        row->locked_by = branch;
        row->next = NULL;
        *(branch->first == NULL ? &branch->first : &branch->last->next) = row;
        branch->last = row;
    }
    if (row->locked_by != branch) {
        CLAUSE_APPLIES("XA-06");
        return false;
    }
    row->pending = model_content_of(&database->target.env, values->value);
    if (values->processed_at != 0) {
        row->pending.digest = digest_fold(row->pending.digest, values->processed_at);
    }
    return true;
}

/* --- calls ------------------------------------------------------------------------------------ */

static struct branch *branch_named(struct database *database, struct bytes xid)
{
    const uint32_t resource = world_resource(database->target.env.world, xid);
    struct named *named = named_at(database, resource);
    if (named->branch == NULL) {
        named->branch = target_take(&database->target, sizeof(*named->branch));
        named->branch->resource = resource;
    }
    notice_disconnect(database, named->branch);
    return named->branch;
}

/* Whether a statement can run in the branch's session. */
static enum port_code enter_session(struct database *database, struct branch *branch)
{
    if (branch->state != BRANCH_ACTIVE) {
        return branch->state == BRANCH_FAILED ? PORT_ABORTED : PORT_NOT_FOUND;
    }
    if (target_pick(&database->target, &sites[SITE_SESSION], CHOICE_ALL) == SESSION_ENDED) {
        finish(database, branch, false, TARGET_DISCONNECTED);
        return PORT_NOT_FOUND;
    }
    return PORT_OK;
}

/* The same for the statement that ends the session's transaction, even a failed one. PostgreSQL
 * rolls that back and reports no error (XA-10). */
static enum port_code leave_session(struct database *database, struct branch *branch)
{
    const enum port_code code = enter_session(database, branch);
    if (code == PORT_ABORTED) {
        CLAUSE_APPLIES("XA-10");
        branch->state = BRANCH_GONE;
        return PORT_OK;
    }
    return code;
}

static void add_other_job(struct database *database, struct bytes xid)
{
    const struct model_env *env = &database->target.env;
    for (uint32_t i = 0; env->options[OPTION_OTHER_JOB].number != 0 && i < OTHER_JOB_NAME_COUNT;
         i++) {
        const uint32_t resource = other_job_resource(env, xid, i);
        struct branch *branch = target_take(&database->target, sizeof(*branch));
        *branch =
            (struct branch){.state = BRANCH_PREPARED, .resource = resource, .session = UINT16_MAX};
        named_at(database, resource)->branch = branch;
        list_push_back(&database->in_doubt, &branch->link);
    }
}

static enum port_code begin(struct database *database, const void *payload)
{
    const struct database_xid_request *request = payload;
    if (request->xid.size == 0) {
        return PORT_INVALID_ARGUMENT;
    }
    struct branch *branch = branch_named(database, request->xid);
    if (branch->state != BRANCH_GONE) {
        return PORT_ALREADY_EXISTS;
    }
    if (!database->has_begun) {
        database->has_begun = true;
        add_other_job(database, request->xid);
    }
    branch->state = BRANCH_ACTIVE;
    branch->session = database->target.request_or_null->attempt;
    return PORT_OK;
}

static enum port_code upsert(struct database *database, const void *payload)
{
    const struct database_upsert_request *request = payload;
    const bool autocommit = request->xid.size == 0;
    struct branch implicit = {.state = BRANCH_ACTIVE,
                              .session = database->target.request_or_null->attempt};
    struct branch *branch = autocommit ? &implicit : branch_named(database, request->xid);
    enum port_code code = autocommit ? PORT_OK : enter_session(database, branch);
    for (uint32_t i = 0; code == PORT_OK && i < request->rows.count; i++) {
        if (!write_row(database, branch, request->table, request->rows.items[i])) {
            finish(database, branch, false, TARGET_ABORTED);
            branch->state = BRANCH_FAILED;
            code = PORT_ABORTED;
        }
    }
    if (autocommit) {
        finish(database, branch, true, TARGET_COMMITTED);
    }
    return code;
}

/* XA-02. */
static enum port_code prepare(struct database *database, const void *payload)
{
    const struct database_xid_request *request = payload;
    struct branch *branch = branch_named(database, request->xid);
    const enum port_code code = leave_session(database, branch);
    if (code == PORT_OK && branch->state == BRANCH_ACTIVE) {
        branch->state = BRANCH_PREPARED;
        list_push_back(&database->in_doubt, &branch->link);
        target_note(&database->target, WORLD_CREATED, branch->resource, TARGET_CAUSE_NONE);
    }
    return code;
}

/* XA-04. PostgreSQL keeps no trace of a manual ROLLBACK PREPARED. */
static void risk_intervention(struct database *database, struct branch *branch)
{
    const enum prepared prepared = prepared_of(database);
    if (branch->state != BRANCH_PREPARED || prepared < PREPARED_MANUAL_ROLLBACK ||
        target_pick(&database->target, &sites[SITE_HEURISTIC], CHOICE_ALL) == HEURISTIC_NOT) {
        return;
    }
    finish(database, branch, prepared == PREPARED_HEURISTIC_COMMIT, TARGET_HEURISTIC);
    if (prepared != PREPARED_MANUAL_ROLLBACK) {
        branch->state = BRANCH_HEURISTIC;
        list_push_back(&database->in_doubt, &branch->link);
    }
}

static enum port_code report_heuristic(struct database *database)
{
    database->reason = prepared_of(database) == PREPARED_HEURISTIC_COMMIT ? DATABASE_XA_HEURCOM
                                                                          : DATABASE_XA_HEURRB;
    return PORT_FAILED_PRECONDITION;
}

/* XA-01, XA-03. */
static enum port_code commit(struct database *database, const void *payload)
{
    const struct database_commit_request *request = payload;
    struct branch *branch = branch_named(database, request->xid);
    risk_intervention(database, branch);
    if (branch->state == BRANCH_HEURISTIC) {
        return report_heuristic(database);
    }
    enum port_code code = branch->state == BRANCH_PREPARED ? PORT_OK : PORT_NOT_FOUND;
    if (request->one_phase) {
        code = leave_session(database, branch);
    }
    SOMETIMES(database->target.env.world, DATABASE_UNKNOWN_COMMIT, code == PORT_NOT_FOUND);
    CLAUSE_APPLIES(code == PORT_OK ? "XA-01" : "XA-03");
    if (code == PORT_OK) {
        finish(database, branch, true, TARGET_COMMITTED);
    }
    return code;
}

static enum port_code rollback(struct database *database, const void *payload)
{
    const struct database_xid_request *request = payload;
    struct branch *branch = branch_named(database, request->xid);
    if (branch->state == BRANCH_HEURISTIC) {
        return report_heuristic(database);
    }
    if (branch->state == BRANCH_GONE) {
        return PORT_NOT_FOUND;
    }
    SOMETIMES(database->target.env.world, DATABASE_ROLLED_BACK, branch->state == BRANCH_PREPARED);
    finish(database, branch, false, TARGET_ABORTED);
    return PORT_OK;
}

static enum port_code forget(struct database *database, const void *payload)
{
    const struct database_xid_request *request = payload;
    struct branch *branch = branch_named(database, request->xid);
    if (branch->state != BRANCH_HEURISTIC) {
        return PORT_NOT_FOUND;
    }
    list_remove(&database->in_doubt, &branch->link);
    branch->state = BRANCH_GONE;
    return PORT_OK;
}

static enum port_code recover(struct database *database, const void *payload)
{
    const struct database_recover_request *request = payload;
    struct target *target = &database->target;
    for (struct list_link *link = list_first(&database->in_doubt); link != NULL;) {
        struct branch *branch = LIST_ITEM(link, struct branch, link);
        link = list_next(&database->in_doubt, link);
        notice_disconnect(database, branch);
        if (branch->state != BRANCH_GONE) {
            CLAUSE_APPLIES("XA-02");
            target_list(target, branch->resource, request->prefix);
        }
    }
    database->response.recover.xids = (struct port_texts){target->names, target->name_count};
    return PORT_OK;
}

static enum port_code select_row(struct database *database, const void *payload)
{
    const struct database_select_request *request = payload;
    const struct row *row =
        named_at(database, target_child(&database->target, request->table, request->key))->row;
    database->response.select.found = request->key.size > 0 && row != NULL && row->versions > 0;
    return PORT_OK;
}

/* --- the model -------------------------------------------------------------------------------- */

static void model_init(void *state, const struct model_env *env)
{
    struct database *database = state;
    database->target.env = *env;
    list_init(&database->in_doubt);
}

static void
model_handle(void *state, const struct model_request *request, struct model_replies *replies)
{
    /* In the order of the method ids. */
    static enum port_code (*const handlers[])(struct database *, const void *) = {
        begin, upsert, prepare, commit, rollback, forget, recover, select_row};
    struct database *database = state;
    target_enter(&database->target, request);
    database->reason = DATABASE_NONE;
    const enum port_code code = handlers[request->method->id - 1](database, request->payload);
    if (database->reason == DATABASE_NONE) {
        target_reply(&database->target, replies, code, &database->response);
    } else {
        target_fail(replies, code, database->reason, database_error_name(database->reason));
    }
}

static uint64_t model_identity(const struct port_method *method, const void *payload)
{
    const struct database_commit_request *request = payload;
    return method == &database_commit_method ? digest_bytes(request->xid) : 0;
}

static const char *const prepared_names[] = {"durable",
                                             "lost_on_disconnect",
                                             "manual_rollback",
                                             "heuristic_rollback",
                                             "heuristic_commit",
                                             NULL};

static const struct sink_option options[] = {
    [OPTION_PREPARED] = {.key = "prepared",
                         .type = SINK_OPTION_ENUM,
                         .max = PREPARED_HEURISTIC_COMMIT,
                         .names = prepared_names,
                         .sentence = "What may happen to a prepared branch before its commit."},
    [OPTION_UNIQUE_KEY] =
        {.key = "unique_key",
         .type = SINK_OPTION_BOOL,
         .fallback = 1,
         .max = 1,
         .sentence = "Whether output tables have a unique key; otherwise Upsert is an INSERT."},
    [OPTION_OTHER_JOB] = OTHER_JOB_OPTION,
};

static const char *const readers[] = {"read_committed", NULL};

static const struct fate_menu fates[] = {
    {&database_begin_method, &sites[SITE_WRITE], write_fates},
    {&database_upsert_method, &sites[SITE_WRITE], write_fates},
    {&database_prepare_method, &sites[SITE_PREPARE], prepare_fates},
    {&database_commit_method, &sites[SITE_COMMIT], commit_fates},
    {&database_rollback_method, &sites[SITE_ROLLBACK], rollback_fates},
    {&database_forget_method, &sites[SITE_ROLLBACK], rollback_fates},
    {&database_recover_method, &sites[SITE_READ], read_fates},
    {&database_select_method, &sites[SITE_READ], read_fates},
};

static const struct clause clauses[] = {
#include "models/as_rows.def"
#include "models/two_phase/database_clauses.def"
};

static const struct mark marks[] = {
#include "models/two_phase/database_marks.def"
};

const struct model_type database_model = {
    .name = "database",
    .sentence = "a database with upserts, row locks and prepared transactions",
    .service = &database_service,
    .sites = sites,
    .site_count = ARRAY_COUNT(sites),
    .fates = fates,
    .fate_count = ARRAY_COUNT(fates),
    .clauses = clauses,
    .clause_count = ARRAY_COUNT(clauses),
    .marks = marks,
    .mark_count = ARRAY_COUNT(marks),
    .readers = readers,
    .causes = target_causes,
    .state_size = sizeof(struct database),
    .init = model_init,
    .handle = model_handle,
    .identity = model_identity,
    .digest = target_digest,
    .options = options,
    .option_count = ARRAY_COUNT(options),
};
