#include "scenarios/read/contracts/open_route.h"

#include <inttypes.h>
#include <string.h>

#define CONTROL_SHARE 8u /* up to the first count of memory_trial.c */

const char *open_route_fill(struct text_pool *pool, const char *pattern, uint32_t number)
{
    const char *text = pattern;
    for (const char *at = strstr(text, OPEN_ROUTE_MARKER); at != NULL;
         at = strstr(text, OPEN_ROUTE_MARKER)) {
        text = text_format(pool,
                           "%.*s%" PRIu32 "%s",
                           (int)(at - text),
                           text,
                           number,
                           at + strlen(OPEN_ROUTE_MARKER));
    }
    return text;
}

uint32_t open_route_reached(uint32_t rows, uint32_t row_count)
{
    const uint32_t control = row_count / CONTROL_SHARE;
    return rows > control ? rows - control : 1;
}
