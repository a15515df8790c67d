/* What each message of a run still lacks, by the reference. */
#ifndef SIM_JUDGE_LEARNED_ACCOUNT_H
#define SIM_JUDGE_LEARNED_ACCOUNT_H

#include "sim/judge/learned/letters.h"
#include "sim/judge/learned/totals.h"

struct account_line {
    struct copy *copies; /* the last written first */
    uint32_t first_written_at;
    /* As of the last account_update. */
    const struct effect *missing_or_null; /* the first */
    const struct copy *garbled_or_null;   /* in place of an effect */
    bool is_complete;
    bool is_dead_letter; /* it has a complete one, or one that makes up for an effect */
    bool is_diverted; /* the source has let it go, and that letter is all there is of an effect */
    bool is_in_declared_place; /* the places that --dead-letters names have enough of it */
    bool is_waiting;           /* what it lacks is still in the worker's own outbox or inbox */
    bool is_skipped;           /* in favour of a later message of its key */
    /* The last write that made a further copy of an effect. */
    const struct copy *repeat_or_null;
    uint32_t repeat_count;
    bool is_repeat_reported;
    /* private: of the first record of a key */
    const struct copy **newest; /* by kind: that was ever stored, of the latest message */
};

struct account {
    const struct reference *reference;
    struct holdings *run;
    bool has_other_values;      /* than its samples, so only presence is judged */
    struct account_line *lines; /* by record */
    struct copy *unmarked;      /* as in struct final_state */
    const struct copy *
        *repeats;  /* by kind: the last further copy, whatever the guarantee; or NULL */
    bool is_stale; /* set when the run has changed */
    /* As of the last account_update; by measure. */
    struct tally_reading *readings;
    enum tally_verdict *verdicts;
    /* private */
    struct tally tally;
    struct pool_index *current_rows; /* struct current_row, by place */
    bool is_short[WORKER_SAMPLES_MAX];
    bool is_behind[WORKER_SAMPLES_MAX];
};

/* It lives in the run's pool. */
struct account *account_create(const struct reference *reference, struct holdings *run);

/* Call for each new holding. True if it is older than a version of its key that was stored before. */
bool account_add(struct account *account, const struct holding *holding);

void account_update(struct account *account);

/* As audit_is_stored. */
bool account_is_stored(struct account *account, record_id record);

/* As audit_is_waiting. */
bool account_is_waiting(struct account *account, record_id record);

/* Whether no later delivery will change a row that is there, and its message is a good one. */
bool account_is_final(const struct account *account, const struct copy *row);

/* Whether a message is a good one, and has all its effects. */
bool account_is_ordinary(const struct account *account, record_id record);

/* Whether that is so of all messages that were delivered, and the source has let them go. */
bool account_is_plain(const struct account *account);

/* Whether the source has let go of all good messages that it has delivered. */
bool account_is_settled(const struct account *account);

/* Whether the messages of its key have come as in a twin, up to this one. */
bool account_has_past_of_twin(const struct account *account, record_id record);

/* A follower's row has the values of the earlier messages of its entity only when those are done. */
bool account_is_entity_settled(const struct account *account, record_id record);

struct letters account_letters(const struct account *account, record_id record, bool are_strays);

/* The last copy of an effect of a message, whether or not it is still there; or NULL. */
const struct copy *
account_last_copy(const struct account *account, record_id record, const struct effect *effect);

/* Of the latest message with a record's key that was ever stored as this kind; or NULL. */
const struct copy *
account_newest(const struct account *account, record_id record, const struct effect_kind *kind);

/* A copy of another message in what has replaced this one; or NULL. */
const struct copy *account_successor(const struct account *account, const struct copy *copy);

#endif
