/* contract: the rules of sinks/sink.h that a host can see broken.
 *
 * Judged at every entry in which the host says so: two answers to one barrier, an answer for an
 * unknown token, a send after closed, memory that is still out at the end, and the like. The host
 * detects them while it drives the sink; the rule's name is the message.
 *
 * Claims: every sink's (O24). Mutants that must trip it: a writer that leaks when its creation fails
 * half way or its close does (m-ct-15, m-ct-16), a send after close (m-cs-17).
 * Not to be flagged: cancels after close; answers that come for what a dead attempt had sent. */
#include "sim/core/ledger/oracle_ledger.h"
#include "sim/core/ledger/oracle_set.h"

#include <inttypes.h>

/* FW14: Flink does not flush a writer at barriers after the end of input. The engine delivers them
 * for the snapshot, so a record that is first written there would be lost in a real job. A hosted
 * sink gets only snapshotState there, as it does in Flink. */
static void on_effect(struct judge *judge, const struct journal_entry *entry, uint32_t position)
{
    const struct ledger_request *request = ledger_request(judge->ledger, entry->request);
    if (entry->record == 0 || request == NULL || !request->after_end || judge->world->served) {
        return;
    }
    const struct ledger_record *equal = ledger_kin(judge->ledger, entry->record);
    if (equal->stored <= equal->members) {
        judge_violation(judge,
                        (struct violation){
                            .class = FINDING_LOSS, .position = position, .record = entry->record},
                        "{record} was only sent at a checkpoint after the end of input, where "
                        "Flink does not flush the writer");
    }
}

static void
on_entry(void *state, struct judge *judge, const struct journal_entry *entry, uint32_t position)
{
    (void)state;
    if (entry->kind != HOST_CONTRACT) {
        on_effect(judge, entry, position);
        return;
    }
    if (entry->code == CONTRACT_CLOSE_THREW) {
        judge_violation(judge,
                        (struct violation){.class = FINDING_CONTRACT,
                                           .position = position,
                                           .subject_kind = SUBJECT_LANE,
                                           .subject = entry->lane},
                        "an exception from close failed the finished job, although no request "
                        "was open or failing");
        return;
    }
    if (entry->code == CONTRACT_THREAD_GROWTH || entry->code == CONTRACT_CONNECTION_GROWTH ||
        (entry->code == CONTRACT_LEAK && entry->b != 0)) {
        return; /* no-leak reports these */
    }
    if (entry->code == CONTRACT_CONDITION_BROKEN) {
        const struct bytes text = world_resource_name(judge->world, entry->resource);
        judge_violation(judge,
                        (struct violation){.class = FINDING_SETTINGS,
                                           .position = position,
                                           .subject_kind = SUBJECT_JOB},
                        "%.*s",
                        (int)text.size,
                        (const char *)text.data);
        return;
    }
    judge_violation(judge,
                    (struct violation){.class = FINDING_CONTRACT,
                                       .position = position,
                                       .subject_kind = SUBJECT_LANE,
                                       .subject = entry->lane},
                    "%s (detail %" PRIu64 ")",
                    contract_rule_name(entry->code),
                    entry->a);
}

static const char *const mutants[] = {"m-cs-17", "m-ct-15", "m-ct-16", NULL};
static const uint16_t marks[] = {MARK_NONE};

const struct oracle_type oracle_contract = {
    .name = "contract",
    .sentence = "the sink keeps the rules of its contract with the host",
    .audience = ORACLE_FOR_ALL,
    .harm = HARM_LEAK,
    .is_basic = true,
    .mutants = mutants,
    .marks = marks,
    .needs = EVIDENCE_ALL,
    .kinds = KINDS(HOST_CONTRACT, WORLD_CREATED, WORLD_REPLACED),
    .kinds_unusual = KINDS(WORLD_CREATED, WORLD_REPLACED),
    .on_entry = on_entry,
};
