/* Only the readers of stored files know earlier releases, so nothing has a switch such as `is_as_in_0_8`.
 *
 * link: binary sim/os/workshop_testkit sim/os/process
 * link: sim/os/text
 */
#include "sim/os/workshop_testkit.h"
#include "sinks/base/test.h"

/* seeds_0_2.c reads the seed of a history of that release. */
#define FIND_SWITCHES                                                                              \
    "grep -rE --include='*.[ch]' --include='*.def' --exclude='*_test.c' --exclude=seeds_0_2.c "    \
    "'[A-Za-z]_0_[0-9]' \"$@\" | grep -v seeds_0_2"

static void no_switch_imitates_an_earlier_release(void **state)
{
    workshop_write(*state, "model.c", "if (is_as_in_0_8)\n");
    workshop_must(*state, "set -- .; " FIND_SWITCHES, 0);
    workshop_must(
        *state, "cd \"$ROOT\" && set -- sinks sim models reports scenarios && " FIND_SWITCHES, 1);
}

TEST_MAIN(old_releases,
          cmocka_unit_test_setup_teardown(no_switch_imitates_an_earlier_release,
                                          workshop_open,
                                          workshop_close))
