/* Puts a difference that nothing explains into words. */
#ifndef SIM_JUDGE_FINAL_WORDING_H
#define SIM_JUDGE_FINAL_WORDING_H

#include "sim/judge/final/difference.h"
#include "sim/judge/learned/violations.h"
#include "sim/os/questions.h"

/* What the user must have meant, if the difference is no bug. Runs that differ alike get the same texts. */
struct report_question wording_assume(const struct account *account,
                                      const struct difference *difference);

/* A place as --dead-letters takes it: a resource, or a folder of a bucket that takes other rows too. */
const char *wording_place(const struct account *account, const struct holding *holding);

void wording_report(struct violations to, const struct difference *difference);

#endif
