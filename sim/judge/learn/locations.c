#include "sim/judge/learn/locations.h"

#include "sim/judge/decode/names.h"
#include "sim/judge/learn/trials.h"
#include "sim/os/words.h"

#include <ctype.h>
#include <fnmatch.h>

#define CHANGED_CHARACTERS_MAX 3u /* a variant changes one character of each value */

struct location {
    struct location *next;
    const struct stored_form *form;
    const char *pattern;
    uint64_t samples; /* a bit for each whose ordinary rows it takes */
    bool takes_dead_letters;
};

static uint64_t bit_of(uint32_t sample)
{
    CHECK(sample < WORKER_SAMPLES_MAX);
    return UINT64_C(1) << sample;
}

static struct location *
find(const struct reference *reference, const struct stored_form *form, const char *pattern)
{
    struct location *location = reference->locations;
    SKIP_WHILE(location, location->form != form || strcmp(location->pattern, pattern) != 0);
    return location;
}

static struct location *
find_or_add(struct reference *reference, const struct stored_form *form, const char *pattern)
{
    struct location *location = find(reference, form, pattern);
    if (location == NULL) {
        const char *kept = text_copy(reference->pool, bytes_of_text(pattern));
        location = reference->locations = POOL_NEW(reference->pool,
                                                   struct location,
                                                   .next = reference->locations,
                                                   .form = form,
                                                   .pattern = kept);
    }
    return location;
}

/* --- learning ---------------------------------------------------------------------------------- */

void locations_see_row(struct text_pool *pool,
                       struct write_location *location,
                       const struct stored_version *version)
{
    struct location_name *known = location->names;
    SKIP_WHILE(known, strcmp(known->pattern, version->location_pattern) != 0);
    if (known == NULL) {
        const char *whole = text_copy(pool, bytes_of_text(version->location));
        location->rule = location->names == NULL ? LOCATION_EXACT : LOCATION_FREE;
        location->names = POOL_NEW(pool,
                                   struct location_name,
                                   location->names,
                                   whole,
                                   text_copy(pool, bytes_of_text(version->location_pattern)),
                                   whole);
    } else if (strcmp(known->whole, version->location) != 0) {
        location->rule = location->rule == LOCATION_EXACT ? LOCATION_PATTERN : location->rule;
        known->mask = names_widen(pool, known->mask, version->location);
    }
}

static bool has_form_of(const struct expected_write *write, const struct stored_row *row)
{
    return write_is_result(write) && write->kind->shape == row->shape &&
           write->kind->destination->form == row->version->form;
}

/* The siblings differ from the word of the first changed character to the end of the last one's segment. */
static void see_other_name(struct text_pool *pool,
                           struct write_location *location,
                           const char *own,
                           const char *other)
{
    size_t first = SIZE_MAX;
    size_t end = 0;
    uint32_t changed = 0;
    for (size_t at = 0; strlen(own) == strlen(other) && own[at] != '\0'; at++) {
        changed += own[at] != other[at];
        first = own[at] != other[at] && first == SIZE_MAX ? at : first;
        end = own[at] != other[at] ? at : end;
    }
    if (changed == 0 || changed > CHANGED_CHARACTERS_MAX) {
        return;
    }
    while (first > 0 && isalnum((unsigned char)own[first - 1])) {
        first--;
    }
    end += strcspn(own + end, "/");
    location->prefix_or_null = names_pattern(pool, (struct bytes){(const uint8_t *)own, first});
    location->suffix = names_pattern(pool, bytes_of_text(own + end));
}

/* Where a date or a number varies, only the patterns can be compared. */
static const char *name_of(const struct write_location *location, const struct stored_row *row)
{
    return location->rule == LOCATION_EXACT ? row->version->location
                                            : row->version->location_pattern;
}

void locations_see_variant(struct reference *reference,
                           uint32_t sample,
                           const struct stored_row *rows)
{
    for (auto write = reference->samples[sample].writes; write != NULL; write = write->next) {
        struct write_location *location = &write->location;
        const char *own =
            location->rule == LOCATION_EXACT ? location->names->whole : location->names->pattern;
        bool is_at_home = false;
        for (auto row = rows; row != NULL; row = row->next) {
            is_at_home |= has_form_of(write, row) && strcmp(own, name_of(location, row)) == 0;
        }
        for (auto row = rows; row != NULL && !is_at_home; row = row->next) {
            if (has_form_of(write, row) && location->rule != LOCATION_FREE) {
                see_other_name(reference->pool, location, own, name_of(location, row));
            }
        }
    }
}

static bool is_ordinary(const struct expected_write *write)
{
    return write_is_result(write) || write->role == ROLE_STAGED || write->role == ROLE_TEMPORARY;
}

void locations_list(struct reference *reference)
{
    for (auto write = reference->writes; write != NULL; write = write->next_of_all) {
        const struct stored_form *form = write->kind->destination->form;
        for (auto name = write->location.names; name != NULL && is_ordinary(write);
             name = name->next) {
            find_or_add(reference, form, name->pattern)->samples |= bit_of(write->sample);
        }
    }
}

static uint64_t stored_samples(const struct reference *reference)
{
    uint64_t samples = 0;
    for (auto location = reference->locations; location != NULL; location = location->next) {
        samples |= location->samples;
    }
    return samples;
}

/* The runs with bad messages cost time, and matter only if some place takes only some messages. */
bool locations_may_hide_dead_letters(const struct reference *reference)
{
    bool may = false;
    for (auto location = reference->locations; location != NULL; location = location->next) {
        may |= location->samples != stored_samples(reference);
    }
    for (auto write = reference->writes; write != NULL; write = write->next_of_all) {
        const bool has_siblings =
            write->location.prefix_or_null != NULL || write->kind->destination->has_siblings;
        may |= write->role == ROLE_OCCASIONAL || (write->role == ROLE_REQUIRED && has_siblings);
    }
    return may;
}

/* An archive of all messages takes bad ones too, and is no place for dead letters. */
void locations_see_bad_messages(struct reference *reference, struct observed_run *run)
{
    struct stored_row **lists = trials_rows(reference, run);
    for (record_id id = 1; id <= run->message_count; id++) {
        const struct observed_message *message = &run->messages[id];
        const uint64_t like =
            message->is_malformed ? stored_samples(reference) : bit_of(message->sample);
        for (auto row = lists[id]; row != NULL && (message_is_bad(message)); row = row->next) {
            auto location =
                find_or_add(reference, row->version->form, row->version->location_pattern);
            location->takes_dead_letters |=
                !row->version->is_gone && (location->samples & like) != like;
        }
    }
}

/* --- a row ------------------------------------------------------------------------------------ */

bool locations_is_declared(const struct reference *reference, const struct stored_version *version)
{
    const char *list = reference->flags.dead_letters;
    bool is = names_list_resource(list, version->output);
    for (struct bytes rest = bytes_of_text(list == NULL ? "" : list); !is && rest.size > 0;) {
        struct text_pool scratch = {0};
        const char *item = text_copy(&scratch, words_trim(words_split(&rest, ',')));
        is = fnmatch(item, reference_short_name(version->output), 0) == 0 ||
             (version->form->store == STORE_BUCKET &&
              fnmatch(item, text_copy(&scratch, version->name), 0) == 0);
        text_pool_fini(&scratch);
    }
    return is;
}

/* Whether the name of a location differs from those of ordinary rows only in words that varied without faults.
 * An expected write that only one run has shown has met no other clock. */
static bool has_ordinary_name(const struct reference *reference,
                              const struct stored_version *version)
{
    bool has = false;
    for (auto write = reference->writes; !has && write != NULL; write = write->next_of_all) {
        const bool has_one_clock = reference->has_real_clock || !write->is_in_both_runs;
        for (auto name = write->location.names; name != NULL && is_ordinary(write);
             name = name->next) {
            has |= strcmp(name->pattern, version->location_pattern) == 0 &&
                   (strcmp(name->whole, version->location) == 0 ||
                    names_fit(name->mask, version->location, has_one_clock));
        }
    }
    return has;
}

bool locations_is_sibling(const struct write_location *location,
                          const struct stored_version *version)
{
    struct bytes rest = bytes_of_text(version->location_pattern);
    if (location->prefix_or_null == NULL || !words_skip(&rest, location->prefix_or_null)) {
        return false;
    }
    const size_t size = strlen(location->suffix);
    return rest.size > size &&
           words_equal((struct bytes){rest.data + rest.size - size, size}, location->suffix);
}

/* Whether an expected write of some sample is always in just this location. */
static bool is_home_of_any(const struct reference *reference,
                           uint64_t samples,
                           const struct stored_version *version)
{
    bool is = false;
    for (auto write = reference->writes; write != NULL; write = write->next_of_all) {
        const bool has_home =
            (samples & bit_of(write->sample)) != 0 && write->location.rule == LOCATION_EXACT;
        is |= has_home && write->kind->destination->form == version->form &&
              strcmp(write->location.names->whole, version->location) == 0;
    }
    return is;
}

/* The write that a row would be, if it lay in the right location; or NULL. */
static struct expected_write *
look_alike(const struct reference *reference, uint32_t sample, const struct stored_row *row)
{
    for (auto write = reference->samples[sample].writes; write != NULL; write = write->next) {
        bool is_alike = has_form_of(write, row);
        for (uint32_t i = 0; is_alike && i < row->values.count; i++) {
            const struct decoded_field *field = &row->values.fields[i];
            is_alike = field->word != 0 || row_has_id(write_values(write), field->id, i);
        }
        if (is_alike) {
            return write;
        }
    }
    return NULL;
}

/* The location takes ordinary rows of the row's sample, or has the pattern of one that does. */
static enum placement
place_at_home(const struct reference *reference, uint32_t sample, const struct stored_row *row)
{
    const struct expected_write *write = row->expected_or_null;
    if (write == NULL) {
        return PLACEMENT_STRAY;
    }
    if (!write_is_result(write) || write->location.rule != LOCATION_EXACT ||
        is_home_of_any(reference, bit_of(sample), row->version)) {
        return PLACEMENT_ORDINARY;
    }
    return locations_is_sibling(&write->location, row->version) ||
                   is_home_of_any(reference, UINT64_MAX, row->version)
               ? PLACEMENT_MISROUTED
               : PLACEMENT_ORDINARY;
}

/* The location takes the ordinary rows of other samples only. */
static enum placement
place_among_others(const struct reference *reference, uint32_t sample, const struct stored_row *row)
{
    const struct expected_write *write = row->expected_or_null;
    if (write != NULL) {
        return write_is_result(write) && write->location.rule != LOCATION_FREE ? PLACEMENT_MISROUTED
                                                                               : PLACEMENT_ORDINARY;
    }
    /* Invalid messages and failed ones may share a table. Without a failure, a row there is misplaced. */
    const bool may_share =
        reference->flags.dead_letters == NULL && reference->samples[sample].is_stored;
    const bool is_misplaced = !row->follows_failure && look_alike(reference, sample, row) != NULL;
    return may_share && !is_misplaced ? PLACEMENT_DEAD_LETTER : PLACEMENT_ORDINARY;
}

/* The location takes no ordinary rows without faults. */
static enum placement
place_elsewhere(const struct reference *reference, uint32_t sample, struct stored_row *row)
{
    const struct expected_write *write = row->expected_or_null;
    if (write != NULL && !is_ordinary(write)) {
        return PLACEMENT_ORDINARY;
    }
    struct expected_write *alike = look_alike(reference, sample, row);
    if (alike != NULL && locations_is_sibling(&alike->location, row->version)) {
        row->expected_or_null = alike;
        return PLACEMENT_MISROUTED;
    }
    const bool is_new_shard = write != NULL && write->location.rule == LOCATION_FREE &&
                              write_agrees_in_compared(write, row->values);
    return is_new_shard || (write != NULL && !write_is_result(write)) ? PLACEMENT_ORDINARY
                                                                      : PLACEMENT_DEAD_LETTER;
}

static bool is_changed_in_pattern(const struct reference *reference, const struct stored_row *row)
{
    return write_distance(row->expected_or_null, row->values) > 0 &&
           !reference_is_for_dead_letters(reference, row->version->output);
}

/* The tracker must know at once whether a row keeps its message, before any twin can be made. */
static enum placement
place(const struct reference *reference, uint32_t sample, struct stored_row *row)
{
    const struct stored_version *version = row->version;
    const struct location *location = find(reference, version->form, version->location_pattern);
    if (location != NULL && location->samples != 0 && !has_ordinary_name(reference, version)) {
        location = NULL;
    }
    const bool is_at_home = location != NULL && (location->samples & bit_of(sample)) != 0;
    if (version->is_deletion) {
        return PLACEMENT_ORDINARY;
    }
    /* A declared place may take ordinary rows too. Only a pattern of names makes a changed row there a dead letter. */
    const bool is_ordinary_row = is_at_home && row->expected_or_null != NULL;
    if (locations_is_declared(reference, version) &&
        (!is_ordinary_row || is_changed_in_pattern(reference, row))) {
        return PLACEMENT_DEAD_LETTER;
    }
    if (is_at_home) {
        return place_at_home(reference, sample, row);
    }
    if (location != NULL && location->takes_dead_letters) {
        return PLACEMENT_DEAD_LETTER;
    }
    return location != NULL && location->samples != 0 ? place_among_others(reference, sample, row)
                                                      : place_elsewhere(reference, sample, row);
}

void locations_place(const struct reference *reference, uint32_t sample, struct stored_row *row)
{
    row->expected_or_null = reference_match(reference, sample, row);
    row->placement = place(reference, sample, row);
    row->expected_or_null = row->placement == PLACEMENT_DEAD_LETTER ? NULL : row->expected_or_null;
    CHECK(row->placement != PLACEMENT_MISROUTED || row->expected_or_null != NULL);
    CHECK(row->placement != PLACEMENT_STRAY || row->expected_or_null == NULL);
}
