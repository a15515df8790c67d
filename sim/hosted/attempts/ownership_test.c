/* link: product */
#include "sim/hosted/attempts/ownership.h"

#include "sinks/base/test.h"

static void every_origin_has_its_decision(void **state)
{
    (void)state;
    /* S: serve, R: refuse, E: end the process. */
    /* clang-format off */
    static const char *const table[ATTEMPT_STATE_COUNT] = {
        /* live cause           -+-+-+-+
         * live borrower        --++--++
         * crashed borrower     ----++++ */
        [ATTEMPT_CREATED]    = "RSSSRSES",
        [ATTEMPT_OPENING]    = "SSSSESES",
        [ATTEMPT_RUNNING]    = "SSSSESES",
        [ATTEMPT_ZOMBIE]     = "SSSSESES",
        [ATTEMPT_CLOSING]    = "SSSSESES",
        [ATTEMPT_CRASHED]    = "REEEREEE",
        [ATTEMPT_CLEANED_UP] = "REEEREEE",
        [ATTEMPT_ABANDONED]  = "RSRSRSRS",
        [ATTEMPT_GONE]       = "RSSSRSES",
    };
    /* clang-format on */
    for (enum attempt_state owner = ATTEMPT_CREATED; owner < ATTEMPT_STATE_COUNT; owner++) {
        char row[9] = "";
        for (unsigned i = 0; i < 8; i++) {
            const struct request_origin origin = {owner, (i & 1) != 0, (i & 2) != 0, (i & 4) != 0};
            row[i] = "RSE"[ownership_decide(origin)];
        }
        assert_string_equal(row, table[owner]);
    }
}

TEST_MAIN(ownership, TEST(every_origin_has_its_decision))
