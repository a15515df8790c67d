#include "scenarios/read/services/catalogue.h"

#include "models/failures/catalogue.h"
#include "scenarios/read/contracts/sites.h"
#include "sim/core/engine/job.h"
#include "sim/core/link/link.h"
#include "sim/core/sched.h"
#include "sinks/base/digest.h"

#include <stdlib.h>
#include <string.h>

#define MODEL(symbol) extern const struct model_type symbol;
#define SINK(symbol)  extern const struct sink_type symbol;
#include "scenarios/read/services/services.def"

const struct sink_type *const catalogue_sinks[] = {
#define SINK(symbol) &(symbol),
#include "scenarios/read/services/services.def"
};
const size_t catalogue_sink_count = ARRAY_COUNT(catalogue_sinks);

const struct model_type *const catalogue_models[] = {
#define MODEL(symbol) &(symbol),
#include "scenarios/read/services/services.def"
};
const size_t catalogue_model_count = ARRAY_COUNT(catalogue_models);

/* --- sinks and models by name -------------------------------------------------------------------- */

/* An abbreviation is a beginning that only one name has. */
static bool is_prefix(struct bytes text, const char *name)
{
    return text.size > 0 && text.size <= strlen(name) && memcmp(text.data, name, text.size) == 0;
}

const struct sink_type *catalogue_sink(struct bytes name_or_abbreviation)
{
    const struct sink_type *found = NULL;
    uint32_t matches = 0;
    for (size_t i = 0; i < catalogue_sink_count; i++) {
        if (bytes_equal(name_or_abbreviation, bytes_of_text(catalogue_sinks[i]->name))) {
            return catalogue_sinks[i];
        }
        if (is_prefix(name_or_abbreviation, catalogue_sinks[i]->name)) {
            found = catalogue_sinks[i];
            matches++;
        }
    }
    return matches == 1 ? found : NULL;
}

const struct model_type *catalogue_model(struct bytes name)
{
    for (size_t i = 0; i < catalogue_model_count; i++) {
        if (bytes_equal(name, bytes_of_text(catalogue_models[i]->name))) {
            return catalogue_models[i];
        }
    }
    return NULL;
}

const struct model_type *catalogue_model_of(const struct port_service *service)
{
    for (size_t i = 0; i < catalogue_model_count; i++) {
        if (catalogue_models[i]->service == service) {
            return catalogue_models[i];
        }
    }
    return NULL;
}

/* --- sites --------------------------------------------------------------------------------------- */

struct site_list {
    const struct choice_site **sites;
    size_t count;
};

/* Add a module's sites, keeping the list sorted by key. */
static void add_sites(struct site_list *list, const struct choice_site *sites, size_t count)
{
    const size_t size = (list->count + count) * sizeof(const struct choice_site *);
    const struct choice_site **grown = realloc(list->sites, size);
    CHECK(grown != NULL);
    list->sites = grown;
    for (size_t i = 0; i < count; i++) {
        size_t at = list->count++;
        for (; at > 0 && grown[at - 1]->key > sites[i].key; at--) {
            grown[at] = grown[at - 1];
        }
        grown[at] = &sites[i];
    }
}

/* Built from constant tables at the first call, and never changed afterwards. */
const struct choice_registry *catalogue_registry(void)
{
    static struct choice_registry registry;
    if (registry.sites == NULL) {
        struct site_list list = {0};
        add_sites(&list, sched_sites, sched_site_count);
        add_sites(&list, link_sites, link_site_count);
        add_sites(&list, engine_sites, engine_site_count);
        add_sites(&list, hosted_sites, HOSTED_SITE_COUNT);
        for (size_t i = 0; i < catalogue_model_count; i++) {
            add_sites(&list, catalogue_models[i]->sites, catalogue_models[i]->site_count);
        }
        for (uint32_t i = 0; i < failure_catalogue.count; i++) {
            const struct failure_table *table = &failure_catalogue.tables[i];
            add_sites(&list, table->sites, ARRAY_COUNT(table->sites));
        }
        registry = (struct choice_registry){list.sites, list.count};
    }
    return &registry;
}

const char *catalogue_outcome_words(const struct choice_site *site, uint32_t value)
{
    static const char *const sentences[FAULT_KIND_COUNT] = {
#define X(constant, name, is_fault, sentence) [constant] = (sentence),
#include "sim/core/tape/fault_kinds.def"
#undef X
    };
    CHECK(value < site->outcome_count);
    for (size_t i = 0; i < engine_site_count; i++) {
        if (site == &engine_sites[i]) {
            return engine_site_words[i][value];
        }
    }
    for (size_t i = 0; i < HOSTED_SITE_COUNT; i++) {
        if (site == &hosted_sites[i]) {
            return hosted_site_words[i][value];
        }
    }
    for (size_t i = 0; i < link_site_count; i++) {
        if (site == &link_sites[i]) {
            return link_site_words[i][value];
        }
    }
    for (uint32_t i = 0; value > 0 && i < failure_catalogue.count; i++) {
        const struct failure_table *table = &failure_catalogue.tables[i];
        if (site == &table->sites[0] || site == &table->sites[1]) {
            return table->failures[value - 1].seen;
        }
    }
    const uint8_t kind = site->outcomes[value].kind;
    return kind == FAULT_NONE ? site->sentence : sentences[kind];
}

uint64_t catalogue_clause_digest(void)
{
    uint64_t digest = 0;
    for (size_t i = 0; i < catalogue_model_count; i++) {
        const struct model_type *model = catalogue_models[i];
        for (size_t k = 0; k < model->clause_count; k++) {
            const struct clause *clause = &model->clauses[k];
            digest = digest_fold(digest, digest_bytes(bytes_of_text(clause->id)));
            digest = digest_fold(digest, clause->class);
            digest = digest_fold(digest, digest_bytes(bytes_of_text(clause->sentence)));
        }
    }
    return digest;
}
