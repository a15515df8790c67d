/* Finds what differs between two builds. Whatever cannot be shown to have no effect counts as a change. */
#ifndef SIM_CHECK_BASE_LISTING_H
#define SIM_CHECK_BASE_LISTING_H

#include "sim/check/base/build.h"
#include "sim/check/base/change.h"

/* `answers` is an object in which those of the hosts are kept for further checks. Returns NULL, or what is wrong.
 * Call change_fini in any case. */
const char *listing_compare(struct text_pool *texts,
                            const struct options *given,
                            const struct base_build *build,
                            json_t *answers,
                            struct change *change);

#endif
