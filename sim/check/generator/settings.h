/* Everything that `check` can vary for one sink, as one flat table: scenario fields, the options of
 * the sink and its models, and the variables of the rules. scenarios/read/services/rules.h lists the
 * paths. An array of values parallel to the table describes one scenario. */
#ifndef SIM_CHECK_GENERATOR_SETTINGS_H
#define SIM_CHECK_GENERATOR_SETTINGS_H

#include "scenarios/read/load/scenario_reader.h"
#include "sim/os/text.h"

#define SETTING_NONE UINT32_MAX

/* The role of a retry budget that does not count the first attempt. No oracle reads it. */
#define ROLE_OTHER_BUDGET "further_max_attempts"

struct setting_value {
    const char *text; /* of a name, ratio, text or comma-separated list; NULL for a number */
    uint64_t number;  /* of a count, a duration in ns, or the numerator of a ratio */
    bool given;       /* not the default */
};

enum setting_place {
    SETTING_VARIABLE = 0, /* not part of the scenario */
    SETTING_FIELD,
    SETTING_OPTION,
    SETTING_NEXT_OPTION,
    SETTING_MODEL_OPTION,
    SETTING_TRAIT, /* of the sink; read only */
};

struct setting {
    const char *path;
    const char *alias_or_null; /* of an option: its path by its role */
    const char *json_path;     /* from the root of the scenario, or of its model */
    enum setting_place place;
    uint8_t type;                     /* enum field_type */
    uint32_t model;                   /* of a model option: index into models */
    const char *const *names_or_null; /* of an enum */
    struct setting_value fallback;    /* the default */
    struct setting_value initial;     /* the default, or the user's value */
    bool pinned;                      /* rules leave the initial value */
    bool is_from_user;                /* pinned, or a list to which rules still add */
};

struct settings {
    struct text_pool *texts;
    const struct sink_type *sink;
    bool is_built_in;
    /* By option: the key of a built-in sink of the service that means the same, or NULL. */
    const char **meanings;
    const struct model_type *models[1 + SINK_FURTHER_SERVICES_MAX]; /* the target first */
    uint32_t model_count;
    struct setting *items; /* each option.KEY is followed by its next.KEY */
    uint32_t count;
    uint32_t capacity;
};

/* Build the table in the pool. */
void settings_init(struct settings *settings,
                   struct text_pool *texts,
                   const struct sink_type *sink);

/* Whether a built-in sink of the service has an option with this key. */
bool settings_is_known_option(const struct settings *settings, const char *key);

/* Make options known by their roles too, from a list of ROLE=KEY. Invalid items are left to the
 * scenario reader. */
void settings_give_roles(struct settings *settings, const char *roles);

/* The index of a path, or SETTING_NONE. */
uint32_t settings_find(const struct settings *settings, const char *path);

/* The setting of a path that exists. */
const struct setting *settings_at(const struct settings *settings, const char *path);

/* Add a variable, which is "no" until a rule sets it. Returns its index. */
uint32_t settings_add_variable(struct settings *settings, const char *path);

bool setting_is_number(const struct setting *setting);
bool setting_is_list(const struct setting *setting);

/* Read a value, which borrows the text. False if the text does not fit the setting's type. */
MUST_USE bool
setting_parse(const struct setting *setting, const char *text, struct setting_value *value);

/* A value in the form that setting_parse reads. */
const char *setting_format(struct text_pool *texts,
                           const struct setting *setting,
                           const struct setting_value *value);

/* Fix a value for all scenarios from "PATH=VALUE" or "OPTION=VALUE". Returns NULL, or the reason
 * why it cannot be done. */
MUST_USE const char *settings_pin(struct settings *settings, const char *assignment);

/* The scenario that the values describe. The caller owns the result. */
json_t *settings_to_json(const struct settings *settings, const struct setting_value *values);

/* The values of a scenario, with the default for each that it lacks. */
struct setting_value *settings_of_json(const struct settings *settings, json_t *root);

/* Replace one value of a scenario. One that is not `given` is removed. */
void settings_change_json(const struct settings *settings,
                          uint32_t index,
                          struct setting_value value,
                          json_t *root);

#endif
