#include "sim/judge/contents/holdings.h"

#include "scenarios/read/workers/markers.h"
#include "sim/core/outputs.h"
#include "sim/judge/contents/dormant.h"
#include "sim/judge/contents/names.h"
#include "sim/os/words.h"
#include "sinks/base/digest.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

struct place {
    struct holding *newest_or_null; /* by version */
    struct holding *last_or_null;   /* by time */
    size_t appended_size;
};

struct holdings *holdings_create(uint32_t message_count)
{
    struct holdings *holdings = memory_take(sizeof(*holdings));
    holdings->message_count = message_count;
    holdings->messages =
        text_memory(&holdings->pool, (size_t)message_count + 1, sizeof(*holdings->messages));
    holdings->places = pool_index_create(&holdings->pool);
    holdings->values = pool_index_create(&holdings->pool);
    return holdings;
}

void holdings_destroy(struct holdings *holdings_or_null)
{
    if (holdings_or_null != NULL) {
        text_pool_fini(&holdings_or_null->pool);
        text_pool_fini(&holdings_or_null->scratch);
        dormant_destroy(holdings_or_null->dormant_or_null);
        free(holdings_or_null);
    }
}

static void check_holding(const struct holding *holding)
{
    const struct holding *earlier = holding->earlier_or_null;
    const struct holding *newer = holding->newer_or_null;
    const struct holding *older = holding->older_or_null;
    const struct holding *successor = holding->replaced_by_or_null;
    /* What was dormant joins the list late. */
    CHECK(holding->next == NULL || holding->next->request == 0 ||
          holding->written_at <= holding->next->written_at);
    CHECK(strncmp(holding->area, holding->output, strlen(holding->output)) == 0);
    /* Only what is gone has an end, or a successor. */
    CHECK(holding->is_gone ? holding->removed_at >= holding->written_at : holding->removed_at == 0);
    CHECK(holding->is_gone || holding->removed_by == 0);
    CHECK(successor == NULL || holding->is_gone);
    CHECK(successor == NULL || bytes_equal(successor->place, holding->place));
    CHECK(successor == NULL || successor->request == holding->removed_by);
    /* Only the worker deletes. */
    CHECK(!holding->is_deletion || holding->request != 0);
    CHECK(!holding->is_deletion || !holding->is_increment);
    /* A piece that is appended to a cell is in no place. */
    CHECK(holding->place.size > 0 || (earlier == NULL && newer == NULL && older == NULL));
    CHECK(earlier == NULL || bytes_equal(earlier->place, holding->place));
    CHECK(earlier == NULL || earlier->written_at <= holding->written_at);
    /* The versions of a place form one chain, in which each version is there at most once. */
    CHECK(newer == NULL || newer->older_or_null == holding);
    CHECK(older == NULL || older->newer_or_null == holding);
    CHECK(newer == NULL || newer->version >= holding->version);
    CHECK(newer == NULL || newer->version > holding->version || holding->is_gone);
}

void holdings_check(const struct holdings *holdings)
{
    for (const struct holding *at = holdings->first_or_null; at != NULL; at = at->next) {
        check_holding(at);
        CHECK((at->next == NULL) == (at == holdings->last_or_null));
    }
}

void holdings_end(struct holdings *holdings_or_null)
{
    if (holdings_or_null != NULL) {
        holdings_or_null->has_ended = true;
        dormant_close(holdings_or_null->dormant_or_null);
    }
}

/* No setup writes to a log. */
static bool may_be_dormant(const struct holdings *holdings, const struct stored_form *form)
{
    return holdings->dormant_or_null != NULL && !holdings->has_ended && form->store != STORE_LOG;
}

bool holdings_have_place(const struct holdings *holdings, struct bytes place)
{
    return pool_index_find_or_null(holdings->places, place) != NULL ||
           (holdings->dormant_or_null != NULL &&
            dormant_has_place(holdings->dormant_or_null, place));
}

struct buffer holding_records(const struct holdings *holdings, const struct holding *holding)
{
    struct buffer records = {0};
    for (uint32_t i = 0; i < holding->parts.count; i++) {
        record_id last = 0;
        for (uint32_t k = 0; k < holding->parts.items[i].count; k++) {
            struct bytes rest = holding->parts.items[i].fields[k].text;
            for (record_id id = markers_next(&rest); id != 0; id = markers_next(&rest)) {
                if (id != last && id <= holdings->message_count) {
                    *BUFFER_ADD(&records, record_id) = last = id;
                }
            }
        }
    }
    return records;
}

bool holding_is_current(const struct holding *holding)
{
    const struct holding *newer = holding->is_gone ? holding : holding->newer_or_null;
    while (!holding->is_gone && newer != NULL && newer->is_gone) {
        newer = newer->newer_or_null;
    }
    return newer == NULL;
}

void holdings_see_delivery(struct holdings *holdings,
                           record_id record,
                           uint32_t position,
                           nanos time)
{
    CHECK(record >= 1);
    CHECK(record <= holdings->message_count);
    struct held_message *message = &holdings->messages[record];
    if (message->key != 0) {
        record_id *latest = &holdings->messages[message->key].latest_delivered;
        message->is_overtaken |= record < *latest;
        for (record_id id = record + 1; message->deliveries == 0 && id <= *latest; id++) {
            struct held_message *later = &holdings->messages[id];
            later->is_early |= later->key == message->key && later->deliveries > 0;
        }
        *latest = record < *latest ? *latest : record;
    }
    message->first_delivered_at = message->deliveries == 0 ? position : message->first_delivered_at;
    message->deliveries++;
    message->delivered_at = position;
    struct held_delivery *last = holdings->last_delivery_or_null;
    holdings->last_delivery_or_null =
        POOL_NEW(&holdings->pool, struct held_delivery, NULL, record, position, time);
    *(last == NULL ? &holdings->deliveries_or_null : &last->next) = holdings->last_delivery_or_null;
    holdings->delivery_count++;
}

/* A value is found by its own digest, and by the one that names it in effects. */
struct known_value {
    const struct opened *own_or_null;
    const struct opened *named_or_null;
};

static uint64_t digest_in(const struct stored_form *form, uint64_t digest)
{
    return digest_fold(digest, digest_bytes(bytes_of_text(form->service->model->name)));
}

static struct known_value *
value_of(struct holdings *holdings, const struct stored_form *form, uint64_t digest)
{
    digest = digest_in(form, digest);
    return pool_index_at(holdings->values,
                         (struct bytes){(const uint8_t *)&digest, sizeof(digest)},
                         sizeof(struct known_value));
}

/* Each value is decoded only the first time. */
static const struct opened *
open_for_good(struct holdings *holdings, const struct stored_form *form, struct bytes value)
{
    struct known_value *known = value_of(holdings, form, digest_bytes(value));
    if (known->own_or_null == NULL || !bytes_equal(known->own_or_null->value, value)) {
        known->own_or_null = parts_open(&holdings->pool, form, value);
    }
    return known->own_or_null;
}

const struct opened *
holdings_open(struct holdings *holdings, const struct stored_form *form, struct bytes value)
{
    if (!may_be_dormant(holdings, form)) {
        return open_for_good(holdings, form, value);
    }
    text_pool_fini(&holdings->scratch);
    return parts_open(&holdings->scratch, form, value);
}

void holdings_name_value(struct holdings *holdings, const struct opened *opened, uint64_t digest)
{
    if (may_be_dormant(holdings, opened->form)) {
        dormant_name_value(
            holdings->dormant_or_null, digest_in(opened->form, digest), opened->value);
    } else {
        value_of(holdings, opened->form, digest)->named_or_null = opened;
    }
}

static struct bytes
place_name(struct text_pool *pool, struct holdings_site site, const struct audit_change *change)
{
    const uint64_t column =
        digest_fold(digest_bytes(change->family), digest_bytes(change->qualifier));
    return bytes_of_text(text_format(pool,
                                     "%s %" PRIx64 " %" PRIx64,
                                     site.form->service->model->name,
                                     digest_bytes(site.resource),
                                     column));
}

static struct bytes name_within(struct text_pool *pool, struct holdings_site site)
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

static struct bytes folder_of(struct bytes name)
{
    while (name.size > 0 && name.data[name.size - 1] != '/') {
        name.size--;
    }
    return name;
}

static struct holding *append(struct holdings *holdings, const struct holding *made)
{
    struct holding *holding = text_memory(&holdings->pool, 1, sizeof(*holding));
    *holding = *made;
    *(holdings->last_or_null == NULL ? &holdings->first_or_null : &holdings->last_or_null->next) =
        holding;
    holdings->last_or_null = holding;
    return holding;
}

static struct holding *make_holding(struct holdings *holdings,
                                    struct holdings_site site,
                                    const struct audit_change *change)
{
    struct text_pool *pool = &holdings->pool;
    const struct model_request *request = change->request_or_null;
    struct parts_source source = {open_for_good(holdings, site.form, change->value),
                                  name_within(pool, site),
                                  "",
                                  change->qualifier,
                                  change->attributes};
    struct bytes folder =
        site.form->store == STORE_BUCKET ? folder_of(source.name) : (struct bytes){0};
    if (source.opened->stored.kind == STORED_CELL) {
        folder = change->family;
        source.column = text_format(
            pool, "%s:%s", text_copy(pool, change->family), names_pattern(pool, change->qualifier));
    }
    const char *output = text_copy(pool, outputs_container_of(site.resource));
    const char *area = text_format(pool, "%s/%s", output, text_copy(pool, folder));
    return append(holdings,
                  &(struct holding){
                      .form = site.form,
                      .output = output,
                      .area = area,
                      .area_pattern = names_pattern(pool, bytes_of_text(area)),
                      .name = source.name,
                      .column = source.column,
                      .parts = parts_of_stored(pool, &source),
                      .resource = change->resource,
                      .request = request == NULL ? 0 : request->request,
                      .written_at = site.position,
                      .written_time = site.time,
                      .clock_start = holdings->clock_start,
                      .written_with = change->is_increment ? 0 : change->record,
                      .is_hidden = change->is_hidden,
                      .is_increment = change->is_increment,
                      .is_of_job = request != NULL && site.form->is_job_or_null != NULL &&
                                   site.form->is_job_or_null(request),
                      .version = change->version,
                  });
}

static struct holding *make_deletion(struct holdings *holdings, const struct holding *given)
{
    CHECK(given->is_gone);
    return append(holdings,
                  &(struct holding){.form = given->form,
                                    .output = given->output,
                                    .area = given->area,
                                    .area_pattern = given->area_pattern,
                                    .name = given->name,
                                    .column = given->column,
                                    .parts = given->parts,
                                    .resource = given->resource,
                                    .request = given->removed_by,
                                    .written_at = given->removed_at,
                                    .written_with = given->written_with,
                                    .is_hidden = given->is_hidden,
                                    .is_deletion = true,
                                    .version = given->version});
}

/* Returns what it has removed, or NULL. */
static const struct holding *
remove_version(struct place *place, struct holdings_site site, const struct audit_change *change)
{
    struct holding *old = place->newest_or_null;
    while (old != NULL && old->version > change->version) {
        old = old->older_or_null;
    }
    if (old == NULL || old->version != change->version || old->is_gone ||
        (old->is_deletion && change->is_removal)) {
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

static void insert_version(struct place *place, struct holding *holding)
{
    struct holding **link = &place->newest_or_null;
    while (*link != NULL && (*link)->version > holding->version) {
        holding->newer_or_null = *link;
        link = &(*link)->older_or_null;
    }
    struct holding *older = holding->older_or_null = *link;
    *link = holding;
    holding->earlier_or_null = place->last_or_null;
    place->last_or_null = holding;
    if (older != NULL) {
        older->newer_or_null = holding;
        if (older->is_gone && older->removed_by == holding->request && !holding->is_deletion) {
            older->replaced_by_or_null = holding;
        }
    }
}

/* Each piece that is appended to a cell is a holding of its own, in no place. */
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

static const struct holding *apply(struct holdings *holdings,
                                   struct holdings_site site,
                                   const struct audit_change *change,
                                   struct bytes name)
{
    struct place *place = pool_index_at(holdings->places, name, sizeof(*place));
    struct audit_change piece = *change;
    if (take_appended(place, &piece)) {
        return make_holding(holdings, site, &piece);
    }
    const struct holding *old = remove_version(place, site, change);
    const bool deletes_given = old != NULL && old->request == 0 && old->removed_by != 0 &&
                               old->replaced_by_or_null == NULL;
    if (change->is_removal && !deletes_given) {
        return NULL;
    }
    struct holding *holding =
        change->is_removal ? make_deletion(holdings, old) : make_holding(holdings, site, change);
    holding->place = bytes_of_text(text_copy(&holdings->pool, name));
    insert_version(place, holding);
    return holding;
}

static void wake(struct holdings *holdings,
                 struct holdings_site site,
                 const struct audit_change *change,
                 struct bytes name)
{
    static const struct model_request of_setup = {0};
    for (const struct dormant_change *at = dormant_wake_or_null(holdings->dormant_or_null, name);
         at != NULL;
         at = at->next) {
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
        const struct holding *woken = apply(holdings, site, &given, name);
        holdings->woken_or_null = holdings->woken_or_null == NULL ? woken : holdings->woken_or_null;
    }
}

const struct holding *holdings_see_change(struct holdings *holdings,
                                          struct holdings_site site,
                                          const struct audit_change *change)
{
    if (change->is_removal && change->request_or_null == NULL) {
        return NULL; /* an expiry is not the worker's doing */
    }
    holdings->change_count++;
    const bool is_given = change->request_or_null == NULL || change->request_or_null->request == 0;
    if (is_given && ++holdings->given_count == HOLDINGS_GIVEN_MAX) {
        holdings->dormant_or_null = dormant_create();
    }
    struct text_pool scratch = {0};
    const struct bytes name = place_name(&scratch, site, change);
    const bool is_unseen = may_be_dormant(holdings, site.form) &&
                           pool_index_find_or_null(holdings->places, name) == NULL;
    const struct holding *holding = NULL;
    if (is_unseen && is_given) {
        dormant_add(holdings->dormant_or_null, name, change, site.position);
    } else {
        if (is_unseen) {
            wake(holdings, site, change, name);
        }
        holding = apply(holdings, site, change, name);
    }
    text_pool_fini(&scratch);
    return holding;
}

/* A digest may be that of the payload alone, which other records have too by the time of a commit. */
static struct bytes named_value(struct holdings *holdings,
                                const struct stored_form *form,
                                const struct model_effect *effect,
                                uint64_t digest)
{
    const struct bytes *dormant =
        may_be_dormant(holdings, form)
            ? dormant_value_or_null(holdings->dormant_or_null, digest_in(form, digest))
            : NULL;
    if (dormant != NULL) {
        return *dormant;
    }
    const struct opened *opened = value_of(holdings, form, digest)->named_or_null;
    if (form->store == STORE_LOG) {
        struct known_value *own = value_of(
            holdings, form, digest_fold(digest_fold(digest, effect->resource), effect->generation));
        opened = own->named_or_null = own->named_or_null == NULL ? opened : own->named_or_null;
    }
    return opened == NULL ? (struct bytes){0} : opened->value;
}

const struct holding *holdings_see_effect(struct holdings *holdings,
                                          struct holdings_site site,
                                          const struct model_effect *effect,
                                          uint64_t digest)
{
    if (site.form->read_effect_or_null == NULL) {
        return NULL;
    }
    const struct bytes value = named_value(holdings, site.form, effect, digest);
    struct stored_place place = {.resource = site.resource};
    struct text_pool scratch = {0};
    const enum stored_event event = site.form->read_effect_or_null(&scratch, effect, value, &place);
    const bool is_change = event != STORED_UNCHANGED && (event != STORED_WRITTEN || digest != 0);
    site.resource = place.resource;
    const struct holding *holding =
        !is_change
            ? NULL
            : holdings_see_change(holdings,
                                  site,
                                  &(struct audit_change){.resource = effect->resource,
                                                         .value = value,
                                                         .request_or_null = effect->request_or_null,
                                                         .is_removal = event == STORED_REMOVED,
                                                         .family = place.family,
                                                         .qualifier = place.qualifier,
                                                         .version = place.version});
    text_pool_fini(&scratch);
    return holding;
}
