#include "sim/check/fuzz/fuzz.h"

#include "scenarios/read/services/catalogue.h"
#include "sim/check/fuzz/history.h"
#include "sim/check/fuzz/input.h"
#include "sim/check/fuzz/libfuzzer.h"
#include "sim/check/fuzz/mutation.h"
#include "sim/check/stages/rehearsals.h"
#include "sim/check/trial_run/optional_field.h"
#include "sim/os/files.h"
#include "sim/os/interrupt.h"
#include "sim/os/out_folder.h"
#include "sim/sweep/footprint.h"
#include "sim/sweep/plotting.h"
#include "sim/sweep/time_budget.h"
#include "sinks/base/digest.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

constexpr uint32_t draws_seen_max = 1u << 16;
constexpr uint32_t offers_kept_max = 4096;

static_assert(sizeof(struct footprint) * 8 == fuzzer_feature_count, "it is the response to a run");

/* The data of a probe. */
struct observation {
    struct hosted *hosted_or_null;
    struct footprint footprint;
    uint64_t events;
    bool has_whole_tape;
    uint32_t offer_count;
    struct choice_offer offers[offers_kept_max];
};

struct known_parent {
    uint64_t digest; /* of its input */
    struct fuzz_parent parent;
};

struct fuzzing {
    struct stages *stages;
    struct libfuzzer libfuzzer;
    struct probe probe;
    struct footprint response;
    struct footprint known;
    struct text_pool memory; /* of the parents */
    struct buffer parents;   /* struct known_parent, as libFuzzer's corpus has them */
    struct fuzz_history history;
    struct fuzz_point now;
    uint64_t started_ms;
    uint64_t deadline_ms; /* 0: none */
    uint64_t new_runs;
    bool has_mutated; /* so the inputs of the stored corpus have all run */
    bool needs_replay;
    uint8_t mutant[fuzzer_input_max];
    char title[128];
};

/* --- one run ----------------------------------------------------------------------------------- */

static void describe(void *context, uint64_t index, struct probe *probe, void *data)
{
    (void)index;
    const struct fuzzing *fuzzing = context;
    struct observation *observation = data;
    *probe = fuzzing->probe;
    (void)snprintf(
        probe->name, sizeof probe->name, "run %" PRIu64 " of the fuzzer", fuzzing->now.runs);
    observation->hosted_or_null = fuzzing->stages->generator->session->hosted_or_null;
}

/* An outcome without weight is one that only a script may ask for. */
static uint32_t seeded_outcomes(const struct choice_offer *offer)
{
    const struct choice_site *site =
        offer->mask > 1 ? choice_site_by_key(catalogue_registry(), offer->key) : NULL;
    uint32_t mask = 1;
    for (uint32_t i = 1; site != NULL && i < site->outcome_count; i++) {
        mask |= site->outcomes[i].weight > 0 ? UINT32_C(1) << i : 0;
    }
    return offer->mask & mask;
}

static void observe(void *data, struct reproducer *reproducer)
{
    struct observation *observation = data;
    const struct choice *choice = reproducer_world(reproducer)->choice;
    observation->events = reproducer_result(reproducer)->events;
    observation->has_whole_tape = choice->recorded.count <= PROBE_CHOICES_MAX;
    for (uint32_t i = 0; i < choice->offer_count && i < draws_seen_max &&
                         observation->offer_count < offers_kept_max;
         i++) {
        struct choice_offer offer = choice->offers[i];
        offer.mask = seeded_outcomes(&offer);
        if (offer.mask > 1) {
            observation->offers[observation->offer_count++] = offer;
        }
    }
    footprint_read(&observation->footprint, reproducer, observation->hosted_or_null);
}

static void *keep(struct fuzzing *fuzzing, const void *items, size_t size)
{
    return memcpy(text_memory(&fuzzing->memory, size + 1, 1), items, size);
}

static void add_parent(struct fuzzing *fuzzing, const struct stage_outcome *outcome)
{
    const struct observation *seen = outcome->data;
    const struct probe *probe = outcome->probe;
    const uint32_t count =
        probe->choice_count < fuzz_input_choices_max ? probe->choice_count : fuzz_input_choices_max;
    *BUFFER_ADD(&fuzzing->parents, struct known_parent) = (struct known_parent){
        digest_bytes(fuzzing->libfuzzer.input),
        {.recorded = {.entries = keep(fuzzing, probe->choices, count * sizeof *probe->choices),
                      .count = count,
                      .capacity = count},
         .offers = keep(fuzzing, seen->offers, seen->offer_count * sizeof *seen->offers),
         .offer_count = seen->offer_count,
         .events = seen->events},
    };
}

static void learn(struct fuzzing *fuzzing, const struct stage_outcome *outcome)
{
    const struct footprint *reached = &((const struct observation *)outcome->data)->footprint;
    const uint32_t branches = footprint_join(&fuzzing->known, reached, FOOTPRINT_BRANCHES);
    const uint32_t orderings = footprint_join(&fuzzing->known, reached, FOOTPRINT_EVENTS) +
                               footprint_join(&fuzzing->known, reached, FOOTPRINT_ORDERINGS);
    fuzzing->response = *reached;
    fuzzing->now.branches += branches;
    fuzzing->now.orderings += orderings;
    if (branches + orderings > 0) {
        add_parent(fuzzing, outcome);
    }
}

/* A failing input stays out of the corpus, since its saved failure runs first anyway. */
static bool take(void *context, uint64_t index, const struct stage_outcome *outcome)
{
    (void)index;
    struct fuzzing *fuzzing = context;
    const struct observation *seen = outcome->data;
    optional_field_after_sweep(fuzzing->stages->generator);
    if (outcome->verdict == RUN_REFUSED) {
        return false;
    }
    const bool has_passed = outcome->summary->finding_count == 0 && outcome->verdict != RUN_LIMIT;
    /* A probe stands for its finding, so a run whose tape it cannot hold is judged by the part that it can. */
    if (!has_passed && !outcome->is_lost && !seen->has_whole_tape && !fuzzing->needs_replay) {
        fuzzing->probe = *outcome->probe;
        fuzzing->needs_replay = true;
        return false;
    }
    if (has_passed) {
        learn(fuzzing, outcome);
    }
    return true;
}

static enum status run_input(struct fuzzing *fuzzing)
{
    const struct stage_batch batch = {
        .title = fuzzing->title,
        .count = 1,
        .data_size = sizeof(struct observation),
        .offer_capacity = draws_seen_max,
        .leaves_notes = true,
        .context = fuzzing,
        .describe = describe,
        .observe = observe,
        .take = take,
    };
    (void)snprintf(fuzzing->title,
                   sizeof fuzzing->title,
                   "%s (%" PRIu64 " branches, %" PRIu64 " orderings)",
                   fuzzing->has_mutated ? "fuzzing" : "reading the corpus",
                   fuzzing->now.branches,
                   fuzzing->now.orderings);
    fuzz_input_read(fuzzing->libfuzzer.input, &fuzzing->probe);
    memset(&fuzzing->response, 0, sizeof fuzzing->response);
    fuzzing->needs_replay = false;
    fuzzing->now.runs++;
    rehearsals_consider(
        fuzzing->stages, false, fuzzing->stages->generator->session->options->max_runs);
    enum status status = stage_run(fuzzing->stages, &batch);
    if (status == STATUS_OK && fuzzing->needs_replay) {
        status = stage_run(fuzzing->stages, &batch);
    }
    libfuzzer_respond(
        &fuzzing->libfuzzer,
        (struct bytes){(const uint8_t *)&fuzzing->response, sizeof fuzzing->response});
    return status;
}

/* --- the search -------------------------------------------------------------------------------- */

static const struct fuzz_parent *parent_or_null(const struct fuzzing *fuzzing)
{
    const uint64_t digest = digest_bytes(fuzzing->libfuzzer.input);
    for (uint32_t i = 0; i < BUFFER_COUNT(&fuzzing->parents, struct known_parent); i++) {
        const struct known_parent *known = BUFFER_AT(&fuzzing->parents, struct known_parent, i);
        if (known->digest == digest) {
            return &known->parent;
        }
    }
    return NULL;
}

static void mutate(struct fuzzing *fuzzing)
{
    struct libfuzzer *libfuzzer = &fuzzing->libfuzzer;
    struct byte_writer writer;
    byte_writer_init(&writer, fuzzing->mutant, sizeof fuzzing->mutant);
    fuzz_input_read(libfuzzer->input, &fuzzing->probe);
    fuzz_mutate(fuzzing->stages->generator,
                parent_or_null(fuzzing),
                libfuzzer->request.seed,
                &fuzzing->probe);
    fuzz_input_write(&fuzzing->probe, &writer);
    libfuzzer_respond(libfuzzer, byte_writer_view(&writer));
}

static void note_progress(struct fuzzing *fuzzing)
{
    fuzzing->now.ms = wall_milliseconds() - fuzzing->started_ms;
    fuzz_history_add(&fuzzing->history, fuzzing->now);
}

static bool has_budget(const struct fuzzing *fuzzing)
{
    const struct options *options = fuzzing->stages->generator->session->options;
    return !stages_are_over(fuzzing->stages) && time_budget_ms_until(fuzzing->deadline_ms) > 0 &&
           (!options->given[OPTION_MAX_RUNS] || fuzzing->new_runs < options->max_runs);
}

static void begin_mutating(struct fuzzing *fuzzing)
{
    const struct options *options = fuzzing->stages->generator->session->options;
    const uint64_t done = fuzzing->stages->summary->runs;
    fuzzing->has_mutated = true;
    progress_expect(fuzzing->stages->progress_or_null,
                    (struct progress_forecast){
                        .done = done,
                        .total = options->given[OPTION_MAX_RUNS] ? done + options->max_runs : 0,
                        .deadline_ms = fuzzing->deadline_ms});
}

static enum status serve(struct fuzzing *fuzzing, const char *log)
{
    enum status status = STATUS_OK;
    while (status == STATUS_OK) {
        if (!libfuzzer_receive(&fuzzing->libfuzzer) && !interrupt_is_pending()) {
            complain("fuzz: libFuzzer has ended unexpectedly; see %s", log);
            return STATUS_INTERNAL;
        }
        if (!has_budget(fuzzing)) {
            break;
        }
        if (fuzzing->libfuzzer.request.wish == FUZZER_RUN) {
            status = run_input(fuzzing);
            fuzzing->new_runs += fuzzing->has_mutated ? 1 : 0;
            continue;
        }
        if (!fuzzing->has_mutated) {
            begin_mutating(fuzzing);
        }
        /* The plot leaves out the runs of the corpus, in which coverage only returns to where it was. */
        note_progress(fuzzing);
        mutate(fuzzing);
    }
    return status;
}

static void conclude(struct fuzzing *fuzzing, const char *corpus)
{
    struct generator *generator = fuzzing->stages->generator;
    const char *const *names = NULL;
    note_progress(fuzzing);
    const char *plot = fuzz_history_close(&fuzzing->history, generator->title);
    progress_end(fuzzing->stages->progress_or_null);
    (void)printf("fuzzed %" PRIu64 " new inputs%s; reached %" PRIu64 " branches and %" PRIu64
                 " orderings\n  corpus:     %zu inputs in %s\n  plot:       %s\n",
                 fuzzing->new_runs,
                 fuzzing->has_mutated ? "" : ", since the search ended while it ran the corpus",
                 fuzzing->now.branches,
                 fuzzing->now.orderings,
                 folder_names(&fuzzing->memory, corpus, &names),
                 corpus,
                 plot);
    (void)fflush(stdout);
}

/* Each command goes on with other mutations than the last, unless the user gives the seed. */
static uint32_t seed_of(const struct fuzzing *fuzzing)
{
    const struct options *options = fuzzing->stages->generator->session->options;
    const uint64_t seed =
        options->given[OPTION_SEED] ? options->seed : fuzzing->history.earlier.runs;
    return 1 + (uint32_t)(digest_mix(seed) % INT32_MAX);
}

static enum status fuzz_in(struct fuzzing *fuzzing, const char *folder, const char *corpus)
{
    const nanos duration = fuzzing->stages->generator->session->options->duration;
    const struct libfuzzer_options options = {
        .corpus = path_whole(&fuzzing->memory, corpus),
        .log = text_format(&fuzzing->memory, "%s/libfuzzer.log", folder),
        .seed = seed_of(fuzzing),
    };
    fuzzing->started_ms = wall_milliseconds();
    fuzzing->deadline_ms = duration == 0 ? 0 : fuzzing->started_ms + duration / NANOS_PER_MS;
    progress_expect(fuzzing->stages->progress_or_null,
                    (struct progress_forecast){.deadline_ms = fuzzing->deadline_ms});
    enum status status = STATUS_INTERNAL;
    if (libfuzzer_start(&fuzzing->libfuzzer, options)) {
        status = serve(fuzzing, options.log);
        libfuzzer_stop(&fuzzing->libfuzzer);
    } else {
        complain("fuzz: no process for libFuzzer");
    }
    conclude(fuzzing, corpus);
    return status;
}

/* Several sinks may save their failures in one folder, so each has its own below that. */
enum status fuzz_run(struct stages *stages)
{
    struct session *session = stages->generator->session;
    const char *out = session->options->out;
    const char *name = plotting_name(
        &(struct plotting){.session = session}, "of", stages->generator->settings.sink->name);
    const char *folder = text_format(&session->texts, "%s/fuzz/%s", out, name + strlen("of-"));
    const char *corpus = text_format(&session->texts, "%s/corpus", folder);
    if (stages_are_over(stages)) {
        return STATUS_OK;
    }
    if (out_folder_make(out) != ERR_OK || folder_make(corpus) != ERR_OK) {
        complain("fuzz: %s cannot be made; --out names another folder", corpus);
        return STATUS_USAGE;
    }
    struct fuzzing *fuzzing = memory_take(sizeof *fuzzing);
    fuzzing->stages = stages;
    enum status status = fuzz_history_open(&fuzzing->history, session, folder);
    status = status == STATUS_OK ? fuzz_in(fuzzing, folder, corpus) : status;
    buffer_fini(&fuzzing->parents);
    text_pool_fini(&fuzzing->memory);
    free(fuzzing);
    return status;
}
