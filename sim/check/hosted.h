/* What `check` does differently for a Java or Python sink. The functions do nothing for a sink in C,
 * except hosted_add_rules. */
#ifndef SIM_CHECK_HOSTED_H
#define SIM_CHECK_HOSTED_H

#include "reports/records.h"
#include "scenarios/read/contracts/type.h"
#include "sim/check/generator/generator.h"

/* In place of the general rules, the option rules and those of the service. */
void hosted_add_rules(struct generator *generator);

/* Check the rows of --records, and give the scenarios a schema that holds them all, unless there is
 * one. False after a line on standard error. */
MUST_USE bool hosted_pin_schema(struct generator *generator);

/* False, after a line on standard error, if the user has fixed a setting that has no effect. */
MUST_USE bool hosted_settings_matter(const struct generator *generator);

/* Why an oracle that ran had nothing to compare, or NULL. */
const char *hosted_not_judged(const struct generator *generator, const struct oracle_type *oracle);

/* What production varies and the runs do not, a line each; "" for a sink in C. */
const char *hosted_untested(const struct generator *generator);

/* Of those lines, the ones that the user can do something about. A pass prints them. */
const char *hosted_gaps(const struct generator *generator);

/* review_begin and review_finish, for generated scenarios. */
void hosted_before_sweep(struct generator *generator, uint64_t seed_count);
enum status
hosted_after_sweep(struct generator *generator, struct report_run *run, const char **notes);

/* Take the runs in which the sink itself broke a condition out of that condition's count, and mark
 * it as not ensured if they are most. Returns a line for each such condition. */
const char *hosted_weigh_breaches(const struct generator *generator,
                                  struct report_condition *conditions,
                                  size_t count);

/* Print the violation that the sweep saw first, for one that does not come again. */
void hosted_print_unrepeated(const struct generator *generator, FILE *file);

#endif
