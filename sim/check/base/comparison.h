/* `check --base`: the part of one check that knows the earlier build.
 *
 *   build.c       from the flag to the options that start the base
 *   listing.c     compares the two builds
 *   opened.c      the files that their runs have opened
 *   folders.c     lists and compares files
 *   lines.c       compares sources in JavaScript and Go
 *   change.c      the changed methods, and which of their lines a run has reached
 *   ledger.c      what all checks of a command know, and the questions about lines that never ran
 *   pilot.c       the seeds that both builds run
 *   peer.c        the base's process
 *   comparison.c  steers the search by the seeds that differ
 *   cells.c       which cells of the checklist each build runs first
 *   reactions.c   asks about cells with a worse reaction than the base's
 *   rows.c        asks about what is stored without faults, with stored.c and row_differences.c
 *   settings.c    searches again with settings from the code, by setting_names.c and setting_trial.c
 *   ask.c         the questions of reactions.c and rows.c
 *   parting.c     where the run of a finding leaves that of the base
 *   conclusion.c  restores the base's state, and completes the result
 *   choice.c      chooses the checks, and reports those that the change has no effect on
 *
 * A different digest only steers the search. It is never a verdict. */
#ifndef SIM_CHECK_BASE_COMPARISON_H
#define SIM_CHECK_BASE_COMPARISON_H

#include "sim/check/base/cells.h"
#include "sim/check/base/peer.h"
#include "sim/check/check.h"
#include "sim/sweep/sweep.h"

struct comparison {
    struct change_ledger *ledger;
    struct base_peer
        *peer_or_null; /* NULL in the check of the upgrade, which has the base as its old side */
    const char *why_ends_or_null; /* the check needs no search of its own */
    bool is_base_stateless;
    uint32_t compared; /* seeds */
    struct seed_list differing;
    struct code first_code; /* what had run before the search */
    struct code base_code;  /* what the base has run */
    struct base_cells cells;
    const char *setting_or_null;           /* of the search in progress */
    const char *settings;                  /* that were searched, each after a comma */
    const char *untried_settings;          /* likewise, although changed code reads them */
    bool lacks_rows;                       /* no input was the same for both builds */
    struct seed_list chosen;               /* in place of the default budget, unless it is empty */
    const char *problem_or_null;           /* why the base cannot be run */
    struct check_subject *upgrade_or_null; /* its texts are in the result */
    /* private */
    struct base_peer peer;
    const struct accepted *accepted;
};

/* Before the check opens its subject. */
void comparison_open(struct comparison *comparison, const struct options *options);
void comparison_close(struct comparison *comparison);

/* Before the stages: run the pilot, and steer the generator. */
void comparison_run(struct comparison *comparison,
                    struct generator *generator,
                    const struct accepted *accepted);

/* Take in the lines that the new build has run, and the files that either build has opened. */
void comparison_see_code(struct comparison *comparison, const struct code *code);

/* Add the findings of a further search to the check's run, which has none. A bug of the base alone is no reason to
 * reject a change, which may well be its fix. With `needs_sound_base`, neither is a bug of both. */
void comparison_take_findings(struct text_pool *texts,
                              const struct report_run *further,
                              bool needs_sound_base,
                              struct report_run *run);

/* After a search without a finding: ask about what the base does otherwise. That is a stored row, a reaction, or an
 * accepted finding that it has less often. The base also looks for the lines that the change removes.
 * `code` is what the search ran. */
void comparison_compare_behaviour(struct check *check,
                                  const struct code *code,
                                  const struct report_run *run);

#endif
