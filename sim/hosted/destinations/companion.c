#include "sim/hosted/destinations/companion.h"

#include "models/values/json_span.h"
#include "models/wire/values.h"
#include "scenarios/read/records/containers.h"
#include "sim/os/words.h"
#include "sim/process/child/spares.h"

#define WAIT_MAX   HOURS(1) /* of virtual time, for one reply */
#define ROUNDS_MAX 1000000u

/* The host's command with another entry point. */
static const char *const *
words_of(struct text_pool *pool, const struct launch *launch, const char *entry)
{
    size_t count = 0;
    while (launch->words[count] != NULL) {
        count++;
    }
    const char **words = text_memory(pool, count + 1, sizeof(*words));
    for (size_t i = 0; i < count; i++) {
        const bool is_host = strcmp(launch->words[i], launch->engine->entries.host) == 0;
        words[i] = is_host ? entry : launch->words[i];
    }
    return (const char *const *)words;
}

/* False if there was no traffic. */
static bool serve(struct endpoint *endpoint_or_null)
{
    bool has_traffic = endpoint_or_null != NULL && endpoint_has_delivered_more(endpoint_or_null);
    if (has_traffic) {
        endpoint_write(endpoint_or_null);
    }
    while (endpoint_or_null != NULL && endpoints_read(&endpoint_or_null, 1)) {
        endpoint_write(endpoint_or_null);
        has_traffic = true;
    }
    return has_traffic;
}

/* NULL, or why no line came. */
static const char *await_line(struct companion *companion, struct bytes *line)
{
    struct guest *child = &companion->child;
    const int64_t until = child->time.monotonic + (int64_t)WAIT_MAX;
    for (uint32_t round = 0; round < ROUNDS_MAX; round++) {
        const char *problem = guest_run(child);
        const bool has_spoken = guest_listen(child);
        if (guest_line(child, line)) {
            return NULL;
        }
        if (problem != NULL) {
            return problem;
        }
        if (!serve(companion->endpoint_or_null) && !has_spoken && !guest_has_unsent(child)) {
            if (child->tree.idle.next_deadline > until) {
                return "it waits for ever";
            }
            child->time.monotonic = child->tree.idle.next_deadline;
        }
    }
    return "it does not stop";
}

static struct payload refused(struct text_pool *pool, const char *how, const char *what)
{
    return containers_fail(PAYLOAD_UNREADABLE, text_format(pool, "%s (%s)", how, what));
}

static struct bytes string_or(struct text_pool *pool, struct bytes value, const char *otherwise)
{
    return span_is(value, '"') ? values_text(pool, (struct stored_field){.data = value})
                               : bytes_of_text(otherwise);
}

/* A reader returns all stored rows after each request, so the reply is scanned in place. */
static struct payload read_reply(struct text_pool *pool, struct bytes reply)
{
    struct bytes list = span_member(reply, "rows");
    if (!span_is(list, '[')) {
        const struct bytes exception = string_or(pool, span_member(reply, "exception"), "no reply");
        return refused(pool, "failed", text_copy(pool, exception));
    }
    struct buffer rows = {0};
    for (struct bytes item = {0}; span_next_item(&list, &item);) {
        const struct bytes row = string_or(pool, item, "null");
        if (!span_is(span_parse(row), '{')) {
            buffer_fini(&rows);
            return refused(pool, "returned no JSON object", words_printable(pool, row));
        }
        *BUFFER_ADD(&rows, struct bytes) = row;
    }
    return containers_finish(pool, &rows);
}

const char *companion_start(struct companion *companion)
{
    if (guest_is_own(&companion->child)) {
        return NULL;
    }
    guest_stop(&companion->child);
    return spares_take(&companion->child, &companion->launch, companion->hang_after, false);
}

struct payload companion_ask(struct companion *companion, struct text_pool *pool, struct bytes line)
{
    struct guest *child = &companion->child;
    const char *problem = companion_start(companion);
    if (problem == NULL) {
        guest_clear_log(child);
        guest_say(child, line);
        guest_say(child, BYTES_LITERAL("\n"));
        problem = await_line(companion, &line);
    }
    if (problem != NULL) {
        const struct payload payload = refused(pool, "did not return", problem);
        guest_stop(child);
        return payload;
    }
    return read_reply(pool, span_parse(line));
}

void companion_init(struct companion *companion,
                    const struct launch *launch,
                    const char *entry,
                    nanos hang_after)
{
    *companion = (struct companion){.launch = *launch, .hang_after = hang_after};
    companion->launch.words = words_of(&companion->words, launch, entry);
    spares_stock(&companion->launch, launch->jobs, false);
}

void companion_fini(struct companion *companion)
{
    spares_give_back(&companion->child, &companion->launch);
    text_pool_fini(&companion->words);
}
