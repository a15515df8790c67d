#include "reports/timeline.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#define NS_PER_MS  UINT64_C(1000000)
#define MS_PER_S   UINT64_C(1000)
#define S_PER_MIN  UINT64_C(60)
#define S_PER_HOUR UINT64_C(3600)

/* A decisive row has a remark at its end. */
static bool has_same_words(const struct report_row *a, const struct report_row *b)
{
    return strncmp(a->words, b->words, strlen(b->words) + (a->is_decisive ? 0 : 1)) == 0;
}

size_t report_timeline_parting(const struct report_timeline *a, const struct report_timeline *b)
{
    const size_t least = a->row_count < b->row_count ? a->row_count : b->row_count;
    size_t at = 0;
    while (at < least && a->rows[at].time_ns == b->rows[at].time_ns &&
           strcmp(a->lanes[a->rows[at].lane], b->lanes[b->rows[at].lane]) == 0 &&
           has_same_words(&a->rows[at], &b->rows[at])) {
        at++;
    }
    return at;
}

void report_duration(uint64_t duration_ns, char text[REPORT_DURATION_SIZE])
{
    const uint64_t ms = duration_ns / NS_PER_MS;
    const uint64_t s = ms / MS_PER_S;
    if (s >= S_PER_HOUR && s % S_PER_HOUR < S_PER_MIN) {
        (void)snprintf(text, REPORT_DURATION_SIZE, "%" PRIu64 " h", s / S_PER_HOUR);
    } else if (s >= S_PER_HOUR) {
        (void)snprintf(text,
                       REPORT_DURATION_SIZE,
                       "%" PRIu64 " h %" PRIu64 " min",
                       s / S_PER_HOUR,
                       s % S_PER_HOUR / S_PER_MIN);
    } else if (s >= 10 * S_PER_MIN) {
        (void)snprintf(text, REPORT_DURATION_SIZE, "%" PRIu64 " min", s / S_PER_MIN);
    } else if (ms % MS_PER_S == 0) {
        (void)snprintf(text, REPORT_DURATION_SIZE, "%" PRIu64 " s", s);
    } else {
        (void)snprintf(text, REPORT_DURATION_SIZE, "%" PRIu64 ".%03" PRIu64 " s", s, ms % MS_PER_S);
    }
}
