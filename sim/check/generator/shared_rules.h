/* What the rules for sinks in C and for hosted sinks have in common. A CONDITION macro is the start
 * of a struct wiring_rule: its name, its sentence and when it applies. */
#ifndef SIM_CHECK_GENERATOR_SHARED_RULES_H
#define SIM_CHECK_GENERATOR_SHARED_RULES_H

#define REQUEST_FAULTS "request_lost,answer_lost,applied_later,refused,ambiguous,stream_cut,outage"
#define ENGINE_FAULTS  "checkpoint_aborted,notice_lost,notice_late,crash,restore,zombie"

#define CONDITION_KNOWN_BEHAVIOUR                                                                  \
    .scope = "known-behaviour",                                                                    \
    .condition = "services do only what is documented or has been observed",                       \
    .set = "profile=-|observed*2", .without = "profile=adversary"

#define CONDITION_RESTARTS(addition)                                                               \
    .scope = "restarts", .condition = "the job is restarted as often as faults require" addition,  \
    .without = "engine.restart.attempts=1..3"

#define CONDITION_LATEST_STATE                                                                     \
    .scope = "latest-state",                                                                       \
    .condition =                                                                                   \
        "the job restores its latest checkpoint or savepoint, and the source can replay from it",  \
    .without = "engine.older_restores=true engine.checkpoint.retained=3"

/* These codes state a fact about a resource, so only the service whose rules chose them may give them. */
#define RULE_OWN_ERROR_CODES                                                                       \
    .when = "$errors=own faults.error_code=NOT_FOUND|FAILED_PRECONDITION|ABORTED",                 \
    .set = "faults.error_is_own=true"

#define CONDITION_TIMELY_REQUESTS                                                                  \
    .scope = "timely-requests", .condition = "no request takes effect after its deadline",         \
    .set = "link.late_effect_max=-"

#define CONDITION_SAVEPOINT_RESUMED                                                                \
    .scope = "savepoint-resumed",                                                                  \
    .condition = "a job that fails during stop-with-savepoint is resumed from that savepoint",     \
    .when = "committer!=none engine.savepoint.kind=stop",                                          \
    .set = "engine.savepoint.always_resumed=true"

#define CONDITION_EXACTLY_ONCE_BARRIERS                                                            \
    .scope = "exactly-once-barriers", .condition = "checkpoints run in EXACTLY_ONCE mode",         \
    .when = "guarantee=exactly-once", .without = "engine.barriers=at_least_once"

#endif
