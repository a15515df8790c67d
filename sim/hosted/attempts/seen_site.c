#include "sim/hosted/attempts/seen_site.h"

#include <inttypes.h>
#include <stdio.h>

#define CUT_SIZE       sizeof("... 01234567")
#define COST_OF_CHOICE 20u /* in requests */

/* A text that is cut ends with a digest, so that two sites never look the same. */
struct site_label site_label_of(const struct call_site *site)
{
    struct site_label label = {.key = site->key};
    const char *joint = site->code[0] == '\0' ? "" : site->statement[0] == '\0' ? "at " : " at ";
    if ((size_t)snprintf(
            label.text, sizeof label.text, "%s%s%s", site->statement, joint, site->code) >=
        sizeof label.text) {
        size_t end = sizeof label.text - CUT_SIZE;
        while (end > 0 && ((uint8_t)label.text[end] & 0xc0) == 0x80) { /* within a character */
            end--;
        }
        (void)snprintf(label.text + end, CUT_SIZE, "... %08" PRIx32, (uint32_t)site->key.code);
    }
    return label;
}

static uint64_t cost_of(const struct seen_site *site)
{
    return site->seed == 0 ? UINT64_MAX
                           : (uint64_t)site->choice_count * COST_OF_CHOICE + site->request_count;
}

bool seen_site_is_better(const struct seen_site *a, const struct seen_site *b)
{
    return cost_of(a) != cost_of(b) ? cost_of(a) < cost_of(b) : a->seed < b->seed;
}
