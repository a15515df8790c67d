#include "sim/hosted/observers/holders.h"

#include "reports/story/facts/chain.h"
#include "reports/story/journal/message_text.h"
#include "reports/story/journal/trace_text.h"
#include "sim/core/result.h"

#define TEXT_SIZE_MIN 6u /* a shorter one may be in a state by chance */

/* `snapshots` are the numbers of those to search. */
static void ask(struct hosted *hosted, struct bytes text, json_t *snapshots)
{
    if (text.size >= TEXT_SIZE_MIN && bytes_is_utf8(text)) {
        hosted_say(hosted,
                   json_pack("{s:s,s:s%,s:O}",
                             "op",
                             "holders",
                             "text",
                             text.data,
                             text.size,
                             "snapshots",
                             snapshots));
    }
}

/* Any committable may name the destination, so that name does not show where a record is. */
static bool is_destination(const struct hosted_declarations *declared, struct bytes name)
{
    bool is = false;
    for (uint32_t i = 0; i < declared->destination_count; i++) {
        is |= bytes_equal(name, bytes_of_text(declared->destinations[i]));
    }
    return is;
}

static void ask_about(struct hosted *hosted, record_id record)
{
    const struct world *world = hosted->run.world;
    const struct transcript *transcript = transcript_of_run_or_null(world);
    const struct traced_run run = {&hosted->run.texts, world, transcript};
    const struct chain chain = chain_of_record(&run, record);
    const bool stages = hosted->type.sink.committer_kind != SINK_COMMITTER_NONE;
    uint32_t handed = 0;
    for (uint32_t at = 0; at < world->journal->count; at++) {
        const struct journal_entry *entry = trace_entry(&run, at);
        handed = entry->kind == HOST_RECORD && entry->record == record ? at : handed;
    }
    json_t *completed = json_array();
    for (uint32_t at = handed; at < world->journal->count; at++) {
        const struct journal_entry *entry = trace_entry(&run, at);
        if (entry->kind == HOST_CHECKPOINT_COMPLETED) {
            (void)json_array_append_new(completed, json_integer(entry->checkpoint));
        }
    }
    /* In the order of the record's way, since the last answer counts. */
    ask(hosted, transcript->log->records[record - 1].record.key, completed);
    for (uint32_t at = handed; stages && at < world->journal->count; at++) {
        const struct journal_entry *entry = trace_entry(&run, at);
        if (entry->kind == WIRE_ISSUED && chain.carries[entry->request]) {
            const struct bytes target = chain_target_of(&transcript_at(transcript, at)->message);
            if (!is_destination(&hosted->type.declared, target)) {
                ask(hosted, target, completed);
            }
        }
    }
    json_decref(completed);
}

void holders_ask(struct hosted *hosted, const struct result *result)
{
    if (!hosted->type.can->keeps_state || transcript_of_run_or_null(hosted->run.world) == NULL ||
        result->end != RUN_END_COMPLETE) {
        return;
    }
    for (uint32_t i = 0; i < result->finding_count; i++) {
        if (result->findings[i].finding.class == FINDING_LOSS &&
            result->findings[i].finding.record != 0) {
            ask_about(hosted, result->findings[i].finding.record);
            return;
        }
    }
}

void holders_hear(struct hosted *hosted, json_t *reply)
{
    const char *text = NULL;
    const char *operators = NULL;
    int snapshot = 0;
    if (json_unpack(reply,
                    "{s:s,s:s,s:i}",
                    "text",
                    &text,
                    "operators",
                    &operators,
                    "snapshot",
                    &snapshot) == 0) {
        const char *sentence =
            text_format(&hosted->scratch,
                        "%s was last in the state of \"%s\", at checkpoint %d",
                        message_short_name(&hosted->scratch, bytes_of_text(text), 1),
                        operators,
                        snapshot);
        WORLD_DETAIL(hosted->run.world,
                     .text = bytes_of_text(sentence),
                     .data = json_string_bytes(json_object_get(reply, "between")));
    }
}
