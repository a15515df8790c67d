/* A shipped claim fits a plugin if it is about a sink of the same kind and the plugin takes the
 * options of its scenarios. Claims in claims/any/ set no options and fit by guarantee alone. */
#include "sim/claims/matrix/selection.h"

#include "scenarios/read/services/catalogue.h"
#include "sim/os/files.h"
#include "sim/sweep/inputs.h"
#include "sinks/base/digest.h"

#include <inttypes.h>
#include <string.h>

static void add(struct selection *selection, const struct claim *claim)
{
    for (size_t i = 0; i < selection->count; i++) {
        if (selection->claims[i] == claim) {
            return;
        }
    }
    selection->claims = memory_resize(selection->claims, (selection->count + 1) * sizeof(void *));
    selection->claims[selection->count++] = claim;
}

static enum status add_file(struct session *session,
                            struct claims_book *book,
                            const char *path,
                            struct selection *selection)
{
    const enum status status = claims_open_file(book, path, session_sink(session));
    if (status != STATUS_OK) {
        return status;
    }
    const struct claim_set *set = book->sets[book->set_count - 1];
    if (claims_count(set) == 0) {
        complain("%s: claims: the list is empty; allowed: at least one claim", path);
        return STATUS_USAGE;
    }
    for (uint32_t i = 0; i < claims_count(set); i++) {
        add(selection, claims_at(set, i));
    }
    return STATUS_OK;
}

/* A trailing * asks for a prefix where the word alone is a whole id or name. */
static bool matches(const struct claim *claim, const char *word)
{
    size_t size = strlen(word);
    if (catalogue_sink(bytes_of_text(word)) != NULL) {
        return strcmp(claim->sink, word) == 0;
    }
    size -= size > 0 && word[size - 1] == '*' ? 1 : 0;
    return size > 0 &&
           (strncmp(claim->id, word, size) == 0 || strncmp(claim->sink, word, size) == 0);
}

static enum status add_word(struct session *session,
                            struct claims_book *book,
                            const char *word,
                            struct selection *selection)
{
    const struct claim *claim = claims_book_find(book, word);
    bool any = false;
    if (claim != NULL) {
        add(selection, claim);
        return STATUS_OK;
    }
    if (file_exists(word) && !folder_is_readable(word)) {
        return add_file(session, book, word, selection);
    }
    for (size_t i = 0; (claim = claims_book_at(book, i)) != NULL; i++) {
        if (matches(claim, word)) {
            add(selection, claim);
            any = true;
        }
    }
    if (!any) {
        complain("matrix \"%s\": no such claim; allowed: an id or sink of sinkproof list claims, a "
                 "prefix of either, or a file",
                 word);
    }
    return any ? STATUS_OK : STATUS_USAGE;
}

static struct scenario *
load_quietly(const char *name, const struct sink_type *sink_or_null, struct scenario_fault *fault)
{
    struct scenario *scenario = NULL;
    const struct scenario_options options = {.name = name, .sink_or_null = sink_or_null};
    return scenario_load(name, &options, &scenario, fault) == ERR_OK ? scenario : NULL;
}

static bool takes(const struct sink_type *plugin, const char *name, struct scenario_fault *fault)
{
    struct scenario *scenario = load_quietly(name, plugin, fault);
    if (scenario != NULL) {
        scenario_destroy(scenario);
    }
    return scenario != NULL || name[0] == '\0';
}

/* Another sink need not share the hazards, figures and refusals of the built-in one. */
static bool is_about_its_kind(const struct claim *claim, const struct sink_type *plugin)
{
    const struct sink_type *sink = catalogue_sink(bytes_of_text(claim->sink));
    if (sink == NULL || claim->case_count > 0 || sink->service != plugin->service) {
        return false;
    }
    if (catalogue_sink(bytes_of_text(plugin->name)) != NULL) {
        return strcmp(sink->name, plugin->name) == 0;
    }
    return sink->guarantee == plugin->guarantee &&
           sink->further_service_count == plugin->further_service_count &&
           (sink->committer_or_null == NULL) == (plugin->committer_or_null == NULL) &&
           claim->holds && claim->configuration_count == 0 && claim->lack_count == 0 &&
           claim->rely_count == 0;
}

static enum status
add_fitting(struct session *session, struct claims_book *book, struct selection *selection)
{
    const struct sink_type *plugin = session_sink(session);
    const struct claim *claim = NULL;
    enum status status = STATUS_OK;
    for (size_t i = 0; (claim = claims_book_at(book, i)) != NULL; i++) {
        if (is_about_its_kind(claim, plugin)) {
            add(selection, claim);
        }
    }
    const char *root = scenarios_folder(&session->texts);
    const bool is_built_in =
        catalogue_sink(bytes_of_text(plugin->name)) != NULL && selection->count > 0;
    if (!is_built_in && plugin->guarantee >= SINK_AT_LEAST_ONCE) {
        status = add_file(session,
                          book,
                          text_format(&session->texts, "%s/claims/any/at-least-once.json", root),
                          selection);
    }
    if (!is_built_in && status == STATUS_OK && plugin->guarantee >= SINK_EFFECTIVELY_ONCE) {
        status = add_file(session,
                          book,
                          text_format(&session->texts, "%s/claims/any/effectively-once.json", root),
                          selection);
    }
    size_t kept = 0;
    for (size_t i = 0; i < selection->count; i++) {
        struct scenario_fault fault;
        claim = selection->claims[i];
        if (takes(plugin, claim->scenario, &fault) && takes(plugin, claim->small, &fault)) {
            selection->claims[kept++] = claim;
        } else {
            (void)printf("%s: not judged: %s\n", claim->id, fault.message);
        }
    }
    selection->count = kept;
    return status;
}

enum status
selection_make(struct session *session, struct claims_book *book, struct selection *selection)
{
    const struct options *options = session->options;
    enum status status = STATUS_OK;
    for (size_t i = 0; i < options->argument_count && status == STATUS_OK; i++) {
        status = add_word(session, book, options->arguments[i], selection);
    }
    if (options->argument_count == 0 && session_sink(session) != NULL) {
        status = add_fitting(session, book, selection);
    } else if (options->argument_count == 0) {
        for (size_t i = 0; claims_book_at(book, i) != NULL; i++) {
            add(selection, claims_book_at(book, i));
        }
    }
    if (status == STATUS_OK && selection->count == 0) {
        complain("matrix: no shipped claim fits; give a file of claims, or use sinkproof check");
        return STATUS_USAGE;
    }
    return status;
}

static uint64_t fold_text(uint64_t digest, const char *text)
{
    return digest_fold(digest, digest_bytes(bytes_of_text(text)));
}

static uint64_t fold_scenario(struct session *session, uint64_t digest, const char *name)
{
    struct scenario_fault fault;
    struct scenario *scenario = load_quietly(name, NULL, &fault);
    if (scenario == NULL && session_sink(session) != NULL) {
        scenario = load_quietly(name, session_sink(session), &fault);
    }
    if (scenario != NULL) {
        digest = fold_text(digest, inputs_of(session, scenario));
        scenario_destroy(scenario);
    }
    return digest;
}

const char *selection_inputs(struct session *session, const struct selection *selection)
{
    uint64_t claims = 0;
    uint64_t scenarios = 0;
    for (size_t i = 0; i < selection->count; i++) {
        const struct claim *claim = selection->claims[i];
        claims =
            digest_fold(digest_fold(fold_text(claims, claim->id), claim->holds), claim->profile);
        for (uint32_t k = 0; k < claim->oracle_count; k++) {
            claims = fold_text(claims, claim->oracles[k]->name);
        }
        scenarios = fold_scenario(session, scenarios, claim->scenario);
        scenarios = fold_scenario(session, scenarios, claim->small);
        scenarios = fold_scenario(session, scenarios, claim->twin);
        for (uint32_t k = 0; k < claim->configuration_count; k++) {
            scenarios = fold_scenario(session, scenarios, claim->configurations[k]);
        }
    }
    return text_format(&session->texts,
                       "sink=%016" PRIx64 " claims=%016" PRIx64 " scenarios=%016" PRIx64,
                       inputs_file_digest(session->options->sink),
                       claims,
                       scenarios);
}
