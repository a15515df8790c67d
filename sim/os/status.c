#include "sim/os/status.h"

enum status status_worse(enum status a, enum status b)
{
    /* From least to most: as expected, no verdict, broken, a limit, nondeterminism, bad input. */
    static const int ranks[] = {
        [STATUS_OK] = 0,
        [STATUS_NO_VERDICT] = 1,
        [STATUS_BROKEN] = 2,
        [STATUS_USAGE] = 5,
        [STATUS_NONDETERMINISM] = 4,
        [STATUS_INTERNAL] = 3,
    };
    return ranks[a] >= ranks[b] ? a : b;
}
