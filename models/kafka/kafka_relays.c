#include "models/kafka/kafka_relays.h"

#include "models/kafka/kafka_fed_topics.h"

struct kafka_relay {
    struct kafka_relay *next;
    struct bytes topic;
    uint32_t index;
    uint64_t committed;
};

static struct kafka_relay *find_or_null(const struct kafka *kafka,
                                        const struct kafka_partition *partition)
{
    struct kafka_relay *relay = kafka->relays_or_null;
    while (relay != NULL &&
           (relay->index != partition->index || !bytes_equal(relay->topic, partition->topic))) {
        relay = relay->next;
    }
    return relay;
}

void kafka_relays_add(struct kafka *kafka, const struct kafka_partition *partition)
{
    if (find_or_null(kafka, partition) == NULL) {
        struct kafka_relay *relay = target_take(&kafka->cluster.logs.target, sizeof(*relay));
        *relay =
            (struct kafka_relay){.next = kafka->relays_or_null,
                                 .topic = scratch_keep(&kafka->groups.scratch, partition->topic),
                                 .index = partition->index};
        kafka->relays_or_null = relay;
    }
}

void kafka_relays_see_commit(struct kafka *kafka, const struct kafka_partition *committed)
{
    struct kafka_relay *relay = find_or_null(kafka, committed);
    if (relay != NULL && committed->offset > 0) {
        relay->committed = (uint64_t)committed->offset;
    }
}

bool kafka_relays_hold_records(struct kafka *kafka)
{
    bool holds = false;
    for (const struct kafka_relay *relay = kafka->relays_or_null; !holds && relay != NULL;
         relay = relay->next) {
        holds =
            kafka_fed_topic_or_null(kafka, relay->topic) == NULL &&
            kafka_has_records_from(kafka,
                                   broker_log_of(&kafka->cluster.logs, relay->topic, relay->index),
                                   relay->committed);
    }
    return holds;
}
