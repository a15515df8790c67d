/* Transactions, their locks and their time limits.
 *
 * A read-write transaction has a shared lock on each document that it has read, and on all that fits each
 * of its queries. Its writes come with the commit, so a read never waits. Firestore does not say which
 * side of a conflict it delays or fails. Here the older one wins, which rules out deadlocks and
 * starvation: a write aborts the younger holders of locks, and waits for the older ones, but only until
 * their lock deadline. */
#include "models/firestore/state.h"

#include <inttypes.h>

#define LOCK_DEADLINE  SECONDS(20)
#define IDLE_MAX       SECONDS(60)
#define LIFETIME_MAX   SECONDS(270)
#define HISTORY_MICROS (3600 * FS_MICROS_PER_S)

struct fs_query_lock {
    struct bytes parent;
    const struct firestore_structured_query *query;
    struct fs_query_lock *next;
};

void fs_end_transaction(struct firestore *model,
                        struct fs_transaction *transaction,
                        enum fs_transaction_state state)
{
    if (transaction->state == FS_OPEN) {
        transaction->state = state;
        list_remove(&model->open, &transaction->link);
        fs_look_again(model, world_now(model->env.world));
    }
}

bool fs_fail_as(struct firestore *model, enum fs_transaction_state state)
{
    if (state == FS_ABORTED) {
        return FS_FAIL(
            model, PORT_ABORTED, "Too much contention on these documents. Please try again.");
    }
    CLAUSE_APPLIES("FI-16 FI-19");
    /* Node's client reruns the transaction if it finds "transaction has expired". */
    return FS_INVALID(model, "The referenced transaction has expired or is no longer valid.");
}

static void expire(struct firestore *model, struct fs_transaction *transaction)
{
    const nanos now = world_now(model->env.world);
    if (now - transaction->begun > LIFETIME_MAX || now - transaction->last_used > IDLE_MAX) {
        CLAUSE_APPLIES("FI-15");
        fs_end_transaction(model, transaction, FS_CLOSED);
    }
}

struct fs_transaction *fs_use_transaction(struct firestore *model, struct bytes id)
{
    struct fs_transaction *transaction = tree_find(&model->transactions, id);
    if (transaction != NULL) {
        expire(model, transaction);
    }
    if (transaction == NULL || transaction->state != FS_OPEN) {
        (void)fs_fail_as(model, transaction == NULL ? FS_CLOSED : transaction->state);
        return NULL;
    }
    transaction->last_used = world_now(model->env.world);
    return transaction;
}

static bool choose_read_time(struct firestore *model,
                             const struct proto_timestamp *given_or_null,
                             int64_t *time)
{
    const int64_t now = fs_read_time(model);
    CLAUSE_APPLIES("FI-10");
    *time = now;
    if (given_or_null != NULL && !fs_accept_time(model, given_or_null, time)) {
        return false;
    }
    if (*time > now) {
        return FS_INVALID(model, "The requested read_time cannot be in the future.");
    }
    return *time >= now - HISTORY_MICROS ||
           FS_FAIL(model, PORT_FAILED_PRECONDITION, "The requested read_time is too old.");
}

/* One of the two modes is set. */
static struct fs_transaction *begin(struct firestore *model,
                                    const struct firestore_transaction_options *options)
{
    const nanos now = world_now(model->env.world);
    struct fs_transaction made = {.is_read_only = options->read_only != NULL,
                                  .rank = model->rank,
                                  .begun = now,
                                  .last_used = now,
                                  .locked_since = TIME_NEVER};
    if (options->read_only != NULL) {
        if (!choose_read_time(model, options->read_only->read_time, &made.read_time)) {
            return NULL;
        }
    } else {
        struct fs_transaction *retried =
            tree_find(&model->transactions, options->read_write->retry_transaction);
        made.is_optimistic = options->read_write->concurrency_mode == FIRESTORE_OPTIMISTIC;
        if (retried != NULL) {
            CLAUSE_APPLIES("FI-18");
            made.rank = retried->rank;
            fs_end_transaction(model, retried, FS_CLOSED);
        }
    }
    made.node.key = scratch_keep(
        &model->scratch, scratch_format(&model->scratch, "t%" PRIu64, ++model->transaction_count));
    struct fs_transaction *transaction = arena_take(model->env.world->arena, sizeof(made));
    *transaction = made;
    tree_insert(&model->transactions, &transaction->node);
    list_push_back(&model->open, &transaction->link);
    return transaction;
}

static bool has_mode(const struct firestore_transaction_options *options_or_null)
{
    return options_or_null != NULL &&
           (options_or_null->read_only != NULL || options_or_null->read_write != NULL);
}

bool fs_handle_begin_transaction(struct firestore *model, const void *payload)
{
    const struct firestore_begin_transaction_request *request = payload;
    const struct firestore_read_write read_write = {0};
    const struct firestore_transaction_options usual = {.read_write = &read_write};
    if (!fs_read_name(model, request->database, FS_NAME_OF_DATABASE, &(struct fs_name){0})) {
        return false;
    }
    const struct fs_transaction *transaction =
        begin(model, has_mode(request->options) ? request->options : &usual);
    if (transaction != NULL) {
        model->response =
            FS_MAKE(model, struct firestore_begin_transaction_response, transaction->node.key);
    }
    return transaction != NULL;
}

bool fs_handle_rollback(struct firestore *model, const void *payload)
{
    const struct firestore_rollback_request *request = payload;
    struct fs_transaction *transaction = tree_find(&model->transactions, request->transaction);
    if (transaction == NULL) {
        return fs_fail_as(model, FS_CLOSED);
    }
    fs_end_transaction(model, transaction, FS_CLOSED);
    return true;
}

bool fs_begin_read(struct firestore *model, struct fs_selector selector, struct fs_view *view)
{
    const struct firestore_transaction_options usual = {.read_only =
                                                            &(struct firestore_read_only){0}};
    const struct firestore_transaction_options *options = selector.new_transaction_or_null;
    *view = (struct fs_view){0};
    if (options == NULL && selector.transaction.size == 0) {
        return choose_read_time(model, selector.read_time_or_null, &view->time);
    }
    struct fs_transaction *transaction = options == NULL
                                             ? fs_use_transaction(model, selector.transaction)
                                             : begin(model, has_mode(options) ? options : &usual);
    if (transaction == NULL) {
        return false;
    }
    view->new_transaction = options == NULL ? (struct bytes){0} : transaction->node.key;
    view->time = transaction->is_read_only ? transaction->read_time : fs_read_time(model);
    if (!transaction->is_read_only) {
        view->locker_or_null = transaction;
        if (transaction->locked_since == TIME_NEVER) {
            transaction->locked_since = world_now(model->env.world);
        }
    }
    return true;
}

/* --- locks ------------------------------------------------------------------------------------- */

void fs_lock_document(struct firestore *model, const struct fs_view *view, struct bytes name)
{
    struct fs_transaction *transaction = view->locker_or_null;
    if (transaction != NULL && tree_find(&transaction->names, name) == NULL) {
        struct tree_node *node = arena_take_zeroed(model->env.world->arena, sizeof(*node));
        node->key = scratch_keep(&model->scratch, name);
        tree_insert(&transaction->names, node);
    }
}

void fs_lock_query(struct firestore *model,
                   const struct fs_view *view,
                   struct bytes parent,
                   const struct firestore_structured_query *query)
{
    struct fs_transaction *transaction = view->locker_or_null;
    if (transaction != NULL) {
        struct fs_query_lock *lock = arena_take(model->env.world->arena, sizeof(*lock));
        lock->parent = scratch_keep(&model->scratch, parent);
        lock->query =
            scratch_keep_message(&model->scratch, &firestore_structured_query_message, query);
        lock->next = transaction->queries_or_null;
        transaction->queries_or_null = lock;
    }
}

static bool is_in_the_way(struct firestore *model,
                          const struct fs_transaction *holder,
                          const struct fs_change *changes_or_null)
{
    bool conflicts = false;
    for (const struct fs_change *at = changes_or_null; at != NULL; at = at->next) {
        conflicts = conflicts || tree_find(&holder->names, at->node.key) != NULL;
    }
    for (const struct fs_query_lock *lock = holder->queries_or_null; lock != NULL && !conflicts;
         lock = lock->next) {
        const struct fs_query *query = fs_prepare_query(model, lock->parent, lock->query);
        CHECK(query != NULL);
        for (const struct fs_change *at = changes_or_null; at != NULL; at = at->next) {
            conflicts = conflicts || fs_query_matches(model, query, at->before_or_null) ||
                        fs_query_matches(model, query, at->after_or_null);
        }
    }
    return conflicts;
}

bool fs_take_locks(struct firestore *model,
                   const struct fs_transaction *own_or_null,
                   const struct fs_change *changes_or_null)
{
    const uint64_t rank = own_or_null == NULL ? model->rank : own_or_null->rank;
    const nanos now = world_now(model->env.world);
    struct fs_transaction **losers = FS_NEW(model, struct fs_transaction *, model->open.count);
    uint32_t loser_count = 0;
    for (struct list_link *link = list_first(&model->open); link != NULL;) {
        struct fs_transaction *holder = LIST_ITEM(link, struct fs_transaction, link);
        link = list_next(&model->open, link);
        expire(model, holder);
        if (holder == own_or_null || holder->state != FS_OPEN ||
            !is_in_the_way(model, holder, changes_or_null)) {
            continue;
        }
        const nanos deadline = holder->locked_since + LOCK_DEADLINE;
        CLAUSE_APPLIES(now < deadline ? "FI-13" : "FI-17");
        if (holder->rank > rank || holder->is_optimistic || now >= deadline) {
            losers[loser_count++] = holder;
        } else if (deadline > model->waits_until) {
            model->waits_until = deadline;
        }
    }
    for (uint32_t i = 0; model->waits_until == 0 && i < loser_count; i++) {
        fs_end_transaction(model, losers[i], FS_ABORTED);
    }
    return model->waits_until == 0;
}
