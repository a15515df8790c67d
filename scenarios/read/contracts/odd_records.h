/* workload.odd: every third record has one part that is absent, null, empty, extreme or repeated.
 *
 * Fields and elements are changed in the row, and timestamps when the record is sent. The host of Kafka
 * Connect changes keys, values and headers. */
#ifndef SCENARIOS_READ_CONTRACTS_ODD_RECORDS_H
#define SCENARIOS_READ_CONTRACTS_ODD_RECORDS_H

#include "scenarios/read/contracts/type.h"
#include "sim/core/history/source_log.h"

enum oddity {
    ODD_NONE = 0,
#define ODD(constant, name, part, words) constant,
#include "scenarios/read/contracts/odd_records.def"
#undef ODD
    ODD_COUNT,
};

const char *oddity_name(enum oddity oddity);

/* Such as "a null key". */
const char *oddity_words(enum oddity oddity);

/* Whether the engine can deliver such records, and the contract leaves that part free to vary. */
bool oddity_fits(const struct hosted_type *type, enum oddity oddity);

/* Whether such a record lacks what a sink may need to store it. It may then be dropped, or be stored
 * in any form. */
bool oddity_frees_record(enum oddity oddity);

/* Whether the given record is to be odd. The last of a split never is, so that a row is owed after it. */
bool odd_records_include(const struct source_log *log, uint32_t index, bool come_first);

/* The row of an odd record. */
struct bytes odd_records_row(struct text_pool *pool,
                             const struct hosted_type *type,
                             enum oddity oddity,
                             struct bytes row);

/* The timestamp of a record in milliseconds, or -1 if it has none. */
int64_t odd_records_timestamp(enum oddity oddity, int64_t usual_ms);

#endif
