/* The flags by which serve is told what a contract tells check. */
#ifndef SIM_SERVE_DECLARATIONS_H
#define SIM_SERVE_DECLARATIONS_H

#include "scenarios/read/contracts/declarations.h"
#include "scenarios/read/options.h"
#include "scenarios/read/records/keys.h"

enum row_mark {
    ROW_VALID = 0,
    ROW_BAD,
    ROW_SKIPPED,
    ROW_REJECTED,
    ROW_MARK_COUNT,
};

/* A text is empty if its flag is not given. */
struct served_declarations {
    enum hosted_changelog changelog;
    enum hosted_policy policy;
    const char *dead_letters;
    const char *route_by;
    struct field_names routes; /* each value, with its destination as the stored name */
    struct field_names added;
    struct bytes rows[ROW_MARK_COUNT]; /* the content of each file */
};

/* "--bad-rows", and so on. */
const char *served_declarations_flag(enum row_mark mark);

/* Put the files of those flags into the settings. False after a line on standard error. */
MUST_USE bool served_declarations_load(json_t *json, const struct options *options);

/* The settings are borrowed. ERR_OK, ERR_INVALID. */
MUST_USE enum err served_declarations_read(struct reader *reader,
                                           struct text_pool *pool,
                                           const json_t *json,
                                           struct served_declarations *declared);

#endif
