/* Decides from a request's origin whether it is served.
 *
 * Each attempt has an endpoint, but a client in a static field takes one attempt's endpoint to others.
 * So when only some attempts have crashed, a request may come from either side. Serving it could deliver
 * rows that the crash lost, and refusing it could fail a correct sink. Attempts that share a client also
 * share a process, so the crash then takes the others too. That is lawful whoever sent the request.
 *
 * --- Shared clients ---
 *
 * Each attempt of a subtask gets its own endpoint, by which sinkproof knows whose a request is. You
 * can still keep one client in a static field or a module variable. A trace may then name the wrong
 * subtask, and a crash of one subtask takes all that share the client.
 *
 * --- Child processes ---
 *
 * A process that the sink starts runs in real time, and has the same reach. The check ends if such
 * a process connects to an endpoint, or lives for more than five seconds. sinkproof can miss a
 * connection that is given up within about 100 ms. */
#ifndef SIM_HOSTED_ATTEMPTS_OWNERSHIP_H
#define SIM_HOSTED_ATTEMPTS_OWNERSHIP_H

#include "sim/process/driver/attempt.h"

/* What was observed when a request arrived. A borrower has not used its own endpoint. */
struct request_origin {
    enum attempt_state owner; /* of the endpoint */
    bool has_live_cause;      /* nothing but input to a live attempt has woken the child */
    bool has_live_borrower;
    bool has_crashed_borrower; /* whose clean-up is still running */
};

enum ownership {
    OWNERSHIP_REFUSE = 0,
    OWNERSHIP_SERVE,
    OWNERSHIP_END_PROCESS, /* and refuse */
};

enum ownership ownership_decide(struct request_origin origin);

#endif
