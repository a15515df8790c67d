/* Decides what the findings of the oracles amount to. */
#include "sim/serve/verdict.h"

#include "sim/core/ledger/oracle_set.h"
#include "sim/os/words.h"
#include "sim/serve/comparison.h"
#include "sim/serve/evidence.h"
#include "sim/serve/source.h"
#include "sim/serve/stopping.h"
#include "sim/serve/timeline.h"

#include <inttypes.h>

#define PROGRESS_ORACLE "progress"

/* Why a declaration does not fit the run, or NULL. */
static const char *
why_unfit(const struct backend *backend, const struct judgement *judgement, struct text_pool *pool)
{
    const record_id unrouted = source_find_unrouted(backend);
    if (unrouted != 0) {
        return text_format(pool,
                           "%s has no route; add its value to --routes, or give --destination",
                           records_name(&backend->records, unrouted, pool));
    }
    for (uint32_t i = 0;
         backend->settings->declared.changelog != CHANGELOG_NONE && i < SERVED_COUNT;
         i++) {
        if ((judgement->services >> i & 1) != 0 && served_services[i]->updates == UPDATES_NONE &&
            i != SERVED_INDEX_kafka) {
            return text_format(pool,
                               "--changelog does not apply to %s, which keeps every version",
                               served_services[i]->model->name);
        }
    }
    return NULL;
}

/* Why the findings say nothing about the client, or NULL. */
static const char *why_unusable(const struct backend *backend,
                                const struct judgement *judgement,
                                struct text_pool *pool)
{
    const struct served_settings *settings = backend->settings;
    if (backend->request_count == 0) {
        return "no request reached the server";
    }
    for (uint32_t i = 0; i < SERVED_COUNT; i++) {
        if (served_services[i]->destination_scheme != NULL &&
            backend->services_called == UINT32_C(1) << i &&
            !served_settings_has_scheme_of(settings, i)) {
            return served_services[i]->destination_advice;
        }
    }
    /* It may have tried to write in a way that is not served. */
    if (!backend->has_seen_write &&
        (backend->records.expected.size == 0 || backend->has_unserved)) {
        return "the client sent no write request";
    }
    /* A record that seems to be missing may be in such a write. */
    const bool may_hide = judgement->has_keyless_at_destination && !settings->allows_unjudged &&
                          judgement->missing_count > 0;
    if (backend->records.unreadable_or_null != NULL && (may_hide || judgement->writes == 0)) {
        return text_format(pool,
                           "cannot read %s; %s",
                           backend->records.unreadable_or_null,
                           backend->records.unreadable_is_too_large
                               ? "that is sinkproof's limit, so test with smaller payloads"
                               : "give --decode, or store the key in an attribute or header, and "
                                 "name it with --key FIELD=STORED_NAME");
    }
    if (backend->records.has_empty_payload && may_hide && judgement->writes > 0) {
        return "a write had no payload and no key; for tombstones, give --changelog upserts, or "
               "name the message key, as in "
               "--key id=@key or --key id=@key.id";
    }
    if (judgement->writes == 0 && judgement->keyless.count > 0 && settings->key_or_null != NULL) {
        return text_format(
            pool,
            "no stored record has the key \"%s\"; check --key, which also takes FIELD=STORED_NAME",
            settings->key_or_null);
    }
    if (judgement->writes == 0 && judgement->excluded.count > 0) {
        return text_format(pool,
                           "records were stored only in %s; check --destination",
                           destinations_text(&judgement->excluded, pool));
    }
    /* Only the user knows whether each record belongs in all of them, in one, or in any. */
    if ((judgement->judged.count > 1 && settings->destination_or_null == NULL &&
         settings->declared.routes.count == 0) ||
        (judgement->services & (judgement->services - 1)) != 0) {
        return text_format(pool,
                           "records were stored in %s; name the one to judge with --destination",
                           destinations_text(&judgement->judged, pool));
    }
    return why_unfit(backend, judgement, pool);
}

/* Why a run without a violation is no pass, or NULL. */
static const char *why_incomplete(const struct backend *backend,
                                  const struct judgement *judgement,
                                  struct text_pool *pool)
{
    if (backend->records.expected.size == 0) {
        return "data loss was not judged: name the expected records with --expect FILE --key FIELD";
    }
    for (uint32_t i = 0; i < judgement->result_count; i++) {
        if (judgement->results[i].verdict == VERDICT_INCONCLUSIVE) {
            return judgement->results[i].message;
        }
    }
    if (backend->settings->order_by_or_null != NULL && !judgement->has_order_keys) {
        return text_format(pool,
                           "no expected record has the field \"%s\"; check --order-by",
                           backend->settings->order_by_or_null);
    }
    if (judgement->writes == 0) {
        return "no record was stored";
    }
    if (judgement->has_keyless_at_destination && !backend->settings->allows_unjudged) {
        return "a write to the destination had no key; if that is intended, add --allow-unjudged";
    }
    const char *unknown = comparison_unknown_field(backend);
    if (unknown != NULL) {
        return text_format(
            pool, "no expected record has the field \"%s\"; check --compare", unknown);
    }
    if (backend->has_refused_control) {
        return "a request to the control endpoint was refused";
    }
    return fault_plan_unfired(&backend->plan, pool);
}

static const char *record_name(const struct backend *backend, record_id id, struct text_pool *pool)
{
    return records_name(&backend->records, id, pool);
}

/* The verdict tells the first violation. */
static void add_violation(const struct backend *backend,
                          const struct oracle_result *result,
                          struct text_pool *pool,
                          struct served_verdict *verdict)
{
    if (!lines_contain(verdict->broken, result->reported_as->name)) {
        lines_add(&verdict->broken, pool, result->reported_as->name);
    }
    if (verdict->verdict == REPORT_FAILS) {
        return;
    }
    verdict->verdict = REPORT_FAILS;
    verdict->subject = result->record == 0 ? "job" : record_name(backend, result->record, pool);
    verdict->message = result->message;
    if (result->record != 0) {
        timeline_of_record(backend, result->record, pool, verdict);
    }
    if (result->other != 0 && result->other != result->record) {
        timeline_of_record(backend, result->other, pool, verdict);
    }
    if (result->reported_as != &oracle_at_least_once) {
        return;
    }
    if (records_at(&backend->records, result->record)->mark != ROW_VALID) {
        lines_add(&verdict->notes, pool, "with --on-failure fail, a bad row must fail the client");
    }
    if (result->destroying_request != 0) {
        timeline_of_request(backend, result->destroying_request, pool, verdict);
        lines_add(&verdict->notes,
                  pool,
                  "if records are deleted or overwritten on purpose, add --allow-unjudged");
    }
}

static void list_oracles(const struct backend *backend,
                         const struct judgement *judgement,
                         struct text_pool *pool,
                         struct served_verdict *verdict)
{
    for (uint32_t i = 0; i < judgement->result_count; i++) {
        const struct oracle_result *result = &judgement->results[i];
        if (result->not_judged_or_null != NULL) {
            lines_add(&verdict->not_judged, pool, result->reported_as->name);
            lines_add(&verdict->reasons, pool, result->not_judged_or_null);
        } else if (result->reported_as == result->type) {
            lines_add(&verdict->judged, pool, result->reported_as->name);
        }
        if (result->verdict == VERDICT_VIOLATION) {
            add_violation(backend, result, pool, verdict);
        }
    }
}

static void judge_acknowledgements(const struct effects *effects,
                                   struct text_pool *pool,
                                   struct served_verdict *verdict)
{
    const struct subscriber_custody *custody = &effects->custody;
    if (custody->held_count > 0) {
        lines_add(
            &verdict->notes,
            pool,
            text_format(
                pool,
                "records that are not stored, while their subscription still holds them: %" PRIu32,
                custody->held_count));
    }
    if (custody->early != 0 && verdict->verdict != REPORT_FAILS) {
        const struct oracle_result early = {
            .reported_as = &oracle_at_least_once,
            .record = custody->early,
            .message = text_format(
                pool,
                "data loss if the client crashes: %s was acknowledged before it was stored",
                record_name(effects->backend, custody->early, pool)),
        };
        add_violation(effects->backend, &early, pool, verdict);
        timeline_of_request(effects->backend, custody->early_request, pool, verdict);
    }
}

/* Returns NULL, or why a field could not be compared. */
static const char *judge_fields(const struct effects *effects,
                                bool is_complete,
                                struct text_pool *pool,
                                struct served_verdict *verdict)
{
    const struct backend *backend = effects->backend;
    const char *obstacle = backend->settings->compared.count == 0
                               ? "only keys were compared; see --compare"
                           : backend->records.expected.size == 0 ? "needs the expected records"
                           : !is_complete                        ? "needs a client that finished"
                                                                 : NULL;
    if (obstacle != NULL) {
        lines_add(&verdict->not_judged, pool, "field values");
        lines_add(&verdict->reasons, pool, obstacle);
        return NULL;
    }
    const struct field_names fields = comparison_fields(backend, pool);
    struct lines names = {0};
    for (size_t i = 0; i < fields.count; i++) {
        lines_add(&names, pool, words_printable(pool, bytes_of_text(fields.items[i].name)));
    }
    lines_add(&verdict->notes,
              pool,
              text_format(pool,
                          "compared fields: %s",
                          names.count == 0 ? "only the key" : lines_join(names, pool, ", ")));
    const struct mismatch mismatch = comparison_find_mismatch(effects, fields, pool);
    if (mismatch.record == 0) {
        return mismatch.text;
    }
    const struct oracle_result wrong = {
        .reported_as = &oracle_value_intact,
        .record = mismatch.record,
        .message = text_format(pool,
                               "corrupt data: %s: %s",
                               record_name(backend, mismatch.record, pool),
                               mismatch.text),
    };
    add_violation(backend, &wrong, pool, verdict);
    return NULL;
}

/* A write that was taken for a repetition of another record leaves both a duplicate and a loss. */
static void add_missing(const struct backend *backend,
                        const struct judgement *judgement,
                        struct text_pool *pool,
                        struct served_verdict *verdict)
{
    if (verdict->verdict != REPORT_FAILS || judgement->first_missing == 0) {
        return;
    }
    const char *name = record_name(backend, judgement->first_missing, pool);
    if (strcmp(name, verdict->subject) != 0) {
        lines_add(&verdict->story, pool, text_format(pool, "%s is missing:", name));
        timeline_of_record(backend, judgement->first_missing, pool, verdict);
    }
}

static void describe_run(const struct backend *backend,
                         const struct judgement *judgement,
                         struct text_pool *pool,
                         struct served_verdict *verdict)
{
    verdict->counts = text_format(pool,
                                  "requests %" PRIu32 ", faults %" PRIu32 ", writes %" PRIu32,
                                  backend->request_count,
                                  fault_plan_injected(&backend->plan),
                                  judgement->writes);
    if (judgement->missing_count > 0) {
        verdict->counts =
            text_format(pool, "%s, missing %" PRIu32, verdict->counts, judgement->missing_count);
    }
    if (judgement->duplicated_count > 0) {
        verdict->counts = text_format(
            pool, "%s, duplicated %" PRIu32, verdict->counts, judgement->duplicated_count);
    }
    if (judgement->destroyed_count > 0) {
        verdict->counts = text_format(
            pool, "%s, destroyed %" PRIu32, verdict->counts, judgement->destroyed_count);
    }
    for (uint32_t i = 0; i < BUFFER_COUNT(&backend->plan.fired, struct fired_fault); i++) {
        lines_add(
            &verdict->faults,
            pool,
            text_format(pool, "%s", BUFFER_AT(&backend->plan.fired, struct fired_fault, i)->text));
    }
    struct bytes note = {0};
    uint64_t unused = 0;
    for (uint32_t cursor = 0; map_next(&backend->notes, &cursor, &note, &unused);) {
        lines_add(&verdict->notes, pool, text_copy(pool, note));
    }
    if (backend->has_unserved && (backend->services_called >> SERVED_INDEX_postgres & 1) != 0) {
        lines_add(&verdict->notes, pool, "--server private gives any SQL to a real PostgreSQL");
    }
    if (judgement->judged.count > 0) {
        lines_add(&verdict->notes,
                  pool,
                  text_format(
                      pool, "judged destination: %s", destinations_text(&judgement->judged, pool)));
    }
    if (judgement->keyless.count > 0) {
        lines_add(&verdict->notes, pool, "writes without a key were not judged");
    }
    if (judgement->destroyed_count > 0 && backend->settings->allows_unjudged) {
        lines_add(&verdict->notes, pool, "deleted and overwritten records were not judged");
    }
    if (judgement->unnamed_letters > 0) {
        lines_add(&verdict->notes, pool, "dead letters without the key of a row were only counted");
    }
    if (backend->records.later_version_count > 0) {
        lines_add(&verdict->notes,
                  pool,
                  text_format(pool,
                              "%" PRIu32 " expected records repeat an earlier key",
                              backend->records.later_version_count));
    }
}

static void judge_unfinished(const struct backend *backend,
                             const char *unfinished,
                             struct text_pool *pool,
                             struct served_verdict *verdict)
{
    verdict->message = text_format(pool, "%s", unfinished);
    if (backend->client_end != CLIENT_END_FAILED && backend->client_end != CLIENT_END_HUNG) {
        return;
    }
    const struct stuck_write stuck = stopping_find_stuck_write(backend);
    const struct fired_fault *excuse =
        backend->client_end == CLIENT_END_FAILED ? stopping_excuse(backend) : NULL;
    timeline_of_end(backend, pool, verdict);
    if (stopping_is_declared(backend)) {
        verdict->may_stop = true;
        verdict->message = text_format(pool, "%s, which a bad or rejected row allows", unfinished);
    } else if (stuck.request != 0) {
        const struct served_request *request = backend_request(backend, stuck.request);
        verdict->verdict = REPORT_FAILS;
        verdict->subject = "job";
        lines_add(&verdict->broken, pool, PROGRESS_ORACLE);
        verdict->message = text_format(pool,
                                       "stuck: the service refused the same %s on %s %" PRIu32
                                       " times with %s, and then %s",
                                       request->method->name,
                                       request->resource,
                                       stuck.count,
                                       port_code_name(stuck.code),
                                       unfinished);
    } else if (excuse != NULL && stopping_was_unanswered(backend, excuse->request)) {
        verdict->may_stop = true;
        verdict->message =
            text_format(pool,
                        "%s while its request was still open: %s=%s left it without "
                        "a response, and the client neither waited nor sent it again",
                        unfinished,
                        excuse->point,
                        excuse->name);
    } else if (excuse != NULL) {
        verdict->may_stop = true;
        verdict->message = text_format(pool,
                                       "%s after %s=%s, which clients need not overcome",
                                       unfinished,
                                       excuse->point,
                                       excuse->name);
    } else {
        verdict->has_given_up = fault_plan_injected(&backend->plan) > 0;
    }
}

const char *verdict_text(const struct served_verdict *verdict, struct text_pool *pool)
{
    struct lines lines = {0};
    lines_add(&lines,
              pool,
              text_format(pool,
                          "%s%s%s (%s)",
                          verdict->broken.count > 0 ? verdict->broken.items[0]
                                                    : report_verdict_name(verdict->verdict),
                          verdict->message[0] == '\0' ? "" : ": ",
                          verdict->message,
                          verdict->counts));
    for (size_t i = 0; i < verdict->story.count; i++) {
        lines_add(&lines, pool, verdict->story.items[i]);
    }
    for (size_t i = 0; i < verdict->notes.count; i++) {
        lines_add(&lines, pool, text_format(pool, "scope: %s", verdict->notes.items[i]));
    }
    return lines_join(lines, pool, "\n  ");
}

static void judge(const struct effects *effects,
                  const struct judgement *judgement,
                  const char *unfinished_or_null,
                  struct text_pool *pool,
                  struct served_verdict *verdict)
{
    const struct backend *backend = effects->backend;
    const char *doubt = why_unusable(backend, judgement, pool);
    if (doubt == NULL) {
        list_oracles(backend, judgement, pool, verdict);
        judge_acknowledgements(effects, pool, verdict);
        doubt = judge_fields(effects, unfinished_or_null == NULL, pool, verdict);
        if (effects->ambiguous != 0) {
            doubt = text_format(
                pool,
                "no stored field tells %s from the next version; name one with --compare "
                "FIELD=STORED_NAME, and expect the records before they are written",
                record_name(backend, effects->ambiguous, pool));
        }
        add_missing(backend, judgement, pool, verdict);
        if (judgement->judged.count > 1 && backend->settings->declared.routes.count == 0) {
            lines_add(
                &verdict->notes, pool, "all destinations under --destination were judged as one");
        }
    }
    if (verdict->verdict == REPORT_FAILS) {
        return;
    }
    if (unfinished_or_null != NULL) {
        judge_unfinished(backend, unfinished_or_null, pool, verdict);
        return;
    }
    verdict->message = doubt != NULL ? doubt : why_incomplete(backend, judgement, pool);
    if (verdict->message == NULL) {
        verdict->only_lacks_faults =
            backend->expects_faults && fault_plan_injected(&backend->plan) == 0;
        verdict->verdict = verdict->only_lacks_faults ? REPORT_INCONCLUSIVE : REPORT_NO_VIOLATION;
        verdict->message = verdict->only_lacks_faults ? "no fault fired" : "";
    }
}

struct served_verdict
verdict_judge(const struct backend *backend, const char *unfinished_or_null, struct text_pool *pool)
{
    const struct served_settings *settings = backend->settings;
    struct served_verdict verdict = {
        .verdict = REPORT_INCONCLUSIVE,
        .seed = settings->seed,
        .digest = backend->response_digest,
        .requests = backend->request_count,
        .guarantee = settings->guarantee,
        .profile = settings->profile,
    };
    struct judgement *judgement = text_memory(pool, 1, sizeof(*judgement));
    struct effects effects = {0};
    verdict.is_limit = backend->is_over_limit;
    if (!verdict.is_limit) {
        effects_init(&effects, backend);
        verdict.is_limit = !evidence_judge(&effects, unfinished_or_null == NULL, pool, judgement);
    }
    if (!verdict.is_limit && backend->client_end == CLIENT_END_LINGERED &&
        judgement->missing_count > 0) {
        unfinished_or_null =
            "the command left a process behind, which was ended while records were "
            "missing; see --stall-after";
        verdict.is_limit = !evidence_judge(&effects, false, pool, judgement);
    }
    const bool is_limit = verdict.is_limit;
    describe_run(backend, judgement, pool, &verdict);
    if (is_limit) {
        verdict.message = text_format(pool,
                                      "the server's memory is used up: --max-memory is %zu (MiB)",
                                      settings->memory_max >> 20);
    } else if (backend->doubt_or_null != NULL) {
        verdict.message = text_format(pool, "%s", backend->doubt_or_null);
    } else {
        judge(&effects, judgement, unfinished_or_null, pool, &verdict);
    }
    effects_fini(&effects);
    if (verdict.verdict == REPORT_FAILS && verdict.requests > 0) {
        verdict.diagram_or_null = timeline_draw(backend, &verdict, pool);
    }
    return verdict;
}
