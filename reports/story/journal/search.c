#include "reports/story/journal/search.h"

static bool has_fields(const struct journal_entry *entry, const struct pattern *pattern)
{
    if (pattern->kinds != NULL && strchr((const char *)pattern->kinds, entry->kind) == NULL) {
        return false;
    }
    if (pattern->codes != 0 && (entry->code >= 64 || (pattern->codes & CODE(entry->code)) == 0)) {
        return false;
    }
    return IS_ONE_OF(pattern->kind, JOURNAL_NONE, entry->kind) &&
           IS_ONE_OF(pattern->record, 0, entry->record) &&
           IS_ONE_OF(pattern->request, 0, entry->request);
}

static bool matches(const struct traced_run *run, uint32_t at, const struct pattern *pattern)
{
    const struct journal_entry *entry = trace_entry(run, at);
    if (!has_fields(entry, pattern) || (pattern->among != NULL && !pattern->among[at])) {
        return false;
    }
    if (pattern->carriers != NULL && !pattern->carriers[entry->request]) {
        return false;
    }
    if (pattern->by != 0 && !entry_has_operator_of(run, at, pattern->by)) {
        return false;
    }
    if (pattern->sends != NULL && !trace_is_call(run, at, pattern->sends)) {
        return false;
    }
    if (pattern->meaning != PRINT_PLAIN && trace_message(run, at)->meaning != pattern->meaning) {
        return false;
    }
    return pattern->test == NULL || pattern->test(run, at);
}

static uint32_t end_of(const struct traced_run *run, uint32_t until)
{
    return until < run->world->journal->count ? until : run->world->journal->count;
}

uint32_t
search_first(const struct traced_run *run, uint32_t from, uint32_t until, struct pattern pattern)
{
    for (uint32_t at = from, end = end_of(run, until); at < end; at++) {
        if (matches(run, at, &pattern)) {
            return at;
        }
    }
    return NO_POSITION;
}

uint32_t
search_last(const struct traced_run *run, uint32_t from, uint32_t until, struct pattern pattern)
{
    for (uint32_t at = end_of(run, until); at-- > from;) {
        if (matches(run, at, &pattern)) {
            return at;
        }
    }
    return 0;
}

uint32_t
search_count(const struct traced_run *run, uint32_t from, uint32_t until, struct pattern pattern)
{
    uint32_t count = 0;
    for (uint32_t at = from, end = end_of(run, until); at < end; at++) {
        count += matches(run, at, &pattern);
    }
    return count;
}

uint32_t search_time(const struct traced_run *run, nanos time)
{
    uint32_t at = run->world->journal->count;
    while (at > 0 && trace_entry(run, at - 1)->time >= time) {
        at--;
    }
    return at;
}

uint32_t search_request_limit(const struct traced_run *run)
{
    uint32_t last = 0;
    for (uint32_t at = 0; at < run->world->journal->count; at++) {
        last = entry_request(run, at) > last ? entry_request(run, at) : last;
    }
    return last + 1;
}
