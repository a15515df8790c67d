/* The backlog of a subscription: leases, redelivery and ordering (PS-05, PS-08, PS-10 to PS-12).
 *
 * Of an ordering key only the oldest entry can be ready. Pulling it also delivers its successors,
 * even acknowledged ones, so an entry stays until all before it are acknowledged too. Leases expire
 * at the next pull, which saves the model a timer for each message. */
#include "models/pubsub/state.h"

#include <stddef.h>

#define FORGOTTEN_ACK_DELAY SECONDS(1)
#define HOPELESS_REST       SECONDS(1)

struct key_chain {
    struct tree_node node;
    struct list entries;
    uint8_t name[];
};

struct entry {
    struct tree_node by_id;
    struct tree_node by_turn;
    struct tree *turn;                               /* that holds by_turn: ready, leases or NULL */
    uint8_t order[sizeof(nanos) + sizeof(uint32_t)]; /* big-endian deadline and id: both keys */
    struct published published;
    uint32_t attempts;
    uint32_t failures;
    uint64_t stream; /* of its last delivery */
    bool acknowledged;
    bool is_withheld; /* it is among the leases, but no client has it */
    bool has_forgotten_ack;
    struct key_chain *chain; /* NULL if unordered */
    struct list_link link;
    size_t block_size;
    max_align_t message[];
};

static void move_to(struct entry *entry, struct tree *turn_or_null, nanos deadline)
{
    if (entry->turn != NULL) {
        tree_remove(entry->turn, &entry->by_turn);
    }
    struct byte_writer order;
    byte_writer_init(&order, entry->order, sizeof(entry->order));
    byte_writer_u64_be(&order, deadline);
    byte_writer_u32_be(&order, entry->published.id);
    entry->by_turn.key = byte_writer_view(&order);
    entry->turn = turn_or_null;
    entry->is_withheld = false;
    if (entry->turn != NULL) {
        tree_insert(entry->turn, &entry->by_turn);
    }
}

static struct entry *first_in(const struct tree *turn)
{
    struct tree_node *node = tree_from(turn, (struct bytes){0});
    return node == NULL ? NULL : LIST_ITEM(node, struct entry, by_turn);
}

static struct entry *find(const struct backlog *backlog, uint32_t id)
{
    uint8_t buffer[sizeof(id)];
    struct byte_writer key;
    byte_writer_init(&key, buffer, sizeof(buffer));
    byte_writer_u32_be(&key, id);
    return tree_find(&backlog->entries, byte_writer_view(&key));
}

static bool is_oldest_of_key(const struct entry *entry)
{
    return entry->chain == NULL || list_first(&entry->chain->entries) == &entry->link;
}

static struct entry *successor(const struct entry *entry)
{
    struct list_link *next =
        entry->chain == NULL ? NULL : list_next(&entry->chain->entries, &entry->link);
    return next == NULL ? NULL : LIST_ITEM(next, struct entry, link);
}

static void await_delivery(struct backlog *backlog, struct entry *entry)
{
    move_to(entry, is_oldest_of_key(entry) ? &backlog->ready : NULL, entry->published.ready_at);
}

static void withhold(struct backlog *backlog, struct entry *entry, nanos until)
{
    move_to(entry, &backlog->leases, until);
    entry->is_withheld = true;
}

static struct key_chain *chain_of(struct arena *arena, struct backlog *backlog, struct bytes key)
{
    struct key_chain *chain = tree_find(&backlog->keys, key);
    if (chain == NULL) {
        chain = arena_take_recycled(arena, sizeof(*chain) + key.size);
        chain->node.key = (struct bytes){memcpy(chain->name, key.data, key.size), key.size};
        list_init(&chain->entries);
        tree_insert(&backlog->keys, &chain->node);
    }
    return chain;
}

void backlog_add(struct pubsub *model, struct backlog *backlog, const struct published *published)
{
    struct arena *arena = model->env.world->arena;
    const struct pubsub_message *message = published->message;
    const size_t size = port_clone_size(&pubsub_message_message, message);
    struct entry *entry = arena_take_recycled(arena, sizeof(*entry) + size);
    *entry = (struct entry){.published = *published, .block_size = sizeof(*entry) + size};
    entry->published.message =
        port_clone_into(&pubsub_message_message, message, entry->message, size, NULL);
    if (backlog->ordered && message->ordering_key.size > 0) {
        CLAUSE_APPLIES("PS-05");
        entry->chain = chain_of(arena, backlog, message->ordering_key);
        list_push_back(&entry->chain->entries, &entry->link);
    }
    if (published->ready_at > published->at) {
        withhold(backlog, entry, published->ready_at);
    } else {
        await_delivery(backlog, entry);
    }
    entry->by_id.key = (struct bytes){entry->order + sizeof(nanos), sizeof(uint32_t)};
    tree_insert(&backlog->entries, &entry->by_id);
    backlog->count++;
    backlog->rests_until = 0;
}

static void discard(struct arena *arena, struct backlog *backlog, struct entry *entry)
{
    struct key_chain *chain = entry->chain;
    if (chain != NULL) {
        list_remove(&chain->entries, &entry->link);
        if (list_is_empty(&chain->entries)) {
            tree_remove(&backlog->keys, &chain->node);
            arena_give_recycled(arena, chain, sizeof(*chain) + chain->node.key.size);
        }
    }
    tree_remove(&backlog->entries, &entry->by_id);
    arena_give_recycled(arena, entry, entry->block_size);
    backlog->count--;
}

void pubsub_model_observe(const struct service *service, void *context, pubsub_observer *observer)
{
    struct pubsub *model = service->state;
    model->observer_or_null = observer;
    model->observer_context = context;
}

static void observe(const struct pubsub *model,
                    const struct backlog *backlog,
                    const struct entry *entry,
                    enum pubsub_observation what)
{
    if (model->observer_or_null != NULL && backlog != &model->inbox) {
        model->observer_or_null(model->observer_context, what, entry->published.id);
    }
}

static void
release(struct pubsub *model, struct backlog *backlog, struct entry *entry, enum feed_release how)
{
    if (entry->published.input != 0) {
        feed_release(feed_of(model->env.world), model->reader, entry->published.input, how);
    }
    observe(model, backlog, entry, PUBSUB_ACKNOWLEDGED);
    entry->acknowledged = true;
    move_to(entry, NULL, 0);
    while (entry != NULL && entry->acknowledged && is_oldest_of_key(entry)) {
        struct entry *next = successor(entry);
        discard(model->env.world->arena, backlog, entry);
        entry = next;
    }
    if (entry != NULL && entry->turn == NULL) {
        await_delivery(backlog, entry);
    }
}

void backlog_acknowledge(struct pubsub *model, struct backlog *backlog, uint32_t id)
{
    struct entry *entry = find(backlog, id);
    if (entry != NULL) {
        release(model, backlog, entry, FEED_ACKNOWLEDGED);
    }
    if (model->has_first_rows) {
        pubsub_feed_attach(model);
    }
}

bool backlog_forget_ack(struct pubsub *model, struct backlog *backlog, uint32_t id)
{
    struct entry *entry = find(backlog, id);
    if (entry == NULL || entry->acknowledged || entry->has_forgotten_ack) {
        return false;
    }
    entry->has_forgotten_ack = true;
    withhold(backlog, entry, world_now(model->env.world) + FORGOTTEN_ACK_DELAY);
    return true;
}

static struct lease deliver(struct pubsub *model, struct backlog *backlog, struct entry *entry)
{
    SOMETIMES(model->env.world, PUBSUB_REDELIVERED, entry->attempts > 0);
    if (entry->acknowledged) {
        CLAUSE_APPLIES("PS-08");
    }
    if (entry->published.input != 0) {
        feed_deliver(feed_of(model->env.world), model->reader, entry->published.input);
    }
    observe(model, backlog, entry, PUBSUB_DELIVERED);
    entry->attempts++;
    entry->stream = backlog->stream;
    entry->acknowledged = false;
    move_to(entry, &backlog->leases, world_now(model->env.world) + backlog->ack_deadline);
    return (struct lease){&entry->published, entry->attempts, entry->failures};
}

nanos backlog_next_expiry(const struct backlog *backlog)
{
    const struct entry *entry = first_in(&backlog->leases);
    const nanos expiry = entry == NULL ? TIME_NEVER : bytes_u64_be(entry->order);
    return backlog->rests_until != 0 && backlog->rests_until < expiry ? backlog->rests_until
                                                                      : expiry;
}

/* Whether each message that is not leased has failed more often than any dead-letter policy allows. A worker
 * can hand such messages back a hundred times a second. Slowing that down changes no order, since no other is
 * waiting. */
static bool is_hopeless(const struct pubsub *model, const struct backlog *backlog)
{
    bool is = model->serves_worker;
    for (const struct entry *entry = tree_from(&backlog->entries, (struct bytes){0});
         is && entry != NULL;
         entry = tree_after(&backlog->entries, entry->by_id.key)) {
        is = entry->failures > PUBSUB_ATTEMPTS_MAX ||
             (entry->turn == &backlog->leases && !entry->is_withheld);
    }
    return is;
}

static void fail_delivery(struct pubsub *model, struct backlog *backlog, struct entry *entry)
{
    CLAUSE_APPLIES("PS-10");
    const nanos backoff = pubsub_retry_backoff(backlog->retry, ++entry->failures);
    if (entry->published.input != 0 && pubsub_retry_is_exhausted(backlog->retry, entry->failures)) {
        model->counts.dead_letters++;
        release(model, backlog, entry, FEED_DEAD_LETTERED);
    } else if (backoff > 0) {
        CLAUSE_APPLIES("PS-28");
        withhold(backlog, entry, bytes_u64_be(entry->order) + backoff);
    } else {
        if (entry->failures > PUBSUB_ATTEMPTS_MAX && is_hopeless(model, backlog)) {
            backlog->rests_until = bytes_u64_be(entry->order) + HOPELESS_REST;
        }
        await_delivery(backlog, entry);
    }
}

static void expire_leases(struct pubsub *model, struct backlog *backlog, nanos now)
{
    struct entry *entry = NULL;
    while ((entry = first_in(&backlog->leases)) != NULL && bytes_u64_be(entry->order) <= now) {
        if (entry->is_withheld) {
            await_delivery(backlog, entry);
        } else {
            fail_delivery(model, backlog, entry);
        }
    }
}

uint32_t backlog_count_leases(struct pubsub *model, struct backlog *backlog, uint32_t count_max)
{
    uint32_t count = 0;
    expire_leases(model, backlog, world_now(model->env.world));
    for (struct tree_node *node = tree_from(&backlog->leases, (struct bytes){0});
         node != NULL && count < count_max;
         node = tree_after(&backlog->leases, node->key)) {
        const struct entry *entry = LIST_ITEM(node, struct entry, by_turn);
        count += !entry->is_withheld && entry->stream == backlog->stream;
    }
    return count;
}

uint32_t backlog_pull(struct pubsub *model,
                      struct backlog *backlog,
                      uint32_t count_max,
                      struct lease *leases)
{
    const nanos now = world_now(model->env.world);
    struct entry *entry = NULL;
    expire_leases(model, backlog, now);
    if (now < backlog->rests_until) {
        return 0;
    }
    backlog->rests_until = 0;
    uint32_t count = 0;
    while (count < count_max && (entry = first_in(&backlog->ready)) != NULL) {
        if (now - entry->published.at > backlog->retention) {
            CLAUSE_APPLIES("PS-12");
            backlog_acknowledge(model, backlog, entry->published.id);
            continue;
        }
        for (; entry != NULL && count < count_max; entry = successor(entry)) {
            if (backlog->exactly_once && (entry->acknowledged || entry->turn == &backlog->leases)) {
                break;
            }
            leases[count++] = deliver(model, backlog, entry);
        }
    }
    return count;
}

bool backlog_is_leased(const struct pubsub *model,
                       const struct backlog *backlog,
                       uint32_t id,
                       uint32_t attempt)
{
    const struct entry *entry = find(backlog, id);
    return entry != NULL && entry->attempts == attempt && entry->turn == &backlog->leases &&
           !entry->is_withheld && bytes_u64_be(entry->order) > world_now(model->env.world);
}

bool backlog_is_acknowledged(const struct backlog *backlog, uint32_t id)
{
    const struct entry *entry = find(backlog, id);
    return entry == NULL || entry->acknowledged;
}

void backlog_set_deadline(struct backlog *backlog, uint32_t id, nanos deadline)
{
    move_to(find(backlog, id), &backlog->leases, deadline);
}

void backlog_clear(struct pubsub *model, struct backlog *backlog)
{
    while (backlog->count > 0) {
        const struct entry *oldest = tree_from(&backlog->entries, (struct bytes){0});
        backlog_acknowledge(model, backlog, oldest->published.id);
    }
}
