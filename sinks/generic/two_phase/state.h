/* What the two-phase commit sink stores in checkpoints, and how it names its transactions.
 *
 * Both frames are big-endian, start with a version and end with a checksum of what precedes it:
 *   committable    u32 1, u64 records, u64 producer id, u32 epoch, u8 size, 0, name, 0, u32 checksum
 *   writer state   u32 1, u64 job, u32 attempt, u32 parallelism, u32 subtask, u64 number, u32 checksum */
#ifndef SINKS_GENERIC_TWO_PHASE_STATE_H
#define SINKS_GENERIC_TWO_PHASE_STATE_H

#include "sinks/base/bytes.h"
#include "sinks/base/err.h"

#define TWO_PHASE_NAME_MAX   199u /* PostgreSQL's limit, the lowest of the three targets */
#define TWO_PHASE_PREFIX_MAX 128u /* leaves room for the longest id */
#define TWO_PHASE_FRAME_MAX  (TWO_PHASE_NAME_MAX + 31u)

/* The bits of two_phase_id.job that come from the job id. A writer draws the others when it opens,
 * because a deployment may fix the job id, and each submission counts its attempts from 1 again. */
#define TWO_PHASE_JOB_ID_BITS UINT64_C(0xffffffff00000000)

/* Unique to one transaction, for ever. As writer state it is the id of the next transaction: the
 * checkpoint owns the lower numbers of the same attempt and subtask. */
struct two_phase_id {
    uint64_t job; /* see TWO_PHASE_JOB_ID_BITS */
    uint32_t attempt;
    uint32_t parallelism;
    uint32_t subtask;
    uint64_t number;
};

/* A transaction; once it is prepared, the committable. */
struct two_phase_transaction {
    struct bytes name; /* transactional id, temporary path or xid */
    uint64_t records;
    uint64_t producer_id; /* of a broker */
    uint32_t epoch;
};

/* Write PREFIX JOB-ATTEMPT-PARALLELISM-SUBTASK-NUMBER. */
void two_phase_name_write(struct bytes prefix,
                          const struct two_phase_id *id,
                          struct byte_writer *writer);
/* False for any name that two_phase_name_write cannot produce with this prefix. */
MUST_USE bool two_phase_name_parse(struct bytes prefix, struct bytes name, struct two_phase_id *id);

/* The writers must be empty and hold TWO_PHASE_FRAME_MAX bytes. A decoded name points into the
 * frame. ERR_OK, ERR_TRUNCATED, ERR_VERSION, ERR_CORRUPT, ERR_INVALID. */
void two_phase_id_encode(const struct two_phase_id *id, struct byte_writer *writer);
MUST_USE enum err two_phase_id_decode(struct bytes frame, struct two_phase_id *id);
/* Returns the name as it stands in the frame. */
struct bytes two_phase_transaction_encode(const struct two_phase_transaction *transaction,
                                          struct byte_writer *writer);
MUST_USE enum err two_phase_transaction_decode(struct bytes frame,
                                               struct two_phase_transaction *transaction);

uint64_t two_phase_id_digest(uint64_t digest, const struct two_phase_id *id);

#endif
