/* The file of a saved failure: a scenario with its tape, and what it records of the check that saved it.
 *
 * `check` replays a saved failure with the present flags, contract and conditions, and never
 * replaces one that still fails. If it passes only because those have changed, the report says what
 * it needs.
 *
 * A failure is saved as soon as it occurs, in a file that ends in `-unshrunk.json`, so it survives
 * even SIGKILL.
 *
 * If the folder is full or read-only, the failure is saved in a temporary folder, which the next
 * check removes. The status is still 1. */
#ifndef SIM_CHECK_FINDINGS_SAVED_H
#define SIM_CHECK_FINDINGS_SAVED_H

#include "sim/check/findings/saved_terms.h"
#include "sim/sweep/summary.h"

/* What a report says of a failing run that the run itself does not show. */
struct saved_notes {
    const char *settings_or_null;
    const char *value;  /* the awkward value that it needs, or "" */
    const char *remedy; /* of the probe that it came from, or "" */
};

enum saved_kind {
    SAVED_NO_FAILURE = 0, /* a result, or a scenario without a tape */
    SAVED_OF_THIS_SINK,
    SAVED_OF_OTHER_TABLE, /* of the same SQL file */
    SAVED_OF_OTHER_SINK,
    SAVED_OF_LIFTED_CONDITION, /* by --without each */
};

/* The texts live in the session's pool. Older files lack some, which are then empty. */
struct saved_about {
    enum saved_kind kind;
    const char *owner;    /* the sink or program that it is of; the rest is only for this sink */
    bool has_same_inputs; /* as this check, apart from the sink's code and the version */
    uint64_t seed;
    const char *cause; /* the id that it was shrunk for */
    struct saved_terms terms;
    struct saved_notes notes;
};

/* The scenario file of a recipe and a tape. The caller owns the result. */
json_t *saved_json(struct generator *generator, const struct pick *recipe, const struct tape *tape);

/* Record in a file that is about to be saved which check made it. */
void saved_stamp(struct generator *generator,
                 json_t *scenario,
                 const struct pick *recipe,
                 struct saved_notes notes,
                 const struct summary_finding *finding);

/* NULL if the file cannot be read or parsed. The caller owns the result. */
json_t *saved_load(const char *path);

/* The id of the finding that a file was saved for; empty if it names none. */
const char *saved_cause(struct text_pool *texts, const char *path);

/* Whether a file that saved_load() cannot parse was a saved failure, by its name or what is left of it. */
bool saved_is_damaged(struct text_pool *texts, const char *path);

struct saved_about saved_about_of(struct generator *generator, json_t *scenario);

/* Whether a file has this very scenario. */
bool saved_is_same(const char *path, json_t *scenario);

#endif
