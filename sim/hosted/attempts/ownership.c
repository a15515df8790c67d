#include "sim/hosted/attempts/ownership.h"

#include "sinks/base/check.h"

enum ownership ownership_decide(struct request_origin origin)
{
    const bool may_be_live = origin.has_live_cause || origin.has_live_borrower;
    const enum ownership if_live = origin.has_crashed_borrower && !origin.has_live_cause
                                       ? OWNERSHIP_END_PROCESS
                                       : OWNERSHIP_SERVE;
    switch (origin.owner) {
    case ATTEMPT_OPENING:
    case ATTEMPT_RUNNING:
    case ATTEMPT_ZOMBIE:
    case ATTEMPT_CLOSING:
        return if_live;
    case ATTEMPT_CREATED:
    case ATTEMPT_GONE:
        return may_be_live ? if_live : OWNERSHIP_REFUSE;
    case ATTEMPT_CRASHED:
    case ATTEMPT_CLEANED_UP:
        return may_be_live ? OWNERSHIP_END_PROCESS : OWNERSHIP_REFUSE;
    case ATTEMPT_ABANDONED:
        return origin.has_live_cause ? OWNERSHIP_SERVE : OWNERSHIP_REFUSE;
    case ATTEMPT_UNUSED:
    case ATTEMPT_STATE_COUNT:
        break;
    }
    UNREACHABLE();
}
