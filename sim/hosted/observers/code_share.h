/* How much of a sink's own code has run, in all and by file. */
#ifndef SIM_HOSTED_OBSERVERS_CODE_SHARE_H
#define SIM_HOSTED_OBSERVERS_CODE_SHARE_H

#include "sim/hosted/observers/code.h"

/* A line that several methods share counts once, and has run if it has in any of them. */
void code_share_report(struct text_pool *texts,
                       const struct code *code,
                       struct report_scope *scope);

#endif
