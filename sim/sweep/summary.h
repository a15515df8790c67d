/* What many runs of one scenario add up to, and what may be concluded from it (DESIGN section 5).
 * Plain values: a summary lies in memory shared between processes. Adding is associative, and
 * summaries taken in the order of seeds give the same sum however the seeds were cut. */
#ifndef SIM_SWEEP_SUMMARY_H
#define SIM_SWEEP_SUMMARY_H

#include "reports/records.h"
#include "reports/story/cause/cause.h"
#include "reports/story/cause/culprit.h"
#include "scenarios/read/load/scenario.h"
#include "sim/os/status.h"
#include "sim/os/text.h"
#include "sim/sweep/accepted.h"
#include "sim/sweep/behaviour.h"

#define SUMMARY_ORACLES_ALL UINT64_MAX

#define SUMMARY_FINDING_MAX  64
#define SUMMARY_QUESTION_MAX 24 /* further ones are asked once these are answered */
#define SUMMARY_MARK_MAX     128
#define SUMMARY_TALLY_MAX    256

/* Below so many counted runs a sweep is a spot check: it asks for no kinds, crashes or marks. */
#define SPOT_CHECK_BELOW 500
/* Counted runs in which each fault kind of the menu must have fired: one in KIND_RUNS_SHARE of the
 * budget, but no more than KIND_RUNS and no fewer than one. */
#define KIND_RUNS       100
#define KIND_RUNS_SHARE 100

/* The violation at the lowest seed that has a cause. Where causes are not looked for, and for a crash or
 * hang, it is that of an oracle on a kind of subject. */
struct summary_finding {
    uint64_t seed;
    uint64_t oracles; /* bit per oracle that the same run broke, with this cause if it has one */
    uint64_t subject;
    uint8_t oracle;
    uint8_t subject_kind;
    uint8_t class; /* enum finding_class; none for a crash or hang */
    char message[ORACLE_MESSAGE_SIZE];
    char cause[CAUSE_ID_SIZE];    /* its id, or empty */
    char title[CAUSE_TITLE_SIZE]; /* of its cause */
    struct triggers triggers;     /* of all its runs, apart from accepted ones */
    uint64_t trigger_digest;      /* of those at this seed */
    nanos delay_min;              /* of its runs */
    uint8_t severity;
    uint8_t hazard;     /* enum hazard */
    bool is_slow;       /* see reproducer_was_slow */
    uint8_t probe;      /* from 1, if a stage of `check` found it; its seed is then 0 */
    uint64_t runs;      /* with this cause */
    uint64_t last_seed; /* with it, in case the first does not repeat; 0: unknown */
};

/* How often the cause of an entry of the accepted findings occurred. */
struct summary_accepted {
    uint64_t runs;
    uint64_t first_seed;
    nanos delay_min;
    struct triggers triggers;
    bool is_answer; /* to a question that arose; it then counts no runs */
};

/* An open question is a finding that breaks no oracle. Its words are kept in case its run does not repeat. */
struct summary_question {
    struct summary_finding finding;
    struct kept_question words;
};

struct summary {
    uint64_t runs;
    uint64_t counted; /* runs with a verdict in which something happened */
    uint64_t vacuous;
    uint64_t refused;
    uint64_t limited;
    uint64_t excused; /* counted, and some oracle could not judge */
    uint64_t violating;
    uint64_t violating_by[SUMMARY_ORACLE_COUNT];
    uint64_t idle; /* counted, with no record written or rejected and no failed job */
    uint64_t events;
    uint64_t digest;     /* sum over runs */
    uint64_t completing; /* counted, with a completed checkpoint */
    uint64_t crash_runs; /* counted, with a crash and a restore */
    uint64_t pct_runs;   /* scheduled by priorities; of these the most: */
    uint32_t pct_chains; /* told apart */
    uint64_t crash_points_hit;
    uint64_t crash_points_seen;
    uint64_t kind_runs[FAULT_KIND_COUNT];
    struct report_tried tried;
    uint64_t tallies[SUMMARY_TALLY_MAX]; /* whatever the caller of a sweep counts */
    struct behaviour behaviour;          /* of counted runs */
    uint64_t limit_seed;
    char limit[ORACLE_MESSAGE_SIZE];
    char refusal[ORACLE_MESSAGE_SIZE];
    uint64_t accepted_runs; /* violating, with accepted causes only */
    uint64_t cut_short;     /* of these, runs in which the job did not finish */
    struct summary_accepted accepted[ACCEPTED_MAX];
    uint64_t broken_by_causes; /* bit per oracle that a cause broke which is not accepted */
    uint32_t finding_count;    /* accepted causes are not among these */
    struct summary_finding findings[SUMMARY_FINDING_MAX];
    uint32_t question_count; /* answered ones are not among these */
    bool has_answer;
    struct summary_question questions[SUMMARY_QUESTION_MAX];
};

/* A mark that an oracle's ok needs. */
struct summary_mark {
    const char *oracle;
    const struct mark *mark;
};

/* The marks that the oracles of a scenario name. */
struct summary_marks {
    uint32_t count;
    struct summary_mark items[SUMMARY_MARK_MAX];
};
void summary_marks_of(const struct run_config *config, struct summary_marks *marks);

/* Add a run. Returns the bits of the oracles it broke. */
uint64_t summary_add(struct summary *summary, uint64_t seed, const struct result *result);

/* The same without its findings, which one of the next two functions must add. */
void summary_add_counts(struct summary *summary, uint64_t seed, const struct result *result);

/* Returns the bits of the oracles that were broken by causes which are not accepted. */
uint64_t summary_add_causes(struct summary *summary,
                            uint64_t seed,
                            enum run_end end,
                            const struct causes *causes,
                            const struct accepted *accepted);
void summary_add_violation(struct summary *summary,
                           uint64_t seed,
                           uint64_t oracles,
                           const struct result_finding *found);

/* Add a question, whose finding has its triggers and delay. It stays open for the triggers that no entry answers. */
void summary_add_question(struct summary *summary,
                          const struct summary_question *question,
                          const struct accepted *accepted);

/* The finding of one run with this cause. */
struct summary_finding summary_finding_of(uint64_t seed, const struct cause *cause);

/* Whether another finding of the summary includes this one (cause_includes), so that it needs no report. */
bool summary_covers(const struct summary *summary, const struct summary_finding *finding);

/* Add the triggers of the finding with an id, and of those that it includes. */
void summary_add_triggers(const struct summary *summary, const char *id, struct triggers *triggers);

/* Whether two findings have the same cause, or else the same oracle and kind of subject. */
bool summary_finding_is_same(const struct summary_finding *a, const struct summary_finding *b);
bool summary_has(const struct summary *summary, const struct summary_finding *finding);

/* Add how far a run went. */
void summary_add_extent(struct summary *summary,
                        const struct scenario *scenario,
                        const struct world *world,
                        const struct result *result);

/* Add a run that took its process with it: oracle is SUMMARY_ORACLE_CRASH or _HANG. */
void summary_add_lost(struct summary *summary, uint64_t seed, uint8_t oracle, const char *message);

/* What to say of such a run. signal: 0 when it left by itself. */
void summary_loss_message(char message[ORACLE_MESSAGE_SIZE],
                          bool is_hang,
                          int signal,
                          nanos hang_after);

/* Add a run that came to no verdict because a limit ended it. */
void summary_add_limit(struct summary *summary, uint64_t seed, const char *message);

/* Add a later summary. */
void summary_join(struct summary *summary, const struct summary *later);

/* The finding to report of those of the run whose first finding has this index: the first of the most
 * severe class. */
const struct summary_finding *summary_leading_finding(const struct summary *summary,
                                                      uint32_t first);

/* Whether any run broke one of these oracles, other than by an accepted cause. */
bool summary_breaks(const struct summary *summary, uint64_t oracles);

/* The kinds of the menu that some site can offer here: the profile licenses an outcome of theirs,
 * and the job, its options and the services leave room for it. A bit per kind. */
uint32_t summary_kinds_offered(const struct run_config *config);

/* "exactly-once-write"; "crash"; and back: ERR_OK or ERR_NOT_FOUND. */
const char *summary_oracle_name(uint8_t oracle);
MUST_USE enum err summary_oracle_parse(const char *name, uint8_t *oracle);

/* The oracles that --stop-at names, which was checked: none, one, or all for "any". A harm has a
 * bit of its own among them, which only findings with a cause set. A library's hazard does not break
 * "any" or a harm, so that the search goes on to the user's own bugs. */
uint64_t summary_stop_oracles(const char *name_or_null);

/* The harm with this name, as in the first word of an id; or SEVERITY_NONE. */
enum severity summary_harm_named(const char *name_or_null);

/* "record 17". */
char *summary_subject(struct text_pool *texts, uint8_t subject_kind, uint64_t subject);

/* How a summary is judged. */
struct summary_demand {
    enum report_verdict expected;
    const char *expected_oracle; /* that must see an expected failure; empty: any */
    uint32_t kinds;              /* that can fire: summary_kinds_offered */
    uint32_t optional_kinds;     /* of these, those that the scenario does not name one by one */
    const struct summary_marks *marks;
    const struct scenario *scenario_or_null; /* for its catalogue of marks */
    const struct report_count *must;         /* marks that it must reach, "scenario: mark" */
    size_t must_count;
    uint64_t must_after; /* in so many runs: its own number of seeds */
    uint64_t budget;     /* counted runs asked for; 0: at least half of those made */
    uint64_t oracles;    /* bits of those whose violations count; SUMMARY_ORACLES_ALL */
    bool one_run;        /* a tape, not a sweep: no coverage is asked for */
    bool is_claim;       /* asks for crashes and marks, too */
};

/* What a scenario asks for by itself: all of its oracles count. */
struct summary_demand summary_demand_of(const struct scenario *scenario,
                                        const struct summary_marks *marks);

/* Fill the record's counts, kinds, marks, shortfalls and verdict; texts go to the pool. The
 * violations are left to the caller. */
void summary_judge(const struct summary *summary,
                   const struct summary_demand *demand,
                   struct text_pool *texts,
                   struct report_run *run);

/* The exit status that a judged sweep asks for. */
enum status summary_status(const struct report_run *run);

/* Void the verdict of a judged sweep. */
void summary_doubt(struct report_run *run, struct text_pool *texts, const char *why);

/* A bit for each oracle with a finding in the result. */
uint64_t summary_broken_oracles(const struct result *result);

#endif
