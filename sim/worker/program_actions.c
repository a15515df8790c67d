#include "sim/worker/program_actions.h"

#include "reports/story/journal/phrase.h"
#include "scenarios/read/project/sources.h"
#include "scenarios/read/workers/markers.h"
#include "sim/os/masking.h"
#include "sim/os/words.h"
#include "sim/worker/instance.h"

#include <inttypes.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define NEWS_MAX    12288u /* bytes at one moment; a stack trace has its exception at the end */
#define FILES_SHOWN 3u

/* The whole lines that the process has printed since the last call, up to an offset in its log. */
static struct bytes read_output(struct instance *instance, size_t end, struct text_pool *texts)
{
    size_t *taken = &instance->run.call_log.output_taken;
    struct stat status;
    if (!worker_history_is_live(&instance->worker->history) ||
        !transcript_takes_asides(instance->worker->hosted->run.world)) {
        return (struct bytes){0};
    }
    const int log = worker_program_log_file(instance->program_or_null);
    end = fstat(log, &status) != 0       ? 0
          : end < (size_t)status.st_size ? end
                                         : (size_t)status.st_size;
    if (end <= *taken) {
        return (struct bytes){0};
    }
    const size_t from = end - *taken > NEWS_MAX ? end - NEWS_MAX : *taken;
    uint8_t *text = text_memory(texts, end - from, 1);
    ssize_t size = pread(log, text, end - from, (off_t)from);
    while (size > 0 && text[size - 1] != '\n') {
        size--;
    }
    if (size <= 0) {
        return (struct bytes){0};
    }
    *taken = from + (size_t)size;
    return (struct bytes){text, masking_output(text, (size_t)size)};
}

static void add_action(const struct instance *instance, struct action action)
{
    action.time = instance->worker->hosted->run.now;
    action.lane = instance->run.call_log.process.lane;
    action.attempt = instance->run.call_log.process.attempt;
    transcript_add_action(instance->worker->hosted->run.world, action);
}

static void add_output(struct instance *instance, struct bytes seen)
{
    const struct feed_reader process = instance->run.call_log.process;
    const struct bytes text = worker_history_news(&instance->worker->history, SIGHT_ASIDE, seen);
    if (text.size > 0) {
        transcript_add_aside(instance->worker->hosted->run.world,
                             (struct aside){.kind = ASIDE_OUTPUT,
                                            .lane = process.lane,
                                            .attempt = process.attempt,
                                            .text = text});
        add_action(instance, (struct action){.is_output = true, .text = text});
    }
}

/* The innermost line of each file, as in "rest.py:26 < worker.py:29". */
static const char *place_of(struct text_pool *texts, const char *frames)
{
    const char *place = "";
    struct bytes last_file = {0};
    uint32_t count = 0;
    for (struct bytes rest = bytes_of_text(frames); rest.size > 0 && count < FILES_SHOWN;) {
        const struct bytes frame = words_split(&rest, '\t');
        const struct bytes line = {frame.data, words_find(frame, BYTES_LITERAL(" ("), 0)};
        const struct bytes file = {line.data, words_find(line, BYTES_LITERAL(":"), 0)};
        if (!bytes_equal(file, last_file)) {
            const char *name = path_name(text_copy(texts, line));
            place = text_format(texts, "%s%s%s", place, count++ == 0 ? "" : " < ", name);
        }
        last_file = file;
    }
    return place;
}

/* A request's path may hold a secret, and the request has a line of its own. */
static void add_call(struct instance *instance, const struct logged_call *call)
{
    static const char *const verbs[CALL_ROLE_LIBRARY + 1] = {
        [CALL_ROLE_REQUEST] = "makes a request",
        [CALL_ROLE_READ] = "calls its client to read",
        [CALL_ROLE_WRITE] = "calls its client to write",
        [CALL_ROLE_QUERY] = "calls its client to look something up",
        [CALL_ROLE_RELEASE] = "makes the call to {release}"};
    const struct world *world = instance->worker->hosted->run.world;
    if (verbs[call->role] == nullptr || call->frames[0] == '\0' ||
        !transcript_takes_asides(world)) {
        return;
    }
    struct text_pool texts = {0};
    const struct traced_run run = {&texts, world, nullptr};
    struct bytes numbers = bytes_of_text(call->numbers);
    const record_id first = markers_next(&numbers);
    record_id other = first;
    while (other == first && other != 0) {
        other = markers_next(&numbers);
    }
    const record_id record = other == 0 ? first : 0;
    const char *text =
        text_format(&texts,
                    "%s%s at %s",
                    phrase_of_table(&run, verbs[call->role]),
                    record == 0 ? "" : phrase(&run, " ({record} %" PRIu32 ")", record),
                    place_of(&texts, call->frames));
    add_action(instance, (struct action){.record = record, .text = bytes_of_text(text)});
    text_pool_fini(&texts);
}

void program_actions_read(struct instance *instance, uint32_t first_call)
{
    const struct buffer *calls = &instance->worker->call_log.calls;
    struct text_pool texts = {0};
    for (uint32_t i = first_call; i < BUFFER_COUNT(calls, struct logged_call); i++) {
        const struct logged_call *call = BUFFER_AT(calls, struct logged_call, i);
        if (call->printed > 0) {
            /* A history must tell this output from that after a later call. */
            const struct bytes seen = read_output(instance, call->printed, &texts);
            if (worker_history_number(&instance->worker->history, SIGHT_ASIDE, seen.size > 0)) {
                add_output(instance, seen);
            }
        }
        add_call(instance, call);
    }
    add_output(instance, read_output(instance, SIZE_MAX, &texts));
    text_pool_fini(&texts);
}
