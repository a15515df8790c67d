/* In which order a worker that starts gets what its topics hold. Kafka promises none between partitions: they
 * have different leaders, and a response ends at fetch.max.bytes.
 *
 * First rows come before all records. A result that depends on a control stream would otherwise depend on a
 * race, in which no program is wrong. With a plan's `catch_up`, the partitions then follow one by one. */
#include "models/kafka/kafka_fed_topics.h"
#include "models/kafka/kafka_feed.h"

#define FIRST_ROWS_MARGIN   SECONDS(1)  /* in which they pass through the worker */
#define FIRST_ROWS_PATIENCE SECONDS(90) /* it outlasts the session of a consumer that is gone */

static void see_start(struct kafka_feed *source, const struct feed *feed, nanos now)
{
    if (source->start_token == feed_start_token(feed)) {
        return;
    }
    source->is_restart = source->start_token != 0;
    source->start_token = feed_start_token(feed);
    source->resumed_at = now;
    for (uint32_t i = 0; i < source->topic_count; i++) {
        source->topics[i].first_rows_read_at = TIME_NEVER;
    }
}

static bool awaits_first_rows(const struct kafka_feed *source, nanos now)
{
    bool does = false;
    for (uint32_t i = 0; i < source->topic_count; i++) {
        const struct fed_topic *topic = &source->topics[i];
        does |=
            topic->has_first_rows && now < nanos_add(topic->first_rows_read_at, FIRST_ROWS_MARGIN);
    }
    const nanos since =
        source->first_fetched_at != TIME_NEVER && source->first_fetched_at > source->resumed_at
            ? source->first_fetched_at
            : source->resumed_at;
    return does && now < since + FIRST_ROWS_PATIENCE;
}

bool kafka_feed_holds_back(struct kafka *kafka, const struct kafka_partition *asked)
{
    struct fed_topic *topic = kafka_fed_topic_or_null(kafka, asked->topic);
    if (topic == NULL) {
        return false;
    }
    const struct world *world = kafka->cluster.logs.target.env.world;
    const struct feed *feed = feed_of(world);
    struct kafka_feed *source = kafka->feed_or_null;
    const nanos now = world_now(world);
    see_start(source, feed, now);
    if (topic->has_first_rows && asked->index == 0) {
        if ((uint64_t)asked->offset < topic->partitions->first_rows_end) {
            return false;
        }
        topic->first_rows_read_at =
            now < topic->first_rows_read_at ? now : topic->first_rows_read_at;
    }
    /* The last topic leads, since a join is most often wrong when its later rows come first. */
    const uint32_t later_topics = source->topic_count - 1 - (uint32_t)(topic - source->topics);
    const uint32_t turn = later_topics * feed_log(feed)->split_count + asked->index;
    return awaits_first_rows(source, now) ||
           (source->is_restart && now < source->resumed_at + turn * feed_plan(feed)->catch_up);
}
