/* A violation in the lines that a person acts on, whatever the format they stand in: verdict, subject,
 * the minimal choices in words, the event that decided, the command that replays it. */
#ifndef REPORTS_FAILURE_H
#define REPORTS_FAILURE_H

#include "reports/records.h"

/* Lines of a record's chain, and of one violation in all, without its notes and exception. */
#define REPORT_CHAIN_LINES   16u
#define REPORT_FAILURE_LINES (14 + REPORT_CHAIN_LINES)

/* What a line is about, for a format that sets them apart. */
enum failure_part {
    FAILURE_PART_PLAIN = 0,
    FAILURE_PART_BROKEN,
    FAILURE_PART_COMMAND,
};

/* Takes each line, without its end, and with its indent; it holds no control character. */
typedef void failure_line(void *context, enum failure_part part, const char *line);

void failure_lines(const struct report_violation *violation, void *context, failure_line *take);

/* Only the id and the triggers. */
void failure_id_lines(const struct report_violation *violation, void *context, failure_line *take);

/* Only the replay command and the line that accepts it. */
void failure_copy_lines(const struct report_violation *violation,
                        void *context,
                        failure_line *take);

/* Only the latter, which it must have. */
void failure_accept_line(const struct report_violation *violation,
                         void *context,
                         failure_line *take);

/* Only the lines about the sink's own code. */
void failure_code_lines(const struct report_violation *violation,
                        void *context,
                        failure_line *take);

/* The same in one line, where there are too many. */
void failure_brief(const struct report_violation *violation, void *context, failure_line *take);

/* Whether a violation is an earlier one of the list as another oracle sees it. Reports for people
 * show one cause once; JSON and JUnit keep an entry for each oracle. */
bool failure_repeats(const struct report_violation *violations, size_t index);

/* Whether a subject is of a kind that messages do not name. */
bool failure_needs_subject(const char *subject);

#define FAILURE_FINGERPRINT_SIZE 33

/* What stays the same of a violation wherever it is found again: a digest of scenario, oracle, subject
 * and the entries of its tape. Neither seed nor build nor place is in it. */
void failure_fingerprint(const char *scenario,
                         const struct report_violation *violation,
                         char fingerprint[FAILURE_FINGERPRINT_SIZE]);

bool report_violation_breaks(const struct report_violation *violation, const char *oracle);

#endif
