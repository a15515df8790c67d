#include "sim/check/verdict/status_codes.h"

#include "scenarios/read/contracts/type.h"
#include "sim/check/generator/rule_terms.h"
#include "sim/check/verdict/failure_list.h"

#include <string.h>

#define CODE_PATH "faults.error_code"

static uint32_t code_named(const char *name_or_null)
{
    for (uint8_t code = 0; name_or_null != NULL && code < PORT_CODE_COUNT; code++) {
        if (strcmp(name_or_null, port_code_name(code)) == 0) {
            return PORT_CODE_BIT(code);
        }
    }
    return 0;
}

/* The seeds draw no profile beyond `observed`, so a rule for another applies only on request. */
static bool may_apply(const struct settings *settings, const struct rule *rule)
{
    const struct setting *profile = settings_at(settings, "profile");
    bool may = true;
    for (const struct term *term = rule->when; term != NULL; term = term->next) {
        may &= !term_is_about(settings, term, "profile") ||
               strcmp(term->alternatives[0].value.text, profile->initial.text) == 0;
    }
    return may;
}

static uint32_t codes_of_rules(const struct ruleset *rules)
{
    const struct settings *settings = rules->settings;
    if (settings_at(settings, CODE_PATH)->pinned) {
        return code_named(settings_at(settings, CODE_PATH)->initial.text);
    }
    uint32_t codes = 0;
    for (const struct rule *rule = rules->first; rule != NULL; rule = rule->next) {
        for (const struct term *term = rule->set; term != NULL; term = term->next) {
            const bool draws =
                term_is_about(settings, term, CODE_PATH) && may_apply(settings, rule);
            for (uint32_t i = 0; draws && i < term->alternative_count; i++) {
                codes |= code_named(term->alternatives[i].value.text);
            }
        }
    }
    return codes;
}

const char *status_codes_untested(const struct ruleset *rules)
{
    struct text_pool *texts = rules->settings->texts;
    uint32_t left =
        ~(codes_of_rules(rules) | failure_list_codes(hosted_type_of(rules->settings->sink)));
    left &= PORT_CODE_BIT(PORT_CODE_COUNT) - 1 - PORT_CODE_BIT(PORT_OK);
    const char *list = "";
    for (uint32_t code = 0; code < PORT_CODE_COUNT; code++) {
        if ((left & PORT_CODE_BIT(code)) != 0) {
            left -= PORT_CODE_BIT(code);
            const char *separator = list[0] == '\0' ? "" : left == 0 ? " or " : ", ";
            list = text_format(texts, "%s%s%s", list, separator, port_code_name((uint8_t)code));
        }
    }
    return list[0] == '\0' ? "" : text_format(texts, "%s for a valid request\n", list);
}
