#include "scenarios/src/judge/learned/unmarked.h"

#include "scenarios/src/judge/contents/names.h"
#include "scenarios/src/judge/learned/links.h"
#include "scenarios/src/judge/learned/totals.h"
#include "sinks/base/digest.h"

#include <string.h>

/* Some fields of the rows in a place. */
struct projection {
    const struct reference *reference;
    const struct copy *example;
    const struct unmarked_field *first;
    const struct unmarked_field *end_or_null;
    bool has_redelivery; /* so what follows deliveries is left out */
    bool counts_copies;
};

static bool
is_beside(const struct reference *reference, const struct copy *row, const struct copy *example)
{
    return row->holding->form == example->holding->form &&
           row->holding->is_deletion == example->holding->is_deletion &&
           strcmp(row->holding->area_pattern, example->holding->area_pattern) == 0 &&
           strcmp(row->holding->column, example->holding->column) == 0 &&
           reference_family(reference, row->holding) ==
               reference_family(reference, example->holding);
}

/* A digest of the set of the rows, in which their order does not show. */
static uint64_t digest_of(struct projection projection, const struct final_state *state)
{
    struct text_pool scratch = {0};
    struct pool_index *seen = pool_index_create(&scratch);
    uint64_t sum = 0;
    for (const struct copy *row = state->unmarked; row != NULL; row = row->next) {
        if (!holding_is_current(row->holding) ||
            !is_beside(projection.reference, row, projection.example)) {
            continue;
        }
        uint64_t digest = 0;
        for (const struct unmarked_field *field = projection.first; field != projection.end_or_null;
             field = field->next) {
            const struct part_field *found = part_find_or_null(row->part, field->id, 0);
            if (found != NULL && !(projection.has_redelivery && field->follows_deliveries)) {
                digest = digest_fold(digest_fold(digest, field->id), digest_bytes(found->text));
            }
        }
        bool *is_seen = pool_index_at(
            seen, (struct bytes){(const uint8_t *)&digest, sizeof(digest)}, sizeof(bool));
        sum += (*is_seen && !projection.counts_copies) || digest == 0 ? 0 : digest_mix(digest);
        *is_seen = true;
    }
    text_pool_fini(&scratch);
    return sum;
}

static bool are_equal(struct projection projection,
                      const struct final_state *one,
                      const struct final_state *other)
{
    return digest_of(projection, one) == digest_of(projection, other);
}

static const struct unmarked_place *place_or_null(const struct reference *reference,
                                                  const struct copy *row)
{
    const struct unmarked_place *place = reference->unmarked_places;
    while (place != NULL && !is_beside(reference, row, place->example)) {
        place = place->next;
    }
    return place;
}

bool unmarked_is_known(const struct reference *reference, const struct copy *row)
{
    return place_or_null(reference, row) != NULL;
}

static struct bytes key_of(const struct part_field *field)
{
    return (struct bytes){(const uint8_t *)&field->id, sizeof(field->id)};
}

const struct part_field *unmarked_new_field(const struct reference *reference,
                                            const struct copy *row)
{
    const struct unmarked_place *place = place_or_null(reference, row);
    for (uint32_t i = 0; place != NULL && place->columns_or_null != NULL && i < row->part.count;
         i++) {
        const struct part_field *field = &row->part.fields[i];
        if (field->word == 0 &&
            pool_index_find_or_null(place->columns_or_null, key_of(field)) == NULL &&
            !names_list_field(reference->flags.ignore, field->name)) {
            return field;
        }
    }
    return NULL;
}

bool unmarked_compares(const struct reference *reference,
                       const struct reference_output *family_or_null,
                       const char *field)
{
    bool does = false;
    for (const struct unmarked_place *place = reference->unmarked_places; place != NULL;
         place = place->next) {
        const bool is_there =
            family_or_null == NULL ||
            reference_family(reference, place->example->holding) == family_or_null;
        for (const struct unmarked_field *own = place->fields; is_there && own != NULL;
             own = own->next) {
            does |= names_list_field(field, own->name);
        }
    }
    return does;
}

static bool forbids_duplicates(const struct reference *reference,
                               const struct unmarked_place *place)
{
    return reference_forbids_duplicates(reference, place->example->holding->output);
}

static struct projection projection_of(const struct reference *reference,
                                       const struct unmarked_place *place,
                                       const struct holdings *run)
{
    struct projection projection = {
        reference, place->example, place->fields, .counts_copies = place->counts_copies};
    for (record_id id = 1; id <= run->message_count; id++) {
        projection.has_redelivery |= run->messages[id].deliveries > 1;
    }
    projection.has_redelivery &= !forbids_duplicates(reference, place);
    return projection;
}

bool unmarked_needs_twin(const struct reference *reference,
                         const struct unmarked_place *place,
                         const struct final_state *state)
{
    return place->fields != NULL &&
           !(place->is_saturated &&
             are_equal(projection_of(reference, place, state->run), state, reference->twin));
}

/* The feed publishes spare messages only to a worker that seems to wait for them. */
static bool have_same_input(const struct holdings *one, const struct holdings *other)
{
    bool have = one->message_count == other->message_count;
    for (record_id id = 1; have && id <= one->message_count; id++) {
        have = (one->messages[id].deliveries > 0) == (other->messages[id].deliveries > 0);
    }
    return have;
}

bool unmarked_compare(const struct reference *reference,
                      const struct final_state *state,
                      const struct final_state *twin,
                      struct difference *difference)
{
    const struct unmarked_place *place = place_or_null(reference, difference->stored);
    CHECK(place != NULL);
    CHECK(place->fields != NULL);
    const struct projection all = projection_of(reference, place, state->run);
    if (!have_same_input(state->run, twin->run) || are_equal(all, state, twin)) {
        return true;
    }
    /* The fields may be right one by one, and in the wrong rows. */
    struct projection one = all;
    for (one.end_or_null = one.first->next; one.end_or_null != NULL && are_equal(one, state, twin);
         one.end_or_null = one.first->next) {
        one.first = one.end_or_null;
    }
    difference->field = (struct part_field){.name = one.first->name, .id = one.first->id};
    difference->is_expected = true;
    return false;
}

/* --- learning ---------------------------------------------------------------------------------- */

enum {
    SHIFTED = 0,
    REBATCHED,
    REPEATED,
    OTHER_COUNT
};

struct lesson {
    struct reference *reference;
    const struct final_state *trial;
    struct study *study;
    const struct final_state *others[OTHER_COUNT]; /* each is read when it is first needed */
};

static bool changes_in(struct lesson *lesson, struct projection projection, uint32_t other)
{
    static const enum experiment_kind kinds[OTHER_COUNT] = {
        EXPERIMENT_SHIFTED, EXPERIMENT_REBATCHED, EXPERIMENT_REPEATED};
    struct holdings *run = study_once(lesson->study, kinds[other]);
    if (run != NULL && lesson->others[other] == NULL) {
        lesson->others[other] = final_state_read(lesson->reference, run);
    }
    return run == NULL || !are_equal(projection, lesson->trial, lesson->others[other]);
}

static bool varies(struct lesson *lesson, struct projection projection)
{
    return changes_in(lesson, projection, SHIFTED) || changes_in(lesson, projection, REBATCHED);
}

static void add_fields(struct lesson *lesson, struct unmarked_place *place, const struct copy *row)
{
    const struct reference *reference = lesson->reference;
    const struct reference_output *family = reference_family(reference, row->holding);
    for (uint32_t i = 0; i < row->part.count; i++) {
        const struct part_field *own = &row->part.fields[i];
        struct unmarked_field **link = &place->fields;
        while (*link != NULL && (*link)->id != own->id) {
            link = &(*link)->next;
        }
        if (*link == NULL && own->word == 0 &&
            !totals_have_sum(reference->totals, family, own->name) &&
            !names_list_field(reference->flags.ignore, own->name)) {
            *link =
                POOL_NEW(reference->pool, struct unmarked_field, .name = own->name, .id = own->id);
        }
    }
}

static void choose_fields(struct lesson *lesson, struct unmarked_place *place)
{
    const struct reference *reference = lesson->reference;
    for (struct unmarked_field **link = &place->fields; *link != NULL;) {
        struct unmarked_field *field = *link;
        const struct projection one = {
            reference, place->example, field, .end_or_null = field->next};
        if (links_is_serial(reference->twin, place->example->holding, field->id) ||
            varies(lesson, one)) {
            *link = field->next;
            continue;
        }
        field->follows_deliveries =
            !forbids_duplicates(reference, place) && changes_in(lesson, one, REPEATED);
        place->is_required |= names_list_field(reference->flags.compare, field->name);
        link = &field->next;
    }
    struct projection all = {reference, place->example, place->fields, .counts_copies = true};
    all.counts_copies = place->counts_copies =
        place->fields != NULL && forbids_duplicates(reference, place) && !varies(lesson, all);
    if (place->fields != NULL && varies(lesson, all)) {
        place->fields = NULL;
    }
    place->is_saturated = place->fields != NULL && are_equal(all, lesson->trial, reference->twin);
}

/* The twin has more messages than the trial run, and another clock. */
static void list_columns(const struct lesson *lesson, struct unmarked_place *place)
{
    const struct reference *reference = lesson->reference;
    place->columns_or_null = pool_index_create(reference->pool);
    for (const struct copy *row = lesson->trial->unmarked; row != NULL; row = row->next) {
        for (uint32_t i = 0; i < row->part.count && is_beside(reference, row, place->example);
             i++) {
            (void)pool_index_at(place->columns_or_null, key_of(&row->part.fields[i]), 1);
        }
    }
    for (const struct copy *row = reference->twin->unmarked; row != NULL; row = row->next) {
        if (is_beside(reference, row, place->example) &&
            unmarked_new_field(reference, row) != NULL) {
            place->columns_or_null = NULL;
        }
    }
}

void unmarked_learn(struct reference *reference,
                    const struct final_state *trial,
                    struct study *study)
{
    struct lesson lesson = {reference, trial, study, {NULL}};
    for (const struct copy *row = reference->twin->unmarked; row != NULL; row = row->next) {
        struct unmarked_place **link = &reference->unmarked_places;
        while (*link != NULL && !is_beside(reference, row, (*link)->example)) {
            link = &(*link)->next;
        }
        if (*link == NULL) {
            *link = POOL_NEW(reference->pool, struct unmarked_place, .example = row);
        }
        /* In real time there are no twins. What the worker always deletes may be left behind. */
        const struct reference_output *family = reference_family(reference, row->holding);
        if (!study->laboratory->has_real_clock && holding_is_current(row->holding) &&
            family != NULL && !family->is_ignored) {
            add_fields(&lesson, *link, row);
        }
    }
    for (struct unmarked_place *place = reference->unmarked_places; place != NULL;
         place = place->next) {
        choose_fields(&lesson, place);
        list_columns(&lesson, place);
    }
}
