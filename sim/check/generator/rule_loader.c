/* Adds rules to a ruleset. It leaves out those that cannot apply to the sink, and rejects those that
 * weaken a verdict without a name or that misuse a variable. */
#include "sim/check/generator/rule_terms.h"

#include <string.h>

struct variable {
    struct variable *next;
    uint32_t setting;
    const char *values;          /* that any rule so far sets, as a list */
    const char *possible_values; /* that rules for this sink set */
    bool is_drawn;               /* some rule picks one of several values */
    bool is_read;
};

/* The sentence of a condition may stand in a rule that does not apply to this sink. */
struct sentence {
    struct sentence *next;
    const char *name;
    const char *text;
    bool is_exception;
};

/* --- variables --------------------------------------------------------------------------------- */

static struct variable *variable_of(struct ruleset *rules, const struct term *term)
{
    if (term->setting == SETTING_NONE ||
        rules->settings->items[term->setting].place != SETTING_VARIABLE) {
        return NULL;
    }
    struct variable *variable = rules->variables;
    while (variable != NULL && variable->setting != term->setting) {
        variable = variable->next;
    }
    if (variable == NULL) {
        variable = text_memory(rules->settings->texts, 1, sizeof *variable);
        *variable = (struct variable){.next = rules->variables,
                                      .setting = term->setting,
                                      .values = "",
                                      .possible_values = "no"};
        rules->variables = variable;
    }
    return variable;
}

static void note_writes(struct ruleset *rules, const struct term *terms, bool fits)
{
    struct text_pool *texts = rules->settings->texts;
    for (const struct term *term = terms; term != NULL; term = term->next) {
        struct variable *variable = variable_of(rules, term);
        for (uint32_t i = 0; variable != NULL && i < term->alternative_count; i++) {
            const char *value = term->alternatives[i].value.text;
            variable->is_drawn = variable->is_drawn || i > 0;
            variable->values = text_format(texts, "%s,%s", value, variable->values);
            if (fits) {
                variable->possible_values =
                    text_format(texts, "%s,%s", value, variable->possible_values);
            }
        }
    }
}

/* Check a test of a variable. False if it cannot hold for this sink. */
static bool note_read(struct ruleset *rules, struct variable *variable, const struct term *term)
{
    bool is_possible = term->operation != TERM_EQUAL;
    variable->is_read = true;
    for (uint32_t i = 0; i < term->alternative_count; i++) {
        const char *value = term->alternatives[i].value.text;
        if (!list_has(variable->values, value, strlen(value)) &&
            (strcmp(value, "no") != 0 || variable->values[0] == '\0')) {
            rule_reject(rules, term->text, "no earlier rule gives the variable this value");
        }
        is_possible = is_possible || list_has(variable->possible_values, value, strlen(value));
    }
    return is_possible;
}

/* False if a test fails in every scenario of this sink. */
static bool fits_sink(struct ruleset *rules, const struct term *when)
{
    const struct settings *settings = rules->settings;
    struct text_pool scratch = {0};
    struct setting_value *values = text_memory(&scratch, settings->count, sizeof *values);
    for (uint32_t i = 0; i < settings->count; i++) {
        values[i] = settings->items[i].initial;
    }
    bool fits = true;
    for (const struct term *term = when; term != NULL; term = term->next) {
        struct variable *variable = variable_of(rules, term);
        if (variable != NULL) {
            fits = note_read(rules, variable, term) && fits;
        } else if (term->setting == SETTING_NONE ||
                   settings->items[term->setting].place == SETTING_TRAIT) {
            fits = fits && term_holds(settings, term, values);
        }
    }
    text_pool_fini(&scratch);
    return fits;
}

/* --- what needs a name ------------------------------------------------------------------------- */

static bool is_lenient(const struct settings *settings, const struct term *term)
{
    if (term_is_about(settings, term, "oracles") || term_is_about(settings, term, "absorbs")) {
        return term->operation != TERM_ADD;
    }
    if (term_is_about(settings, term, "stop_reasons") || term_is_about(settings, term, "excuses")) {
        return term->operation != TERM_REMOVE;
    }
    return term_is_about(settings, term, "budgets.restarts_after_heal");
}

/* Whether the term draws anew, or keeps in some scenarios, what it replaces. */
static bool is_a_draw(const struct term *term)
{
    return term->alternative_count > 1 || term->alternatives[0].step_count > 0;
}

static bool avoids(struct ruleset *rules, const struct term *when, const struct term *term)
{
    bool is_selected = false;
    bool is_looked_for = false;
    for (const struct term *test = when; test != NULL; test = test->next) {
        const struct variable *variable = variable_of(rules, test);
        is_selected = is_selected || variable != NULL;
        is_looked_for = is_looked_for || (variable == NULL && test->setting == term->setting &&
                                          test->operation == TERM_EQUAL);
    }
    if (term_is_about(rules->settings, term, "faults.kinds")) {
        return term->operation == TERM_REMOVE && !is_selected;
    }
    return is_looked_for && !is_a_draw(term);
}

static void reject_exemptions(struct ruleset *rules, const struct rule *rule)
{
    for (const struct term *term = rule->set; term != NULL; term = term->next) {
        if (is_lenient(rules->settings, term) || avoids(rules, rule->when, term)) {
            rule_reject(rules, term->text, "an exemption needs a scope and a condition");
        }
    }
    if (rule->source->condition != NULL || rule->source->without != NULL ||
        rule->source->hazard != NULL) {
        rule_reject(rules, rule->source->set, "the rule has no scope");
    }
}

/* --- conditions -------------------------------------------------------------------------------- */

static void add_draw(struct ruleset *rules, struct term *term)
{
    const uint32_t count = rules->pick_count;
    if ((count & (count - 1)) == 0) {
        struct term **grown =
            text_memory(rules->settings->texts, 2 * (size_t)count + 1, sizeof(struct term *));
        for (uint32_t i = 0; i < count; i++) {
            grown[i] = rules->draws[i];
        }
        rules->draws = grown;
    }
    term->pick = rules->pick_count++;
    rules->draws[term->pick] = term;
}

static const struct sentence *sentence_of(struct ruleset *rules, const struct rule *rule)
{
    const struct wiring_rule *source = rule->source;
    struct sentence *sentence = rules->sentences;
    while (sentence != NULL && strcmp(sentence->name, source->scope) != 0) {
        sentence = sentence->next;
    }
    if (sentence != NULL) {
        return sentence;
    }
    if (source->condition == NULL) {
        rule_reject(rules, source->scope, "the first rule of a scope needs a condition");
        return NULL;
    }
    sentence = text_memory(rules->settings->texts, 1, sizeof *sentence);
    *sentence = (struct sentence){
        .next = rules->sentences,
        .name = source->scope,
        .text = source->condition,
        .is_exception = rule->set != NULL && is_lenient(rules->settings, rule->set),
    };
    rules->sentences = sentence;
    return sentence;
}

struct condition *ruleset_condition(struct ruleset *rules, struct bytes name)
{
    for (uint32_t i = 0; i < rules->condition_count; i++) {
        if (bytes_equal(name, bytes_of_text(rules->conditions[i].name))) {
            return &rules->conditions[i];
        }
    }
    return NULL;
}

static struct condition *condition_of(struct ruleset *rules, const struct sentence *sentence)
{
    struct condition *condition = ruleset_condition(rules, bytes_of_text(sentence->name));
    if (condition != NULL) {
        return condition;
    }
    struct term *lift = text_memory(rules->settings->texts, 1, sizeof *lift);
    lift->alternatives = text_memory(rules->settings->texts, 2, sizeof *lift->alternatives);
    lift->alternative_count = 2;
    lift->alternatives[0].weight = 1;
    lift->weight_total = 1;
    add_draw(rules, lift);
    CHECK(rules->condition_count < CONDITION_MAX);
    condition = &rules->conditions[rules->condition_count++];
    *condition = (struct condition){.name = sentence->name,
                                    .sentence = sentence->text,
                                    .is_exception = sentence->is_exception,
                                    .pick = lift->pick};
    return condition;
}

static uint64_t stop_reasons_of(const struct settings *settings, const struct term *term)
{
    uint64_t reasons = 0;
    if (term_is_about(settings, term, "stop_reasons") && term->operation != TERM_REMOVE) {
        for (uint32_t reason = 1; reason < SINK_REASON_COUNT; reason++) {
            const char *name = sink_reason_name(reason);
            reasons |= (uint64_t)list_has(term->alternatives[0].value.text, name, strlen(name))
                       << reason;
        }
    }
    return reasons;
}

/* Lifting a condition must not switch off the oracles that would show what happens without it. */
static void name_rule(struct ruleset *rules, struct rule *rule, const struct sentence *sentence)
{
    const struct settings *settings = rules->settings;
    struct condition *condition = condition_of(rules, sentence);
    rule->condition_or_null = condition;
    condition->is_liftable = condition->is_liftable || rule->without != NULL;
    for (const struct term *term = rule->set; term != NULL; term = term->next) {
        rule->stop_reasons |= stop_reasons_of(settings, term);
        if (term_is_about(settings, term, "oracles") && term->operation == TERM_ADD) {
            struct term *copy = text_memory(settings->texts, 1, sizeof *copy);
            *copy = *term;
            copy->next = rule->without;
            rule->without = copy;
        } else {
            condition->is_liftable = true;
        }
    }
}

/* --- adding ------------------------------------------------------------------------------------ */

static void add_draws(struct ruleset *rules, struct term *terms)
{
    for (struct term *term = terms; term != NULL; term = term->next) {
        add_draw(rules, term);
    }
}

void ruleset_add(struct ruleset *rules, const struct wiring_rule *source)
{
    struct rule *rule = text_memory(rules->settings->texts, 1, sizeof *rule);
    rule->source =
        memcpy(text_memory(rules->settings->texts, 1, sizeof *source), source, sizeof *source);
    rule->when = terms_parse(rules, source->when, true);
    rule->set = terms_parse(rules, source->set, false);
    rule->without = terms_parse(rules, source->without, false);
    const bool fits = fits_sink(rules, rule->when);
    note_writes(rules, rule->set, fits);
    note_writes(rules, rule->without, fits);
    const struct sentence *sentence = source->scope != NULL ? sentence_of(rules, rule) : NULL;
    if (source->scope == NULL) {
        reject_exemptions(rules, rule);
    }
    if (!fits) {
        return;
    }
    add_draws(rules, rule->set);
    add_draws(rules, rule->without);
    if (sentence != NULL) {
        name_rule(rules, rule, sentence);
    }
    *(rules->last == NULL ? &rules->first : &rules->last->next) = rule;
    rules->last = rule;
}

void ruleset_add_table(struct ruleset *rules, const struct wiring_rule *table_or_null)
{
    for (const struct wiring_rule *source = table_or_null;
         source != NULL && (source->set != NULL || source->scope != NULL);
         source++) {
        ruleset_add(rules, source);
    }
}

bool ruleset_names_oracle(const struct ruleset *rules, const char *name)
{
    for (uint32_t pick = 0; pick < rules->pick_count; pick++) {
        const struct term *term = rules->draws[pick];
        if (term->operation == TERM_ADD && term_is_about(rules->settings, term, "oracles") &&
            list_has(term->alternatives[0].value.text, name, strlen(name))) {
            return true;
        }
    }
    return false;
}

/* A variable that is drawn may be meant for rules that this sink does not have. */
void ruleset_finish(struct ruleset *rules)
{
    for (const struct variable *variable = rules->variables; variable != NULL;
         variable = variable->next) {
        if (!variable->is_read && !variable->is_drawn) {
            rule_reject(rules, rules->settings->items[variable->setting].path, "no rule reads it");
        }
    }
}
