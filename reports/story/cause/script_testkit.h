/* Builds a finished run from a line of words, so that a test of the diagnosis needs no program.
 *
 * Each word adds one journal entry, and its digits are records or a checkpoint. For example,
 * "read1 send1:Produce denied release1" delivers record 1, sends it in a Produce request, gets
 * PERMISSION_DENIED, and acknowledges it. A word that begins with a plus changes the run, the finding
 * or the previous entry. "send,ok*3" repeats its words. script_testkit.c lists all words.
 *
 * The finding is about record 1, at the last entry. For FINDING_FINAL_VALUE, records 1, 2 and 3 have
 * one key, record 3 deletes it, and the finding is about the record that was read last. */
#ifndef REPORTS_STORY_CAUSE_SCRIPT_TESTKIT_H
#define REPORTS_STORY_CAUSE_SCRIPT_TESTKIT_H

#include "reports/story/journal/transcript.h"
#include "sim/core/result.h"

#define SCRIPT_MESSAGE "as the oracle says"

struct script;

struct scripted_run {
    struct traced_run run;
    const struct finding *finding;
    const struct result *result; /* with the first violation */
};

/* "LOSS" gives FINDING_LOSS. */
enum finding_class script_class(struct bytes name);

struct script *script_create(void);
void script_destroy(struct script *script);

/* The result is valid until the next call. An unknown word fails a CHECK. */
struct scripted_run script_play(struct script *script, enum finding_class class, const char *text);

#endif
