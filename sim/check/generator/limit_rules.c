#include "sim/check/generator/limit_rules.h"

#include "scenarios/read/contracts/type.h"

#include <string.h>

static const char *settings_of(const struct generator *generator, enum limit_kind kind)
{
    const struct hosted_type *type = hosted_type_of(generator->settings.sink);
    return type == NULL ? NULL : type->declared.limits.settings_or_null[kind];
}

static struct setting *flag_of(const struct generator *generator, enum limit_kind kind)
{
    const struct settings *settings = &generator->settings;
    const char *path = text_format(settings->texts, "option.%s", lowered_limits_flag(kind));
    const uint32_t index = settings_find(settings, path);
    return settings_of(generator, kind) == NULL || index == SETTING_NONE ? NULL
                                                                         : &settings->items[index];
}

/* A connector may refuse a row that is larger than a limit, and the user's rows may have any size. */
struct setting *limit_rules_drawn(const struct generator *generator, enum limit_kind kind)
{
    struct setting *flag = flag_of(generator, kind);
    const bool has_own_sizes = generator->records.file.count > 0 ||
                               settings_at(&generator->settings, "workload.padding_bytes")->pinned;
    return flag == NULL || flag->pinned || (kind == LIMIT_SIZES && has_own_sizes) ? NULL : flag;
}

static void add(struct ruleset *rules, const char *when, const char *set)
{
    ruleset_add(rules, &(struct wiring_rule){.when = when, .set = set});
}

/* One kind at a time, since the limit that is reached first hides the other. A SQL table is planned
 * anew for each combination of options and modes, so these runs keep the usual modes. */
void limit_rules_add(struct generator *generator)
{
    struct ruleset *rules = &generator->rules;
    struct text_pool *texts = generator->settings.texts;
    const bool lowers_counts = limit_rules_drawn(generator, LIMIT_COUNTS) != NULL;
    const bool lowers_sizes = limit_rules_drawn(generator, LIMIT_SIZES) != NULL;
    if (!lowers_counts && !lowers_sizes) {
        return;
    }
    add(rules,
        "$scale=no $plan!=large",
        text_format(texts,
                    "$limits=no*%d%s%s",
                    lowers_counts && lowers_sizes ? 6 : 3,
                    lowers_counts ? "|counts" : "",
                    lowers_sizes ? "|sizes" : ""));
    add(rules, "$limits!=no", "engine.object_reuse=- engine.chained=-");
    add(rules,
        "$limits!=no workload.records<25",
        "workload.records=12..24 engine.burst=2..3|4..12*2");
    if (lowers_counts) {
        add(rules,
            "$limits=counts",
            text_format(texts, "option.%s=true", lowered_limits_flag(LIMIT_COUNTS)));
    }
    if (lowers_sizes) {
        add(rules,
            "$limits=sizes",
            text_format(texts,
                        "option.%s=true workload.padding_bytes=-*3|%d",
                        lowered_limits_flag(LIMIT_SIZES),
                        LIMIT_RULES_PADDING_MAX));
    }
}

const char *limit_rules_lowered(const struct generator *generator,
                                enum limit_kind kind,
                                const struct setting_value *values)
{
    const struct setting *flag = flag_of(generator, kind);
    return flag != NULL && strcmp(values[flag - generator->settings.items].text, "true") == 0
               ? settings_of(generator, kind)
               : NULL;
}

const char *limit_rules_untested(const struct generator *generator)
{
    const char *lines = "";
    for (enum limit_kind kind = LIMIT_COUNTS; kind < LIMIT_KIND_COUNT; kind++) {
        const struct setting *flag = flag_of(generator, kind);
        if (flag != NULL && !flag->is_from_user && limit_rules_drawn(generator, kind) == NULL) {
            lines = text_format(generator->settings.texts,
                                "%slower limits, %s: %s\n",
                                lines,
                                flag->pinned ? "under which the sink takes no rows"
                                             : "which your rows may exceed",
                                settings_of(generator, kind));
        }
    }
    return lines;
}
