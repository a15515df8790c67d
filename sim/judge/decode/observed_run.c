#include "sim/judge/decode/observed_run.h"

#include "scenarios/read/workers/markers.h"
#include "sim/core/outputs.h"
#include "sim/judge/decode/dormant.h"
#include "sim/judge/decode/names.h"
#include "sim/os/words.h"
#include "sinks/base/digest.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

struct place {
    struct stored_version *newest_or_null; /* by version */
    struct stored_version *last_or_null;   /* by time */
    size_t appended_size;
};

struct observed_run *observed_create(uint32_t message_count)
{
    struct observed_run *run = memory_take(sizeof(*run));
    run->message_count = message_count;
    run->messages = text_memory(&run->pool, (size_t)message_count + 1, sizeof(*run->messages));
    run->places = pool_index_create(&run->pool);
    run->values = pool_index_create(&run->pool);
    return run;
}

void observed_destroy(struct observed_run *observed_or_null)
{
    if (observed_or_null != NULL) {
        text_pool_fini(&observed_or_null->pool);
        text_pool_fini(&observed_or_null->scratch);
        dormant_destroy(observed_or_null->dormant_or_null);
        free(observed_or_null);
    }
}

static void check_version(const struct stored_version *version)
{
    const struct stored_version *earlier = version->earlier_or_null;
    const struct stored_version *newer = version->newer_or_null;
    const struct stored_version *older = version->older_or_null;
    const struct stored_version *successor = version->replaced_by_or_null;
    /* What was dormant joins the list late. */
    CHECK(version->next == NULL || version->next->request == 0 ||
          version->written_at <= version->next->written_at);
    CHECK(strncmp(version->location, version->output, strlen(version->output)) == 0);
    /* Only what is gone has an end, or a successor. */
    CHECK(version->is_gone ? version->removed_at >= version->written_at : version->removed_at == 0);
    CHECK(version->is_gone || version->removed_by == 0);
    CHECK(successor == NULL || version->is_gone);
    CHECK(successor == NULL || bytes_equal(successor->place, version->place));
    CHECK(successor == NULL || successor->request == version->removed_by);
    /* Only the worker deletes. */
    CHECK(!version->is_deletion || version->request != 0);
    CHECK(!version->is_deletion || !version->is_increment);
    /* A piece that is appended to a cell is in no place. */
    CHECK(version->place.size > 0 || (earlier == NULL && newer == NULL && older == NULL));
    CHECK(earlier == NULL || bytes_equal(earlier->place, version->place));
    CHECK(earlier == NULL || earlier->written_at <= version->written_at);
    /* The versions of a place form one chain, in which each version is there at most once. */
    CHECK(newer == NULL || newer->older_or_null == version);
    CHECK(older == NULL || older->newer_or_null == version);
    CHECK(newer == NULL || newer->timestamp >= version->timestamp);
    CHECK(newer == NULL || newer->timestamp > version->timestamp || version->is_gone);
}

void observed_check(const struct observed_run *run)
{
    for (auto at = run->first_or_null; at != NULL; at = at->next) {
        check_version(at);
        CHECK((at->next == NULL) == (at == run->last_or_null));
    }
}

void observed_end(struct observed_run *observed_or_null)
{
    if (observed_or_null != NULL) {
        observed_or_null->has_ended = true;
        dormant_close(observed_or_null->dormant_or_null);
    }
}

/* No setup writes to a log. */
static bool may_be_dormant(const struct observed_run *run, const struct stored_form *form)
{
    return run->dormant_or_null != NULL && !run->has_ended && form->store != STORE_LOG;
}

bool observed_have_place(const struct observed_run *run, struct bytes place)
{
    return pool_index_find_or_null(run->places, place) != NULL ||
           (run->dormant_or_null != NULL && dormant_has_place(run->dormant_or_null, place));
}

struct buffer version_records(const struct observed_run *run, const struct stored_version *version)
{
    struct buffer records = {0};
    for (uint32_t i = 0; i < version->rows.count; i++) {
        record_id last = 0;
        for (uint32_t k = 0; k < version->rows.items[i].count; k++) {
            struct bytes rest = version->rows.items[i].fields[k].text;
            for (record_id id = markers_next(&rest); id != 0; id = markers_next(&rest)) {
                if (id != last && id <= run->message_count) {
                    *BUFFER_ADD(&records, record_id) = last = id;
                }
            }
        }
    }
    return records;
}

bool version_is_beside(const struct stored_version *one, const struct stored_version *other)
{
    return one->form == other->form &&
           strcmp(one->location_pattern, other->location_pattern) == 0 &&
           strcmp(one->column, other->column) == 0;
}

bool version_is_current(const struct stored_version *version)
{
    const struct stored_version *newer = version->is_gone ? version : version->newer_or_null;
    while (!version->is_gone && newer != NULL && newer->is_gone) {
        newer = newer->newer_or_null;
    }
    return newer == NULL;
}

void observed_see_delivery(struct observed_run *run,
                           record_id record,
                           uint32_t position,
                           nanos time)
{
    CHECK(record >= 1);
    CHECK(record <= run->message_count);
    struct observed_message *message = &run->messages[record];
    if (message->key != 0) {
        record_id *latest = &run->messages[message->key].latest_delivered;
        message->is_overtaken |= record < *latest;
        for (record_id id = record + 1; message->deliveries == 0 && id <= *latest; id++) {
            struct observed_message *later = &run->messages[id];
            later->is_early |= later->key == message->key && later->deliveries > 0;
        }
        *latest = record < *latest ? *latest : record;
    }
    message->first_delivered_at = message->deliveries == 0 ? position : message->first_delivered_at;
    message->deliveries++;
    message->delivered_at = position;
    struct observed_delivery *last = run->last_delivery_or_null;
    run->last_delivery_or_null =
        POOL_NEW(&run->pool, struct observed_delivery, NULL, record, position, time);
    *(last == NULL ? &run->deliveries_or_null : &last->next) = run->last_delivery_or_null;
    run->delivery_count++;
}

/* A value is found by its own digest, and by the one that names it in a model's effects. */
struct known_value {
    const struct opened *own_or_null;
    const struct opened *named_or_null;
};

static uint64_t digest_in(const struct stored_form *form, uint64_t digest)
{
    return digest_fold(digest, digest_bytes(bytes_of_text(form->service->model->name)));
}

static struct known_value *
value_of(struct observed_run *run, const struct stored_form *form, uint64_t digest)
{
    return pool_index_at(
        run->values, POOL_KEY(digest_in(form, digest)), sizeof(struct known_value));
}

/* Each value is decoded only the first time. */
static const struct opened *
open_for_good(struct observed_run *run, const struct stored_form *form, struct bytes value)
{
    struct known_value *known = value_of(run, form, digest_bytes(value));
    if (known->own_or_null == NULL) {
        known->own_or_null = rows_open(&run->pool, form, value);
    }
    return known->own_or_null;
}

const struct opened *
observed_open(struct observed_run *run, const struct stored_form *form, struct bytes value)
{
    if (!may_be_dormant(run, form)) {
        return open_for_good(run, form, value);
    }
    text_pool_fini(&run->scratch);
    return rows_open(&run->scratch, form, value);
}

void observed_name_value(struct observed_run *run, const struct opened *opened, uint64_t digest)
{
    if (may_be_dormant(run, opened->form)) {
        dormant_name_value(run->dormant_or_null, digest_in(opened->form, digest), opened->value);
    } else {
        value_of(run, opened->form, digest)->named_or_null = opened;
    }
}

static struct bytes
place_name(struct text_pool *pool, struct change_site site, const struct audit_change *change)
{
    const uint64_t column =
        digest_fold(digest_bytes(change->family), digest_bytes(change->qualifier));
    return bytes_of_text(text_format(pool,
                                     "%s %" PRIx64 " %" PRIx64,
                                     site.form->service->model->name,
                                     digest_bytes(site.resource),
                                     column));
}

static struct bytes name_within(struct text_pool *pool, struct change_site site)
{
    if (site.form->name_prefix_or_null == NULL) {
        return (struct bytes){0};
    }
    const size_t size = outputs_container_of(site.resource).size;
    struct bytes name = {site.resource.data + size, site.resource.size - size};
    (void)words_skip(&name, "/");
    (void)words_skip(&name, site.form->name_prefix_or_null);
    return (struct bytes){(const uint8_t *)text_copy(pool, name), name.size};
}

static struct stored_version *append(struct observed_run *run, const struct stored_version *made)
{
    struct stored_version *version = POOL_COPY(&run->pool, *made);
    *(run->last_or_null == NULL ? &run->first_or_null : &run->last_or_null->next) = version;
    run->last_or_null = version;
    return version;
}

static struct stored_version *
make_version(struct observed_run *run, struct change_site site, const struct audit_change *change)
{
    struct text_pool *pool = &run->pool;
    const struct model_request *request = change->request_or_null;
    struct rows_source source = {open_for_good(run, site.form, change->value),
                                 name_within(pool, site),
                                 "",
                                 change->qualifier,
                                 change->attributes};
    struct bytes folder = site.form->store == STORE_BUCKET ? source.name : (struct bytes){0};
    while (folder.size > 0 && folder.data[folder.size - 1] != '/') {
        folder.size--;
    }
    if (source.opened->stored.kind == STORED_CELL) {
        folder = change->family;
        source.column = text_format(
            pool, "%s:%s", text_copy(pool, change->family), names_pattern(pool, change->qualifier));
    }
    const char *output = text_copy(pool, outputs_container_of(site.resource));
    const char *location = text_format(pool, "%s/%s", output, text_copy(pool, folder));
    return append(run,
                  &(struct stored_version){
                      .form = site.form,
                      .output = output,
                      .location = location,
                      .location_pattern = names_pattern(pool, bytes_of_text(location)),
                      .name = source.name,
                      .column = source.column,
                      .rows = rows_of_stored(pool, &source),
                      .resource = change->resource,
                      .request = request == NULL ? 0 : request->request,
                      .written_at = site.position,
                      .written_time = site.time,
                      .clock_start = run->clock_start,
                      .written_with = change->is_increment ? 0 : change->record,
                      .is_hidden = change->is_hidden,
                      .is_increment = change->is_increment,
                      .is_of_job = request != NULL && site.form->is_job_or_null != NULL &&
                                   site.form->is_job_or_null(request),
                      .timestamp = change->version,
                  });
}

static struct stored_version *make_deletion(struct observed_run *run,
                                            const struct stored_version *given)
{
    CHECK(given->is_gone);
    return append(run,
                  &(struct stored_version){.form = given->form,
                                           .output = given->output,
                                           .location = given->location,
                                           .location_pattern = given->location_pattern,
                                           .name = given->name,
                                           .column = given->column,
                                           .rows = given->rows,
                                           .resource = given->resource,
                                           .request = given->removed_by,
                                           .written_at = given->removed_at,
                                           .written_with = given->written_with,
                                           .is_hidden = given->is_hidden,
                                           .is_deletion = true,
                                           .timestamp = given->timestamp});
}

/* Returns what it has removed, or NULL. */
static const struct stored_version *
remove_version(struct place *place, struct change_site site, const struct audit_change *change)
{
    struct stored_version *old = place->newest_or_null;
    while (old != NULL && old->timestamp > change->version) {
        old = old->older_or_null;
    }
    const bool is_there = old != NULL && old->timestamp == change->version && !old->is_gone;
    if (!is_there || (old->is_deletion && change->is_removal)) {
        return NULL;
    }
    old->is_gone = true;
    old->removed_at = site.position;
    old->removed_by = change->request_or_null == NULL ? 0 : change->request_or_null->request;
    /* A rule for garbage collection lets a new version displace it. */
    if (place->last_or_null != old && place->last_or_null->request == old->removed_by) {
        old->replaced_by_or_null = place->last_or_null;
    }
    return old;
}

static void insert_version(struct place *place, struct stored_version *version)
{
    struct stored_version **link = &place->newest_or_null;
    while (*link != NULL && (*link)->timestamp > version->timestamp) {
        version->newer_or_null = *link;
        link = &(*link)->older_or_null;
    }
    struct stored_version *older = version->older_or_null = *link;
    *link = version;
    version->earlier_or_null = place->last_or_null;
    place->last_or_null = version;
    if (older != NULL) {
        older->newer_or_null = version;
        if (older->is_gone && older->removed_by == version->request && !version->is_deletion) {
            older->replaced_by_or_null = version;
        }
    }
}

/* Each piece that is appended to a cell is a version of its own, in no place. */
static bool take_appended(struct place *place, struct audit_change *change)
{
    struct bytes rest = change->value;
    if (!change->is_increment || markers_next(&rest) == 0) {
        return false;
    }
    const size_t known = place->appended_size < change->value.size ? place->appended_size : 0;
    place->appended_size = change->value.size;
    change->value = (struct bytes){change->value.data + known, change->value.size - known};
    return true;
}

static const struct stored_version *apply(struct observed_run *run,
                                          struct change_site site,
                                          const struct audit_change *change,
                                          struct bytes name)
{
    struct place *place = pool_index_at(run->places, name, sizeof(*place));
    struct audit_change piece = *change;
    if (take_appended(place, &piece)) {
        return make_version(run, site, &piece);
    }
    const struct stored_version *old = remove_version(place, site, change);
    const bool is_given = old != NULL && old->request == 0;
    const bool deletes_given = is_given && old->removed_by != 0 && old->replaced_by_or_null == NULL;
    if (change->is_removal && !deletes_given) {
        return NULL;
    }
    struct stored_version *version =
        change->is_removal ? make_deletion(run, old) : make_version(run, site, change);
    version->place = bytes_of_text(text_copy(&run->pool, name));
    insert_version(place, version);
    return version;
}

static void wake(struct observed_run *run,
                 struct change_site site,
                 const struct audit_change *change,
                 struct bytes name)
{
    static const struct model_request of_setup = {0};
    for (auto at = dormant_wake_or_null(run->dormant_or_null, name); at != NULL; at = at->next) {
        const struct audit_change given = {.resource = at->resource,
                                           .value = at->value,
                                           .request_or_null = at->is_removal ? &of_setup : NULL,
                                           .is_removal = at->is_removal,
                                           .is_hidden = at->is_hidden,
                                           .family = change->family,
                                           .qualifier = change->qualifier,
                                           .version = at->version,
                                           .record = at->record,
                                           .is_increment = at->is_increment};
        site.position = at->position;
        site.time = 0;
        const struct stored_version *woken = apply(run, site, &given, name);
        run->woken_or_null = run->woken_or_null == NULL ? woken : run->woken_or_null;
    }
}

const struct stored_version *observed_see_change(struct observed_run *run,
                                                 struct change_site site,
                                                 const struct audit_change *change)
{
    if (change->is_removal && change->request_or_null == NULL) {
        return NULL; /* an expiry is not the worker's doing */
    }
    run->change_count++;
    const bool is_given = change->request_or_null == NULL || change->request_or_null->request == 0;
    if (is_given && ++run->given_count == OBSERVED_GIVEN_MAX) {
        run->dormant_or_null = dormant_create();
    }
    struct text_pool scratch = {0};
    const struct bytes name = place_name(&scratch, site, change);
    const bool is_unseen =
        may_be_dormant(run, site.form) && pool_index_find_or_null(run->places, name) == NULL;
    const struct stored_version *version = NULL;
    if (is_unseen && is_given) {
        dormant_add(run->dormant_or_null, name, change, site.position);
    } else {
        if (is_unseen) {
            wake(run, site, change, name);
        }
        version = apply(run, site, change, name);
    }
    text_pool_fini(&scratch);
    return version;
}

/* A digest may be that of the payload alone, which other records have too by the time of a commit. */
static struct bytes named_value(struct observed_run *run,
                                const struct stored_form *form,
                                const struct model_effect *effect,
                                uint64_t digest)
{
    const struct bytes *dormant =
        may_be_dormant(run, form)
            ? dormant_value_or_null(run->dormant_or_null, digest_in(form, digest))
            : NULL;
    if (dormant != NULL) {
        return *dormant;
    }
    const struct opened *opened = value_of(run, form, digest)->named_or_null;
    if (form->store == STORE_LOG) {
        struct known_value *own = value_of(
            run, form, digest_fold(digest_fold(digest, effect->resource), effect->generation));
        opened = own->named_or_null = own->named_or_null == NULL ? opened : own->named_or_null;
    }
    return opened == NULL ? (struct bytes){0} : opened->value;
}

const struct stored_version *observed_see_effect(struct observed_run *run,
                                                 struct change_site site,
                                                 const struct model_effect *effect,
                                                 uint64_t digest)
{
    if (site.form->read_effect_or_null == NULL) {
        return NULL;
    }
    const struct bytes value = named_value(run, site.form, effect, digest);
    struct stored_place place = {.resource = site.resource};
    struct text_pool scratch = {0};
    const enum stored_event event = site.form->read_effect_or_null(&scratch, effect, value, &place);
    const bool is_change = event != STORED_UNCHANGED && (event != STORED_WRITTEN || digest != 0);
    site.resource = place.resource;
    const struct audit_change change = {.resource = effect->resource,
                                        .value = value,
                                        .request_or_null = effect->request_or_null,
                                        .is_removal = event == STORED_REMOVED,
                                        .family = place.family,
                                        .qualifier = place.qualifier,
                                        .version = place.version};
    auto version = is_change ? observed_see_change(run, site, &change) : NULL;
    text_pool_fini(&scratch);
    return version;
}
