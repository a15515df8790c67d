#include "scenarios/read/contracts/members.h"

#include "scenarios/read/contracts/descriptor.h"
#include "scenarios/read/contracts/tasks.h"
#include "scenarios/read/contracts/type.h"
#include "sim/os/words.h"

#include <string.h>

/* They judge barriers, checkpoints and committables, or expect each record once in an attempt. */
#define FLINK_ORACLES                                                                              \
    "checkpoint-durable no-early-visibility staged-silence ownership accounting identity-stable "  \
    "deadline-respected quiescent-at-barrier idempotent-commit attempt-fenced channel-state "      \
    "one-cut order-per-key timely-output"

bool members_are_tasks_of(const struct sink_type *sink)
{
    const struct hosted_type *type = hosted_type_of(sink);
    return type != NULL && type->can->has_group;
}

bool members_are_judged_by(const char *oracle, bool is_usual)
{
    return strcmp(oracle, "offset-durable") == 0 ||
           (is_usual && !words_contain(FLINK_ORACLES, bytes_of_text(oracle)));
}

static uint16_t add_destination(struct hosted_declarations *declared, const char *name)
{
    uint16_t index = 0;
    while (index < declared->destination_count &&
           strcmp(declared->destinations[index], name) != 0) {
        index++;
    }
    if (index == declared->destination_count) {
        declared->destinations[declared->destination_count++] = name;
    }
    return index;
}

const char *members_read_topics(struct text_pool *pool, json_t *hello, struct hosted_type *type)
{
    struct hosted_declarations *declared = &type->declared;
    json_t *list = json_object_get(hello, "topic_destinations");
    declared->follows_key_flag = json_is_true(json_object_get(hello, "follows_key_flag"));
    declared->restarts_tasks = json_is_true(json_object_get(hello, "auto_restart"));
    declared->commits_staged = json_is_true(json_object_get(hello, "commits_staged"));
    if (declared->destination_count + json_array_size(list) > HOSTED_ROUTES_MAX + 1) {
        return text_format(pool, "allowed: at most %u topics and routes", HOSTED_ROUTES_MAX);
    }
    for (size_t i = 0; i < json_array_size(list); i++) {
        const char *form = type->service->destination_form;
        const char *name = hosted_destination(
            pool, type, text_copy(pool, json_string_bytes(json_array_get(list, i))));
        if (!hosted_has_form(name, form)) {
            return text_format(pool, "destination \"%s\"; allowed: %s", name, form);
        }
        declared->topic_destinations[declared->topic_count++] = add_destination(declared, name);
    }
    return NULL;
}

enum err members_refuse_unsupported(const struct build *build)
{
    const struct job_config *job = &build->config->job;
    /* Of these, only a whole Flink job has checkpoints to go back to. */
    const bool lacks_older = job->older_restores && !engine_descriptor_of(job->sink)->runs_cluster;
    const char *field = job->facts.batch                           ? "engine.runtime"
                        : !job->checkpointing                      ? "engine.checkpoint.enabled"
                        : job->savepoint.at != JOB_SAVEPOINT_NEVER ? "engine.savepoint.at"
                        : lacks_older                              ? "engine.older_restores"
                        : job->stateless_restores != 0             ? "engine.stateless_restores"
                        : job->source_retention != 0               ? "engine.source.retention"
                                                                   : NULL;
    return field == NULL
               ? ERR_OK
               : build_reject(
                     build, field, "changed", "the default, for a Kafka Connect sink or a worker");
}
