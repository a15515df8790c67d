/* A run that a stage of `check` has chosen: a generated scenario with some settings changed, and a
 * tape. Plain values, so that it can pass between processes. */
#ifndef SIM_CHECK_STAGES_PROBE_H
#define SIM_CHECK_STAGES_PROBE_H

#include "sim/check/generator/generator.h"

#define PROBE_NAME_SIZE     240u
#define PROBE_SETTINGS_SIZE 2048u
#define PROBE_CHOICES_MAX   4096u
#define PROBE_CHANGES_MAX   24u

struct pick_change {
    uint32_t index; /* in a recipe */
    struct pick pick;
};

struct probe {
    char name[PROBE_NAME_SIZE]; /* stands in reports where "seed 7" would */
    const char *remedy_or_null; /* a literal, for any finding of this run */
    bool remedy_needs_failure;  /* except a loss at which nothing failed */
    uint64_t seed;              /* whose recipe is used; 0: the simplest */
    /* "PATH=VALUE PATH=VALUE", with the paths and $variables of the rules. A path that this sink
     * lacks is ignored. Rules see preferred values, but conditions and the user's settings win over
     * them, and shrinking drops those that a failure does not need. Forced values replace whatever
     * the rules and the user gave. */
    char preferred[PROBE_SETTINGS_SIZE];
    char forced[PROBE_SETTINGS_SIZE];
    char lifted[PROBE_NAME_SIZE]; /* conditions, separated by commas */
    /* A saved failure replaces the seed, the settings and the tape. The workers must have been forked
     * after it was read. */
    const struct scenario *scenario_or_null;
    const char *path; /* of that file */
    bool starts_cold; /* its first attempt must be the first use of a JVM's libraries */
    /* The fuzzer's probes differ from their seeds. Changes that no seed could draw are ignored. */
    bool is_fuzzed;
    bool
        is_seeded; /* the identity draws the choices as a seed does; its run then records them here */
    uint64_t identity; /* of the tape; 0: the seed */
    uint32_t change_count;
    struct pick_change changes[PROBE_CHANGES_MAX];
    uint32_t choice_count;
    struct tape_entry choices[PROBE_CHOICES_MAX];
};

/* Fill the probe's recipe. Until probe_leave, the generator applies the probe's settings. */
void probe_enter(struct generator *generator, const struct probe *probe, struct pick *recipe);
void probe_leave(struct generator *generator);

/* Its scenario, which the caller destroys; or NULL, as from generator_build. */
struct scenario *
probe_build(struct generator *generator, const struct probe *probe, struct scenario_fault *fault);

/* The scenario file with the tape, which `replay` takes. The caller owns the result. */
json_t *probe_json(struct generator *generator, struct probe *probe);

/* A view of its choices. */
struct tape probe_tape(struct probe *probe);

#endif
