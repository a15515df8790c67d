/* CPU quotas, read from copies of the kernel's files.
 *
 * link: product binary sim/os/workshop_testkit
 */
#include "sim/os/processors.h"

#include "sim/os/workshop_testkit.h"
#include "sinks/base/test.h"

static uint32_t quota_after(struct workshop *workshop, const char *command)
{
    workshop_must(workshop, command, 0);
    return processors_quota(workshop->folder);
}

static void the_tightest_group_of_version_2_counts(void **state)
{
    assert_int_equal(quota_after(*state, "mkdir -p proc/self sys/fs/cgroup/pod/job"), UINT32_MAX);
    workshop_must(*state, "echo 0::/pod/job >proc/self/cgroup", 0);
    assert_int_equal(quota_after(*state, "echo max 100000 >sys/fs/cgroup/pod/job/cpu.max"),
                     UINT32_MAX);
    assert_int_equal(quota_after(*state, "echo 400000 100000 >sys/fs/cgroup/pod/job/cpu.max"), 4);
    assert_int_equal(quota_after(*state, "echo 250000 100000 >sys/fs/cgroup/pod/cpu.max"), 3);
    assert_int_equal(quota_after(*state, "echo 5000 100000 >sys/fs/cgroup/cpu.max"), 1);
}

static void a_container_of_version_1_sees_its_group_as_the_root(void **state)
{
    workshop_must(*state,
                  "mkdir -p proc/self sys/fs/cgroup/cpu && "
                  "printf '5:cpuset:/x\\n4:cpu,cpuacct:/docker/1\\n' >proc/self/cgroup && "
                  "echo 100000 >sys/fs/cgroup/cpu/cpu.cfs_period_us",
                  0);
    assert_int_equal(quota_after(*state, "echo -1 >sys/fs/cgroup/cpu/cpu.cfs_quota_us"),
                     UINT32_MAX);
    assert_int_equal(quota_after(*state, "echo 200000 >sys/fs/cgroup/cpu/cpu.cfs_quota_us"), 2);
}

TEST_MAIN(processors,
          WORKSHOP_TEST(the_tightest_group_of_version_2_counts),
          WORKSHOP_TEST(a_container_of_version_1_sees_its_group_as_the_root))
