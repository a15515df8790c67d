/* A culprit is the violation that a search keeps, and whose story a report tells.
 *
 * For example, a shorter tape is kept only if its run still has a cause with the same id and
 * triggers. */
#ifndef REPORTS_STORY_CAUSE_CULPRIT_H
#define REPORTS_STORY_CAUSE_CULPRIT_H

#include <stdint.h>

/* The oracles that no judge calls: a worker that died, and one that stood still. Their bits lie
 * above those of oracle_types. */
#define SUMMARY_ORACLE_QUESTION 61 /* stands for a question, which breaks nothing */
#define SUMMARY_ORACLE_CRASH    62
#define SUMMARY_ORACLE_HANG     63
#define SUMMARY_ORACLE_COUNT    64

#define CULPRIT_ANY_RECORD UINT64_C(0) /* no record has this number */

/* What a run is to break again while its tape is changed. */
struct culprit {
    uint8_t oracle; /* index into oracle_types, or SUMMARY_ORACLE_CRASH */
    uint8_t subject_kind;
    uint64_t subject; /* must be the same for records; what else a name stands for changes with the
                         attempt that made it */
    const char *cause_or_null; /* its id; any subject will then do */
    uint64_t trigger_digest;   /* of that cause; 0: any triggers */
};

#endif
