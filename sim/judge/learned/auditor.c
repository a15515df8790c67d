#include "sim/judge/learned/auditor.h"

#include "scenarios/read/workers/markers.h"
#include "sim/core/ledger/oracle_ledger.h"
#include "sim/core/outputs.h"
#include "sim/core/run.h"
#include "sim/judge/contents/reading.h"
#include "sim/judge/learned/violations.h"

struct auditor {
    struct audit audit;
    struct world *world;
    const struct worker_terms *terms;
    const struct twins *twins_or_null;
    struct holdings *run;
    struct account *account_or_null;
    struct audit_remarks remarks;
    void (*listener)(void *context, const struct journal_entry *entry, uint32_t position);
    void *listener_context;
    /* It has gone back to an older version of a key, or has deletes, for which the feed does not wait. */
    bool must_linger;
    bool has_bad_message; /* which may fail any batch that it is in */
    /* Without a reference. */
    bool *is_marked; /* by record */
    bool has_marked;
    uint32_t last_write; /* position */
};

static struct auditor *auditor_of(struct audit *audit)
{
    return (struct auditor *)(void *)audit;
}

/* The run then ends only when the worker has fallen quiet. */
static void linger(const struct auditor *auditor)
{
    feed_expect_redelivery(feed_of(auditor->world), world_now(auditor->world) + 1);
}

static bool is_failure(struct auditor *auditor, const struct journal_entry *entry)
{
    if (entry->kind == HOST_RECORD) {
        const struct held_message *message = &auditor->run->messages[entry->record];
        auditor->has_bad_message |= message->is_malformed || message->is_rejected;
        return auditor->has_bad_message;
    }
    return entry->kind == HOST_INJECTED || entry->kind == WORLD_REFUSED ||
           entry->kind == WIRE_CANCELLED || entry->kind == WIRE_DROPPED ||
           entry->kind == WIRE_EXPIRED || (entry->kind == WIRE_ANSWERED && entry->code != PORT_OK);
}

static void see_times(const struct auditor *auditor, record_id record)
{
    const struct feed *feed = feed_of(auditor->world);
    if (auditor->terms->input.has_joins) {
        return; /* the rows of a join share some of their times */
    }
    int64_t *times_ms = auditor->run->messages[record].times_ms;
    const nanos published =
        CLOCK_BASE + feed_envelope_of(feed, record).time_shift + feed_event_time(feed, record);
    times_ms[MESSAGE_PUBLISHED] = (int64_t)(published / NANOS_PER_MS);
    if (auditor->terms->input.times.count > 0) {
        const nanos stamped =
            worker_input_time(feed_plan(feed), &run_config_of(auditor->world)->job, record);
        times_ms[MESSAGE_STAMPED] = (int64_t)(stamped / NANOS_PER_MS);
    }
}

static void see_entry(void *context, const struct journal_entry *entry, uint32_t position)
{
    struct auditor *auditor = context;
    if (is_failure(auditor, entry)) {
        auditor->run->failed_at = auditor->has_bad_message ? UINT32_MAX : position;
    }
    if (entry->kind == HOST_RECORD || entry->kind == HOST_ACKNOWLEDGED) {
        struct held_message *message = &auditor->run->messages[entry->record];
        if (entry->kind == HOST_RECORD) {
            holdings_see_delivery(auditor->run, entry->record, position, world_now(auditor->world));
            see_times(auditor, entry->record);
        } else {
            message->is_disposed =
                entry->code == FEED_FILTERED || entry->code == FEED_DEAD_LETTERED;
            message->is_released = !message->is_disposed;
            message->released_at = position;
        }
        if (auditor->account_or_null != NULL) {
            auditor->account_or_null->is_stale = true;
        }
        /* What it writes after its last acknowledgement belongs to the reference, or ends a replay. */
        const bool may_write_more = auditor->account_or_null == NULL
                                        ? !auditor->terms->is_in_real_time
                                        : auditor->must_linger;
        if (entry->kind == HOST_ACKNOWLEDGED && may_write_more) {
            linger(auditor);
        }
    }
    auditor->listener(auditor->listener_context, entry, position);
}

static const struct stored_form *form_or_null(const struct world *world, uint32_t service)
{
    for (size_t i = 0; i < SERVED_COUNT; i++) {
        if (stored_forms[i]->service->model == world->services[service].type) {
            return stored_forms[i];
        }
    }
    return NULL;
}

/* Its form is NULL for what is not stored in a service. */
static struct holdings_site
site_of(const struct auditor *auditor, uint32_t service, uint32_t resource)
{
    const struct world *world = auditor->world;
    if (resource == 0) {
        return (struct holdings_site){0};
    }
    return (struct holdings_site){form_or_null(world, service),
                                  world_resource_name(world, resource),
                                  world->journal->count,
                                  world_now(world)};
}

static void see_holding(struct auditor *auditor, const struct holding *holding_or_null)
{
    struct account *account = auditor->account_or_null;
    if (account != NULL) {
        account->is_stale |= auditor->audit.change_count != auditor->run->change_count;
    }
    auditor->audit.change_count = auditor->run->change_count;
    for (const struct holding *woken = auditor->run->woken_or_null;
         account != NULL && woken != NULL && woken != holding_or_null;
         woken = woken->next) {
        (void)account_add(account, woken);
    }
    auditor->run->woken_or_null = NULL;
    if (holding_or_null != NULL && account != NULL) {
        auditor->must_linger |= account_add(account, holding_or_null);
    } else if (holding_or_null != NULL && holding_or_null->request != 0) {
        struct buffer records = holding_records(auditor->run, holding_or_null);
        for (uint32_t i = 0; i < BUFFER_COUNT(&records, record_id); i++) {
            auditor->has_marked = auditor->is_marked[*BUFFER_AT(&records, record_id, i)] = true;
        }
        auditor->last_write = holding_or_null->written_at;
        buffer_fini(&records);
    }
}

static struct model_content
content_of(struct audit *audit, uint32_t service, struct bytes value, uint64_t digest)
{
    struct auditor *auditor = auditor_of(audit);
    const struct stored_form *form = form_or_null(auditor->world, service);
    if (form == NULL) {
        return (struct model_content){.digest = digest};
    }
    const struct opened *opened = holdings_open(auditor->run, form, value);
    const struct model_content content = worker_reading_content(auditor->world, opened, digest);
    holdings_name_value(auditor->run, opened, content.digest);
    return content;
}

static void see_effect(struct audit *audit,
                       uint32_t service,
                       const struct model_effect *effect,
                       uint64_t digest)
{
    struct auditor *auditor = auditor_of(audit);
    const struct holdings_site site = site_of(auditor, service, effect->resource);
    if (site.form != NULL) {
        see_holding(auditor, holdings_see_effect(auditor->run, site, effect, digest));
    }
}

static void see_change(struct audit *audit, uint32_t service, const struct audit_change *change)
{
    struct auditor *auditor = auditor_of(audit);
    const struct holdings_site site = site_of(auditor, service, change->resource);
    if (site.form != NULL) {
        see_holding(auditor, holdings_see_change(auditor->run, site, change));
    }
}

static bool is_stored(struct audit *audit, record_id record)
{
    const struct auditor *auditor = auditor_of(audit);
    const struct held_message *message = &auditor->run->messages[record];
    if (auditor->account_or_null != NULL) {
        return account_is_stored(auditor->account_or_null, record);
    }
    return auditor->has_marked
               ? auditor->is_marked[auditor->terms->input.has_joins
                                        ? worker_marker_of(auditor->terms, record)
                                        : record]
               : message->deliveries > 0 && message->delivered_at < auditor->last_write;
}

static bool is_waiting(struct audit *audit, record_id record)
{
    return account_is_waiting(auditor_of(audit)->account_or_null, record);
}

/* An entry keeps its record if it is about an effect, so that a report can follow the message. */
static bool classify(struct audit *audit, struct journal_entry *entry)
{
    const struct auditor *auditor = auditor_of(audit);
    const struct account *account = auditor->account_or_null;
    const struct holdings_site site = site_of(auditor, entry->service, entry->resource);
    const struct bytes output = outputs_container_of(site.resource);
    const struct copy *copy = account->lines[entry->record].copies;
    while (copy != NULL && (copy->holding->form != site.form ||
                            !bytes_equal(bytes_of_text(copy->holding->output), output))) {
        copy = copy->next;
    }
    if (copy == NULL) { /* it has no marker, or is in an open transaction */
        entry->value = entry->record == 0 ? 0 : entry->value;
        return entry->request != 0 || entry->record == 0;
    }
    if (copy->placement == PLACEMENT_LETTER &&
        (entry->kind == WORLD_CREATED || entry->kind == WORLD_REPLACED)) {
        entry->kind = WORLD_SECONDARY;
        entry->code = SECONDARY_DEAD_LETTER;
        return true;
    }
    return copy->effect_or_null != NULL && copy->effect_or_null->role != EFFECT_IGNORED &&
           !copy->effect_or_null->is_stage;
}

static uint32_t copies(struct audit *audit, const struct journal_entry *entry)
{
    struct account_line *line = &auditor_of(audit)->account_or_null->lines[entry->record];
    const struct holding *holding =
        line->repeat_or_null == NULL ? NULL : line->repeat_or_null->holding;
    if (holding == NULL || entry->kind != WORLD_CREATED || holding->request != entry->request ||
        holding->resource != entry->resource) {
        return 1;
    }
    line->is_repeat_reported = true;
    return line->repeat_count;
}

PRINTF_LIKE(3, 0)
static void pass_on(void *judge, struct violation violation, const char *format, va_list arguments)
{
    judge_violation_from(judge, violation, format, arguments);
}

static struct violations violations_of(struct audit *audit, struct judge *judge)
{
    return (struct violations){.account = auditor_of(audit)->account_or_null,
                               .context = judge,
                               .report = pass_on,
                               .remarks = &auditor_of(audit)->remarks,
                               .twins_or_null = auditor_of(audit)->twins_or_null};
}

/* A short total is reported once, for the first of the messages that it may lack. */
static bool report_missing(struct audit *audit, struct judge *judge, record_id record)
{
    const struct account_line *lines = auditor_of(audit)->account_or_null->lines;
    if (!lines[record].is_complete) {
        return violations_report_missing(violations_of(audit, judge), record);
    }
    uint32_t first = 0;
    while (!lines[judge->ledger->missing[first]].is_complete) {
        first++;
    }
    if (judge->ledger->missing[first] == record) {
        violations_report_shortfall(violations_of(audit, judge));
    }
    return true;
}

static void report(struct audit *audit, struct judge *judge, enum audit_topic topic)
{
    violations_report(violations_of(audit, judge), topic);
}

struct holdings *auditor_attach(struct world *world,
                                const struct worker_terms *terms,
                                const struct twins *twins_or_null)
{
    static const struct audit_type type = {content_of,
                                           see_effect,
                                           see_change,
                                           is_stored,
                                           is_waiting,
                                           classify,
                                           copies,
                                           report_missing,
                                           report};
    const struct source_log *log = feed_log(feed_of(world));
    struct holdings *run = holdings_create(log->record_count);
    struct auditor *auditor = text_memory(&run->pool, 1, sizeof(*auditor));
    *auditor = (struct auditor){
        .audit = {.type = &type, .has_reference = terms->reference_or_null != NULL},
        .world = world,
        .terms = terms,
        .twins_or_null = twins_or_null,
        .run = run,
        .account_or_null =
            terms->reference_or_null == NULL ? NULL : account_create(terms->reference_or_null, run),
        .listener = world->journal->listener,
        .listener_context = world->journal->listener_context,
        .is_marked = text_memory(&run->pool, (size_t)log->record_count + 1, sizeof(bool)),
    };
    run->clock_start = feed_plan(feed_of(world))->clock_start;
    for (record_id id = 1; id <= log->record_count; id++) {
        const struct source_record *record = &log->records[id - 1];
        struct held_message *message = &run->messages[id];
        *message = (struct held_message){
            .data = record->record.value,
            .sample = worker_sample_for(terms, log, id),
            .key = record->order_key,
            .subject = worker_marker_of(terms, id) == id ? 0 : worker_marker_of(terms, id),
            .is_repeated = feed_plan_repeats(feed_plan(feed_of(world)), id),
            .is_malformed = (record->traits & RECORD_POISON_SERIALIZER) != 0,
            .is_rejected = (record->traits & RECORD_POISON_SERVICE) != 0};
    }
    if (auditor->account_or_null != NULL) {
        auditor->account_or_null->has_other_values = feed_plan(feed_of(world))->has_near_keys;
    }
    for (uint32_t i = 0; terms->reference_or_null != NULL && i < terms->sample_count; i++) {
        auditor->must_linger |= terms->reference_or_null->samples[i].deletes_or_null != NULL;
    }
    world->journal->listener = see_entry;
    world->journal->listener_context = auditor;
    world->reading_or_null->audit_or_null = &auditor->audit;
    return run;
}

struct audit_remarks auditor_remarks(const struct world *world)
{
    return auditor_of(world->reading_or_null->audit_or_null)->remarks;
}

struct comparison auditor_compare(const struct world *world, enum comparison_scope scope)
{
    const struct auditor *auditor = auditor_of(world->reading_or_null->audit_or_null);
    return comparison_make(auditor->account_or_null, auditor->twins_or_null, scope);
}
