/* What the parts of a diagnosis share. Each of their sentences states only what the journal shows,
 * never what the sink meant to do. */
#ifndef SCENARIOS_SRC_RUN_STORY_INQUIRY_H
#define SCENARIOS_SRC_RUN_STORY_INQUIRY_H

#include "scenarios/src/run/story/diagnosis.h"

#define SENTENCE_SIZE 400

struct inquiry {
    const struct traced_run *run;
    struct diagnosis diagnosis;
    uint32_t from; /* the entries that count: from the record's last hand-over */
    uint32_t end;  /* up to the one at which the oracle decided */
    uint8_t reader_class;
    const char *covered; /* " and covered by checkpoint 2", or "" */
};

/* The last entry of a kind in the chain, or of any kind for JOURNAL_NONE; else NO_POSITION. */
uint32_t inquiry_last(const struct inquiry *inquiry, enum journal_kind kind);

/* The last request that carried the record before a position, or NO_POSITION. */
uint32_t inquiry_last_write(const struct inquiry *inquiry, uint32_t before);

/* The response to the request that was sent at a position, or NO_POSITION. */
uint32_t inquiry_response(const struct inquiry *inquiry, uint32_t issued);

/* Where the request of an entry was sent, or NO_POSITION. */
uint32_t inquiry_request_of(const struct inquiry *inquiry, uint32_t position);

/* Add the request that was sent at a position to the chain, with its response. */
void inquiry_add_request(struct inquiry *inquiry, uint32_t issued);

/* Settle the deciding step. The request behind it is that of the entry. */
void inquiry_decide(struct inquiry *inquiry, enum step_kind step, uint32_t position);

/* In diagnosis_job.c: a job that fails, hangs or keeps its readers waiting. */
void diagnose_find_failure(struct inquiry *inquiry);
bool diagnose_is_restart_loop(const struct inquiry *inquiry);
void diagnose_add_failure(struct inquiry *inquiry);
void diagnose_stuck(struct inquiry *inquiry);
void diagnose_lock_wait(struct inquiry *inquiry);
void diagnose_stalled_readers(struct inquiry *inquiry);
/* False unless a missing record was stored outside any transaction, behind one that is still open. */
bool diagnose_blocked_write(struct inquiry *inquiry);

/* In diagnosis_loss.c. The second is false if the loss is not one among equal records. */
void diagnose_loss(struct inquiry *inquiry);
bool diagnose_equal_loss(struct inquiry *inquiry);

/* In diagnosis_commit.c: why a record was not committed. Sets `commit` and `circumstances`. */
enum step_kind diagnose_uncommitted(struct inquiry *inquiry);

/* Whether a committer was given anything. A sink that writes at least once may have an idle one. */
bool diagnose_has_commits(const struct inquiry *inquiry);

/* Whether an entry is of a commit call that never returned, so that a later call decided. */
bool diagnose_is_commit_cut(const struct inquiry *inquiry, uint32_t position);

/* In diagnosis_retry.c. Where the writer cancelled a request before its next barrier, or NO_POSITION. */
uint32_t diagnose_find_timeout(const struct inquiry *inquiry, uint32_t write);

/* Whether the record was retried in the background, and its writer ended before the retry after this
 * error was due, with a backoff that doubles. */
bool diagnose_ends_in_backoff(const struct inquiry *inquiry, uint32_t response);

/* In diagnosis_order.c: `newer` is the record that the diagnosed one came after. */
void diagnose_order(struct inquiry *inquiry, record_id newer);
bool diagnose_older_kept(struct inquiry *inquiry);
void diagnose_final_value(struct inquiry *inquiry, record_id shown);

#endif
