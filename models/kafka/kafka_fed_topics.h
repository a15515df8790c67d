/* The topics that a worker's records go to. kafka_feed.c follows what becomes of the records there, and
 * kafka_feed_order.c decides when a Fetch gets them. */
#ifndef MODELS_KAFKA_KAFKA_FED_TOPICS_H
#define MODELS_KAFKA_KAFKA_FED_TOPICS_H

#include "models/kafka/kafka_reads.h"
#include "sim/core/engine/feed_plan.h"

struct fed_position {
    struct feed_reader reader;
    uint64_t offset;
};

struct fed_partition {
    uint64_t first_offset; /* earlier records were committed, and have been compacted away */
    /* record_id, by offset from the first; 0 for a gap, a first row, and a message of the worker's own making */
    struct arena_array records;
    uint32_t record_count;
    struct arena_array attempts;   /* uint16_t, by instance: the last that has fetched */
    uint64_t end;                  /* after the last of the feed's records */
    uint64_t first_rows_end;       /* likewise; 0: it has none */
    uint64_t released;             /* all below it are */
    struct fed_position passed_on; /* a commit that counts once the relays are empty */
    struct fed_position committed; /* the last commit, which may lie beyond the end */
    struct fed_position fetched;   /* where the last Fetch ended */
    struct fed_position latest;    /* the last result of asking for the end */
};

struct fed_topic {
    struct bytes name;
    struct fed_partition *partitions; /* one for each split; NULL until the topic exists */
    bool has_first_rows;
    nanos first_rows_read_at; /* since the worker's last start; or TIME_NEVER */
};

struct kafka_feed {
    struct fed_topic topics[1 + FEED_OTHERS_MAX]; /* the feed's source, and then the others */
    uint32_t topic_count;
    nanos first_fetched_at;
    /* uint32_t, by record: how many copies the worker has published to these topics and not yet committed */
    struct arena_array requeued;
    /* Of the worker's last start. */
    uint64_t start_token;
    nanos resumed_at; /* its first Fetch */
    bool is_restart;
};

/* NULL unless the topic exists and is fed. */
struct fed_topic *kafka_fed_topic_or_null(const struct kafka *kafka, struct bytes name);

/* Make the topic with this index in `topics` a fed one. It must exist. */
void kafka_fed_topic_open(struct kafka *kafka,
                          uint32_t index,
                          struct bytes name,
                          uint64_t first_offset);

/* Let the input begin, unless it has. The feed's own source must be open. */
void kafka_fed_topics_attach(struct kafka *kafka);

/* A record has arrived. A commit beyond the partition's end may cover it already. In kafka_feed.c. */
void kafka_feed_see_arrival(struct kafka *kafka,
                            const struct fed_topic *topic,
                            struct fed_partition *partition);

record_id *
kafka_fed_record_at(const struct kafka *kafka, struct fed_partition *partition, uint64_t offset);

#endif
