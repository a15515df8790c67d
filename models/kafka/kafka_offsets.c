#include "models/kafka/kafka_offsets.h"

#include "models/clause_probe.h"
#include "models/kafka/kafka_feed.h"

#define METADATA_MAX 4096u /* offset.metadata.max.bytes */

struct committed {
    struct committed *next; /* those of a topic are neighbours */
    struct kafka_result result;
    uint64_t written_at; /* in the log of offsets */
};

/* An offset in that log. It counts at once, or when its transaction commits. */
struct kafka_staged_offset {
    struct kafka_staged_offset *next;
    struct bytes group;
    const struct kafka_partition *partition;
    uint64_t producer_id;
    uint64_t written_at;
    struct model_request request; /* only its sender is read */
};

static struct committed **offsets_of(struct kafka *kafka, struct bytes group)
{
    struct world *world = kafka->cluster.logs.target.env.world;
    return arena_array_at(
        &kafka->committed, world->arena, world_resource(world, group), sizeof(void *));
}

static struct committed *find(struct committed *at, const struct kafka_partition *partition)
{
    while (at != NULL && (at->result.index != partition->index ||
                          !bytes_equal(at->result.topic, partition->topic))) {
        at = at->next;
    }
    return at;
}

static void store(struct kafka *kafka, const struct kafka_staged_offset *offset)
{
    const struct kafka_partition *partition = offset->partition;
    struct committed **list = offsets_of(kafka, offset->group);
    struct committed *committed = find(*list, partition);
    if (committed == NULL) {
        while (*list != NULL && !bytes_equal((*list)->result.topic, partition->topic)) {
            list = &(*list)->next;
        }
        committed = target_take(&kafka->cluster.logs.target, sizeof(*committed));
        committed->result.topic = scratch_keep(&kafka->groups.scratch, partition->topic);
        committed->result.index = partition->index;
        committed->next = *list;
        *list = committed;
    }
    if (offset->written_at < committed->written_at) {
        return;
    }
    committed->written_at = offset->written_at;
    committed->result.offset = partition->offset;
    committed->result.metadata = scratch_keep(&kafka->groups.scratch, partition->metadata);
    kafka_feed_see_commit(kafka, &offset->request, partition);
}

static void write_offset(struct kafka *kafka,
                         const struct kafka_group_request *request,
                         const struct kafka_partition *partition)
{
    const struct target *target = &kafka->cluster.logs.target;
    struct kafka_staged_offset offset = {kafka->staged,
                                         request->group,
                                         partition,
                                         request->producer_id,
                                         ++kafka->offset_writes,
                                         *target->request_or_null};
    if (request->producer_id == 0) {
        store(kafka, &offset);
        return;
    }
    offset.group = scratch_keep(&kafka->groups.scratch, request->group);
    offset.partition =
        scratch_keep_message(&kafka->groups.scratch, &kafka_partition_message, partition);
    kafka->staged = target_take(target, sizeof(offset));
    *kafka->staged = offset;
    kafka_feed_see_staged_offset(kafka);
}

void kafka_offsets_settle(struct kafka *kafka, uint64_t producer_id, bool commits)
{
    for (struct kafka_staged_offset **at = &kafka->staged; *at != NULL;) {
        if ((*at)->producer_id != producer_id) {
            at = &(*at)->next;
            continue;
        }
        if (commits) {
            store(kafka, *at);
        }
        *at = (*at)->next;
    }
}

static void hide_if_unstable(const struct kafka *kafka,
                             const struct kafka_group_request *request,
                             struct kafka_result *result)
{
    for (const struct kafka_staged_offset *at = kafka->staged;
         at != NULL && request->requires_stable;
         at = at->next) {
        if (at->partition->index == result->index &&
            bytes_equal(at->partition->topic, result->topic) &&
            bytes_equal(at->group, request->group)) {
            CLAUSE_APPLIES("KP-23");
            result->error = BROKER_UNSTABLE_OFFSET_COMMIT;
            result->metadata = (struct bytes){0};
        }
    }
}

void kafka_offsets_commit(struct kafka *kafka, const struct kafka_group_request *request)
{
    struct kafka_result *results = kafka_start_results(kafka, request->partitions.count);
    for (uint32_t i = 0; i < request->partitions.count; i++) {
        const struct kafka_partition *partition = request->partitions.items[i];
        results[i].topic = partition->topic;
        results[i].index = partition->index;
        results[i].error = partition->metadata.size > METADATA_MAX
                               ? BROKER_OFFSET_METADATA_TOO_LARGE
                               : kafka_find_partition(kafka, partition->topic, partition->index);
        if (results[i].error == BROKER_NONE) {
            write_offset(kafka, request, partition);
        }
    }
}

static void list_all(struct kafka *kafka,
                     const struct kafka_group_request *request,
                     const struct committed *list)
{
    uint32_t count = 0;
    for (const struct committed *at = list; at != NULL; at = at->next) {
        count++;
    }
    struct kafka_result *results = kafka_start_results(kafka, count);
    for (const struct committed *at = list; at != NULL; at = at->next) {
        *results = at->result;
        hide_if_unstable(kafka, request, results++);
    }
}

enum broker_error kafka_offsets_fetch(struct kafka *kafka, const void *payload)
{
    const struct kafka_group_request *request = payload;
    struct committed *list = *offsets_of(kafka, request->group);
    if (request->all_partitions) {
        list_all(kafka, request, list);
        return BROKER_NONE;
    }
    struct kafka_result *results = kafka_start_results(kafka, request->partitions.count);
    for (uint32_t i = 0; i < request->partitions.count; i++) {
        const struct kafka_partition *partition = request->partitions.items[i];
        const struct committed *committed = find(list, partition);
        kafka_feed_see_assignment(kafka, partition);
        const int64_t earlier = kafka_feed_earlier_commit(kafka, partition->topic);
        results[i] = committed != NULL ? committed->result
                                       : (struct kafka_result){.topic = partition->topic,
                                                               .index = partition->index,
                                                               .offset = earlier};
        hide_if_unstable(kafka, request, &results[i]);
    }
    return BROKER_NONE;
}
