/* Writes and names entries of a journal without a world, for tests. */
#ifndef SIM_CORE_HISTORY_JOURNAL_TESTKIT_H
#define SIM_CORE_HISTORY_JOURNAL_TESTKIT_H

#include "sim/core/history/journal.h"

/* Append a copy; returns its position from 0. */
static inline uint32_t journal_append(struct journal *journal, const struct journal_entry *entry)
{
    CHECK(entry->kind != JOURNAL_NONE);
    CHECK(entry->kind < JOURNAL_KIND_COUNT);
    const uint32_t position = journal->count;
    journal_copy(journal_place(journal), entry);
    journal_publish(journal);
    return position;
}

/* "host_accepted". */
static inline const char *journal_kind_name(uint32_t kind)
{
    static const char *const kind_names[] = {
#define X(constant, name, sentence) [constant] = (name),
#include "sim/core/history/journal_kinds.def"
#undef X
    };
    CHECK(kind < ARRAY_COUNT(kind_names));
    return kind_names[kind];
}

#endif
