/* What an oracle found. Programs act on the class, records and resource; the message is for people. */
#ifndef SIM_CORE_LEDGER_FINDING_H
#define SIM_CORE_LEDGER_FINDING_H

#include "sim/core/history/journal.h"

#include <stdarg.h>

enum verdict {
    VERDICT_OK = 0,
    VERDICT_VIOLATION,
    VERDICT_INCONCLUSIVE, /* out of scope or excused: says why */
    VERDICT_NOT_JUDGED,   /* the run lacks its evidence: oracle_not_judged says which */
};

enum subject_kind {
    SUBJECT_NONE = 0,
    SUBJECT_RECORD,
    SUBJECT_IDENTITY,
    SUBJECT_CHECKPOINT,
    SUBJECT_LANE,
    SUBJECT_JOB,
    SUBJECT_EFFECT,
};

enum finding_class {
    FINDING_NONE = 0,
#define X(constant, heading) constant,
#include "sim/core/ledger/finding_classes.def"
#undef X
    FINDING_CLASS_COUNT,
};

/* "data loss"; "" for FINDING_NONE. */
const char *finding_class_heading(uint32_t class);

/* What a message can mention. Its format has the placeholders {record}, {other} and {resource}. */
enum finding_role {
    FINDING_ROLE_NONE = 0,
    FINDING_ROLE_RECORD,
    FINDING_ROLE_OTHER,
    FINDING_ROLE_RESOURCE,
};

#define ORACLE_MESSAGE_SIZE 160
#define FINDING_MENTION_MAX 3

/* The first violation that an oracle recorded. */
struct finding {
    uint8_t verdict;      /* enum verdict */
    uint8_t class;        /* enum finding_class */
    uint8_t subject_kind; /* enum subject_kind */
    uint8_t reader_class; /* whose view was judged */
    uint32_t position;    /* journal position that decided */
    uint64_t subject;     /* record id, identity digest, checkpoint number or lane: stable name of
                              what it is about, kept by shrinking */
    record_id record;     /* that it is about; 0 none */
    record_id other;      /* a second record, such as the one that overtook it; 0 none */
    uint32_t resource;    /* 0 none */
    struct finding_mention {
        uint8_t role; /* enum finding_role */
        uint8_t start;
        uint8_t end;
    } mentions[FINDING_MENTION_MAX];   /* private: places in the message */
    char message[ORACLE_MESSAGE_SIZE]; /* with records and resources by number */
};

/* Write the message: the heading of the class, then the text, cut to fit. Placeholders must precede
 * any argument that holds a user's text. */
void finding_format(struct finding *finding, const char *format, va_list arguments)
    PRINTF_LIKE(2, 0);

/* Writes the name of a record or resource, or nothing to keep its number. */
typedef void
finding_namer(const void *context, enum finding_role role, uint32_t id, struct byte_writer *writer);

/* Write the message with the caller's names for records and resources. */
void finding_render(const struct finding *finding,
                    struct byte_writer *writer,
                    const void *context,
                    finding_namer *name);

#endif
