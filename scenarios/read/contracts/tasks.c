#include "scenarios/read/contracts/tasks.h"

const struct wiring_rule tasks_rules[] = {
    {.when = "engine.runtime=streaming engine.checkpoint.enabled=true",
     .set = "engine.bounded=-*9|false"},
    /* There, only an input that goes on shows whether rows wait for a checkpoint. */
    {.when = "engine.runtime=streaming engine.checkpoint.enabled=false",
     .set = "engine.bounded=-|false*2"},
    {0},
};

const struct wiring_rule tasks_streaming_rule = {
    .scope = "streaming-mode",
    .condition = "the job runs in streaming mode",
    .set = "engine.runtime=-",
    .without = "engine.runtime=batch",
};

enum err tasks_refuse_unsupported(const struct build *build)
{
    const struct job_config *job = &build->config->job;
    if (job->pieces_to_all) {
        return build_reject(build,
                            "engine.pieces_to_all",
                            "true",
                            "false, since Flink's operators say how their state is redistributed");
    }
    return ERR_OK;
}
