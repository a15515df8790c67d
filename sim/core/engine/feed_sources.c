#include "sim/core/engine/feed_sources.h"

#include "sim/core/engine/feed_state.h"

bool feed_source_is_named(struct bytes source, struct bytes name)
{
    if (source.size <= name.size) {
        return bytes_equal(source, name);
    }
    const size_t start = source.size - name.size;
    return source.data[start - 1] == '/' &&
           bytes_equal((struct bytes){source.data + start, name.size}, name);
}

uint32_t feed_other_index(const struct feed *feed, struct bytes source)
{
    const struct feed_others *others = &feed->plan.habits.others;
    uint32_t index = 0;
    while (index < others->count && !feed_source_is_named(source, others->names[index])) {
        index++;
    }
    return index;
}

void feed_set_first_rows(struct feed *feed, struct feed_first_rows rows)
{
    feed->first_rows = rows;
}

struct feed_first_rows feed_first_rows(const struct feed *feed)
{
    return feed->first_rows;
}

uint64_t feed_start_token(const struct feed *feed)
{
    return feed->flink.started_at + feed->job->attempt;
}

nanos feed_event_time(const struct feed *feed, record_id record)
{
    const record_id first = feed_envelope_of(feed, record).joins;
    const bool shares_time = first != 0 && feed->rows[first - 1].is_produced;
    return feed->rows[(shares_time ? first : record) - 1].produced_at;
}
