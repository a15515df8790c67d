/* The parts of the line that journal_describe writes, for a caller with wording of its own. */
#ifndef SIM_CORE_HISTORY_JOURNAL_TEXT_H
#define SIM_CORE_HISTORY_JOURNAL_TEXT_H

#include "sim/core/history/journal.h"

/* What is NULL keeps the journal's own words. */
struct journal_wording {
    struct journal_names names;
    const char *sentence_or_null;    /* with the places that journal_kinds.def lists */
    const char *record_or_null;      /* the noun of %r */
    const char *committable_or_null; /* all of %i */
};

/* "3.000000000 s" */
void journal_write_time(struct byte_writer *writer, nanos time);

void journal_write_sentence(struct byte_writer *writer,
                            const struct journal_entry *entry,
                            const struct journal_wording *wording);

#endif
