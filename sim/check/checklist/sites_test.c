/* Whose call a site is.
 *
 * link: product
 */
#include "sim/check/checklist/sites.h"

#include "sinks/base/test.h"

static struct seen_site site_of(enum lane_kind role, const char *name, const char *code)
{
    const struct call_site site = {.key = {.code = code[0] != '\0'}, .statement = "", .code = code};
    return (struct seen_site){.label = site_label_of(&site),
                              .call = {.name = name, .sender = lane_make(role, 0)}};
}

static void a_line_of_the_committer_is_no_call_of_the_writer(void **state)
{
    const struct seen_site all[] = {
        site_of(LANE_COMMITTER, "CreateTask", "Committer.java:40"),
        site_of(LANE_WRITER, "CreateTask", "Committer.java:40"),
        site_of(LANE_WRITER, "CreateTask", "Writer.java:12"),
        site_of(LANE_COMMITTER, "GetQueue", ""),
        site_of(LANE_WRITER, "GetQueue", ""),
    };
    (void)state;
    for (uint32_t i = 0; i < ARRAY_COUNT(all); i++) {
        assert_int_equal(sites_is_of_committer(&all[i], all, ARRAY_COUNT(all)), i == 1);
    }
}

TEST_MAIN(sites, TEST(a_line_of_the_committer_is_no_call_of_the_writer))
