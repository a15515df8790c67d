/* --shard auto under the environments that Slurm and Kubernetes set.
 *
 * link: product binary sim/os/workshop_testkit
 */
#include "sim/os/workshop_testkit.h"
#include "sinks/base/test.h"

#define SLURM(id, min, max, step, count)                                                           \
    "SLURM_ARRAY_TASK_ID=" #id " SLURM_ARRAY_TASK_MIN=" #min " SLURM_ARRAY_TASK_MAX=" #max         \
    " SLURM_ARRAY_TASK_STEP=" #step " SLURM_ARRAY_TASK_COUNT=" #count

static void the_environment_gives_the_shard_or_a_cause(void **state)
{
    static const struct {
        const char *environment;
        const char *value;
        int status;
        const char *output;
    } cases[] = {
        {SLURM(0, 0, 3, 1, 4), "auto", 0, "shard 1 of 4"},
        {SLURM(4, 1, 4, 1, 4), "auto", 0, "shard 4 of 4"},
        {SLURM(15, 10, 20, 5, 3), "auto/3", 0, "shard 2 of 3"},
        {"JOB_COMPLETION_INDEX=2", "auto/3", 0, "shard 3 of 3"},
        {SLURM(2, 1, 7, 1, 3), "auto", 2, "has gaps"},
        {SLURM(0, 0, 3, 0, 4), "auto", 2, "must be the numbers"},
        {SLURM(0, 0, 3, 1, 4), "auto/5", 2, "differs"},
        {SLURM(0, 0, 3, 1, 4) " JOB_COMPLETION_INDEX=0", "auto", 2, "both"},
        {"JOB_COMPLETION_INDEX=2", "auto", 2, "spec.completions"},
        {"JOB_COMPLETION_INDEX=3", "auto/3", 2, "beyond"},
        {"JOB_COMPLETION_INDEX=x", "auto/3", 2, "not a number"},
        {"JOB_COMPLETION_INDEX=0", "auto/65537", 2, "at most"},
        {"JOB_COMPLETION_INDEX=0", "auto/0", 2, "allowed"},
        {"", "auto", 2, "neither"},
    };
    assert_int_equal(workshop_open(state), 0);
    struct workshop *workshop = *state;
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        workshop_must(workshop,
                      text_format(&workshop->texts,
                                  "env -i %s \"$SINKPROOF\" run cloudtasks/exactly-once-small"
                                  " --seeds 1-40 --jobs 1 --shard %s",
                                  cases[i].environment,
                                  cases[i].value),
                      cases[i].status);
        workshop_says(workshop, cases[i].output);
    }
    assert_int_equal(workshop_close(state), 0);
}

TEST_MAIN(shard_auto, TEST(the_environment_gives_the_shard_or_a_cause))
