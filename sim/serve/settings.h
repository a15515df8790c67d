/* The settings of a served run. They are made from one JSON object, which also heads the history,
 * so that `serve` and `judge` read them the same way. */
#ifndef SIM_SERVE_SETTINGS_H
#define SIM_SERVE_SETTINGS_H

#include "scenarios/read/load/scenario_reader.h"
#include "scenarios/read/options.h"
#include "scenarios/read/records/keys.h"
#include "sim/serve/declarations.h"

struct served_settings {
    json_t *json;
    uint64_t seed;
    nanos epoch;        /* wall time at the start */
    bool draws_faults;  /* from the seed; otherwise only scripted ones fire */
    const char *faults; /* the script; may be empty */
    const char *key_or_null;
    const char *destination_or_null;
    const char *order_by_or_null;
    struct field_names key;
    struct field_names compared;
    struct served_declarations declared;
    bool compares_all; /* then the first of `compared` is that word */
    bool allows_unjudged;
    bool has_virtual_time;
    bool is_replay;      /* of a history, which holds the faults that its seed chose */
    bool redraws_faults; /* unless it holds only the seed */
    enum sink_guarantee guarantee;
    enum profile profile;
    struct fault_menu menu;
    size_t memory_max;
    const struct sink_option_value *model_options[SERVED_COUNT];
    struct scenario_store memory; /* private */
    struct text_pool texts;       /* private */
};

/* Put what the command line says into the object, over what is there. */
void served_settings_override(json_t *json, const struct options *options);

/* Add the destinations of --create, reading the files that it names. False after a line on standard
 * error. */
MUST_USE bool served_settings_declare(json_t *json, const char *list_or_null);

/* Say that the object comes from a history. */
void served_settings_mark_replay(json_t *json, bool lacks_faults);

/* Set the seed and the wall time at which the run starts. */
void served_settings_stamp(json_t *json, const uint64_t *seed_or_null, nanos epoch);

/* The object is borrowed. `name` is for messages. Call served_settings_fini after an error too.
 * ERR_OK, ERR_INVALID, ERR_LIMIT; *fault says why. */
MUST_USE enum err served_settings_init(struct served_settings *settings,
                                       json_t *json,
                                       const char *name,
                                       struct scenario_fault *fault);
void served_settings_fini(struct served_settings *settings);

const char *served_settings_guarantee_name(enum sink_guarantee guarantee);

/* Whether --destination begins with the destination_scheme of a service. */
bool served_settings_has_scheme_of(const struct served_settings *settings, uint32_t service);

#endif
