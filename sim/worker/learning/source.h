/* Which subscriptions or topics get a worker's messages, and how the worker takes them.
 *
 * --- The source ---
 *
 * If the worker reads several sources and the samples name none, `--source` chooses one for all.
 * The repartition and changelog topics of Kafka Streams are fed only if you name them. If the
 * worker also commits offsets of another topic, it may pass its messages on through that one. A
 * commit of the source then counts only when such topics have no records left. A record that the
 * worker publishes to its own source again is delivered again, and is lost only when every copy is
 * committed.
 *
 * A worker that acknowledges nothing in the trial run gets no verdict, since it could lose nothing.
 *
 * --- Workers that keep their own offsets ---
 *
 * A Kafka consumer may keep its offsets in the destination, or in files. Such files need a
 * `--volume`. Each run then ends with a restart, and every message before the offset at which a new
 * process begins must be stored.
 *
 * A consumer that assigns its own partitions, without a group, runs as one instance. `--without
 * one-instance` adds a second one.
 *
 * --- Jobs that drain their source and exit ---
 *
 * A job is started again until it has taken all messages. After a start that achieves nothing, the
 * next comes later, by up to five minutes or when the next messages arrive. If the job reads a
 * topic only up to the end that it finds there, the first messages are published before it looks. */
#ifndef SIM_WORKER_LEARNING_SOURCE_H
#define SIM_WORKER_LEARNING_SOURCE_H

#include "sim/worker/learning/refusal.h"

/* Take what the flags and the samples declare. Returns NULL, or the problem. */
const char *source_declare(struct learning *learning);

/* Tell the feed the sources that the samples and the first rows name now. False if they are too many. */
bool source_list(const struct learning *learning);

/* Keep what a trial run showed. */
void source_observe(struct learning *learning, const struct world *world);

/* True if the trial must be repeated, since the worker reads only what is there when it starts. */
bool source_try_backlog(struct learning *learning);

/* Why it is not known which source to feed; and why the fed one gives no verdict. */
struct obstacle source_choice_obstacle(const struct learning *learning);
struct obstacle source_release_obstacle(const struct learning *learning);

/* From now on, feed only the source of the last trial. */
void source_settle(const struct learning *learning);

#endif
