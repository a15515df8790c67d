/* Each check is reported under the name of the simulator's oracle for the same property. */
#include "scenarios/src/commands/serve/contents.h"

#include "scenarios/src/base/words.h"
#include "scenarios/src/commands/serve/comparison.h"
#include "scenarios/src/commands/serve/order.h"
#include "scenarios/src/commands/serve/outcomes.h"
#include "scenarios/src/commands/serve/timeline.h"

#include <inttypes.h>

#define LOSS_ORACLE   "at-least-once"
#define LATEST_ORACLE "latest-per-key"
#define ORDER_ORACLE  "order-per-key"
#define ROUTE_ORACLE  "scope"
#define LETTER_ORACLE "dead-letter-complete"
#define VALUE_ORACLE  "value-intact"

struct check {
    const struct effects *effects;
    const struct backend *backend;
    struct text_pool *pool;
    struct served_verdict *verdict;
};

static const char *name_of(const struct check *check, record_id id)
{
    return records_name(&check->backend->records, id, check->pool);
}

/* True if it is the first violation, which the verdict then tells. */
static bool
violate(const struct check *check, const char *oracle, record_id subject, const char *message)
{
    struct served_verdict *verdict = check->verdict;
    if (!lines_contain(verdict->broken, oracle)) {
        lines_add(&verdict->broken, check->pool, oracle);
    }
    if (verdict->verdict == REPORT_FAILS) {
        return false;
    }
    verdict->verdict = REPORT_FAILS;
    verdict->subject = name_of(check, subject);
    verdict->message = message;
    timeline_of_record(check->backend, subject, check->pool, verdict);
    return true;
}

/* The oracles have listed those of the simulator as not judged. */
static void set_state(const struct check *check, const char *name, const char *obstacle_or_null)
{
    struct served_verdict *verdict = check->verdict;
    size_t kept = 0;
    for (size_t i = 0; i < verdict->not_judged.count; i++) {
        if (strcmp(verdict->not_judged.items[i], name) != 0) {
            verdict->not_judged.items[kept] = verdict->not_judged.items[i];
            verdict->reasons.items[kept++] = verdict->reasons.items[i];
        }
    }
    verdict->not_judged.count = kept;
    verdict->reasons.count = kept;
    if (obstacle_or_null == NULL) {
        lines_add(&verdict->judged, check->pool, name);
    } else {
        lines_add(&verdict->not_judged, check->pool, name);
        lines_add(&verdict->reasons, check->pool, obstacle_or_null);
    }
}

void contents_judge_loss(const struct effects *effects,
                         const struct holdings *holdings,
                         bool is_complete,
                         struct text_pool *pool,
                         struct served_verdict *verdict)
{
    const struct check check = {effects, effects->backend, pool, verdict};
    if (holdings->destroyed_count == 0 || !is_complete) {
        return;
    }
    verdict->counts =
        text_format(pool, "%s, destroyed %" PRIu32, verdict->counts, holdings->destroyed_count);
    if (check.backend->settings->allows_unjudged) {
        lines_add(&verdict->notes, pool, "deleted and overwritten records were not judged");
        return;
    }
    const struct port_method *method =
        backend_request(check.backend, holdings->destroying_request)->method;
    const char *cause =
        holdings->replaced_by != 0
            ? text_format(pool, "overwritten by %s", name_of(&check, holdings->replaced_by))
        : method != NULL ? text_format(pool, "destroyed by %s", method->name)
                         : "removed by the service, as its settings ask";
    (void)violate(&check,
                  LOSS_ORACLE,
                  holdings->destroyed,
                  text_format(pool,
                              "data loss: %s was stored, and then %s",
                              name_of(&check, holdings->destroyed),
                              cause));
    timeline_of_request(check.backend, holdings->destroying_request, pool, verdict);
    lines_add(&verdict->notes,
              pool,
              "if records are deleted or overwritten on purpose, add --allow-unjudged");
}

static void
judge_latest(const struct check *check, const struct holdings *holdings, bool is_complete)
{
    set_state(check, LATEST_ORACLE, is_complete ? NULL : "needs a client that finished");
    if (holdings->stale == 0 || !is_complete) {
        return;
    }
    const char *message = text_format(
        check->pool,
        "stale data: %s is there at the end, although %s %s",
        name_of(check, holdings->stale),
        name_of(check, holdings->latest),
        records_at(&check->backend->records, holdings->latest)->is_delete ? "deletes it"
                                                                          : "follows it");
    if (violate(check, LATEST_ORACLE, holdings->stale, message) &&
        !records_at(&check->backend->records, holdings->latest)->is_delete) {
        timeline_of_record(check->backend, holdings->latest, check->pool, check->verdict);
    }
}

static const char *judge_order(const struct check *check)
{
    const char *field = check->backend->settings->order_by_or_null;
    if (field == NULL) {
        set_state(check, ORDER_ORACLE, "see --order-by");
        return NULL;
    }
    const struct disorder disorder = order_judge(check->effects, field);
    set_state(check, ORDER_ORACLE, disorder.has_field ? NULL : "needs the expected records");
    if (disorder.late != 0 &&
        violate(check,
                ORDER_ORACLE,
                disorder.late,
                text_format(
                    check->pool,
                    "out of order: %s was stored after %s, which follows it with the same \"%s\"",
                    name_of(check, disorder.late),
                    name_of(check, disorder.overtaker),
                    field))) {
        timeline_of_record(check->backend, disorder.overtaker, check->pool, check->verdict);
    }
    return disorder.has_field || check->backend->records.expected.size == 0
               ? NULL
               : text_format(check->pool,
                             "no expected record has the field \"%s\"; check --order-by",
                             field);
}

/* Returns NULL, or why a field could not be compared. */
static const char *judge_fields(const struct check *check, bool is_complete)
{
    const struct backend *backend = check->backend;
    struct text_pool *pool = check->pool;
    const char *obstacle = backend->settings->compared.count == 0
                               ? "only keys were compared; see --compare"
                           : backend->records.expected.size == 0 ? "needs the expected records"
                           : !is_complete                        ? "needs a client that finished"
                                                                 : NULL;
    if (obstacle != NULL) {
        set_state(check, "field values", obstacle);
        return NULL;
    }
    const struct field_names fields = comparison_fields(backend, pool);
    struct lines names = {0};
    for (size_t i = 0; i < fields.count; i++) {
        lines_add(&names, pool, words_printable(pool, bytes_of_text(fields.items[i].name)));
    }
    lines_add(&check->verdict->notes,
              pool,
              text_format(pool,
                          "compared fields: %s",
                          names.count == 0 ? "only the key" : lines_join(names, pool, ", ")));
    const struct mismatch mismatch = comparison_find_mismatch(check->effects, fields, pool);
    if (mismatch.record != 0) {
        (void)violate(
            check,
            VALUE_ORACLE,
            mismatch.record,
            text_format(
                pool, "corrupt data: %s: %s", name_of(check, mismatch.record), mismatch.text));
        return NULL;
    }
    return mismatch.text;
}

static void report_outcome(const struct check *check,
                           const char *oracle,
                           const char *harm,
                           struct wrong_outcome wrong)
{
    if (wrong.record != 0) {
        (void)violate(
            check,
            oracle,
            wrong.record,
            text_format(check->pool, "%s: %s %s", harm, name_of(check, wrong.record), wrong.text));
    }
}

static void judge_outcomes(const struct check *check, bool is_complete)
{
    const struct served_declarations *declared = &check->backend->settings->declared;
    const struct outcomes outcomes = outcomes_judge(check->effects, check->pool);
    const bool has_letters = declared->policy == POLICY_DEAD_LETTER;
    if (declared->routes.count > 0) {
        set_state(check, ROUTE_ORACLE, NULL);
    }
    if (has_letters) {
        set_state(check, LETTER_ORACLE, is_complete ? NULL : "needs a client that finished");
    }
    report_outcome(check, ROUTE_ORACLE, "wrong destination", outcomes.misrouted);
    report_outcome(check, VALUE_ORACLE, "unexpected data", outcomes.unwanted);
    report_outcome(check, LETTER_ORACLE, "wrong dead letter", outcomes.letter);
    if (is_complete) {
        report_outcome(
            check, has_letters ? LETTER_ORACLE : LOSS_ORACLE, "data loss", outcomes.dropped);
    }
    if (outcomes.unnamed_letters > 0) {
        lines_add(&check->verdict->notes,
                  check->pool,
                  "dead letters without the key of a row were only counted");
    }
}

const char *contents_judge(const struct effects *effects,
                           const struct holdings *holdings,
                           bool is_complete,
                           struct text_pool *pool,
                           struct served_verdict *verdict)
{
    const struct check check = {effects, effects->backend, pool, verdict};
    if (effects->is_changelog) {
        judge_latest(&check, holdings, is_complete);
    }
    judge_outcomes(&check, is_complete);
    const char *doubt = judge_order(&check);
    const char *unreadable = judge_fields(&check, is_complete);
    doubt = doubt != NULL ? doubt : unreadable;
    return effects->ambiguous == 0
               ? doubt
               : text_format(
                     pool,
                     "no stored field tells %s from the next version; name one with --compare "
                     "FIELD=STORED_NAME, and expect the records before they are written",
                     name_of(&check, effects->ambiguous));
}
