#include "sim/worker/call_log.h"

#include "reports/story/journal/trace_text.h"
#include "scenarios/read/workers/markers.h"
#include "sim/os/files.h"
#include "sim/os/words.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

/* A request is looked for among so many of the latest calls. */
#define LOOK_BACK 4096u

void call_log_clear(struct call_log *log)
{
    text_pool_fini(&log->texts);
    buffer_fini(&log->calls);
}

struct call_log_reader
call_log_open(struct call_log *log, const char *path_or_null, struct feed_reader process)
{
    const int file = path_or_null == NULL
                         ? -1
                         : open(path_or_null, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
    const bool is_empty = file >= 0 && close(file) == 0;
    return (struct call_log_reader){log, is_empty ? path_or_null : NULL, process, 0, 0, 0};
}

static enum call_role role_of(struct bytes what)
{
    static const char *const words[] = {
        "", "read", "write", "query", "release", "handler", "client", "library"};
    enum call_role role = CALL_ROLE_LIBRARY;
    while (role != CALL_ROLE_REQUEST && !words_equal(what, words[role])) {
        role--;
    }
    return role;
}

/* With paths from the working directory, where they are below it. */
static const char *copy_frames(struct text_pool *texts, struct bytes frames, const char *here)
{
    char *copy = text_memory(texts, frames.size + 1, 1);
    for (size_t size = 0; frames.size > 0;) {
        struct bytes frame = words_split(&frames, '\t');
        (void)words_skip(&frame, here);
        memcpy(copy + size, frame.data, frame.size);
        size += frame.size;
        copy[size++] = frames.size > 0 ? '\t' : '\0';
    }
    return copy;
}

static void keep_write(struct call_log *log, const struct logged_call *call)
{
    if (call->frames[0] != '\0') {
        (void)snprintf(log->last_write, sizeof log->last_write, "%s", call->frames);
    }
}

size_t
call_log_add(struct call_log *log, struct bytes text, struct feed_reader process, uint32_t position)
{
    struct text_pool scratch = {0};
    const char *here = path_whole(&scratch, "");
    struct bytes rest = text;
    uint64_t printed = 0;
    while (rest.size > 0 && memchr(rest.data, '\n', rest.size) != NULL) {
        struct bytes line = words_split(&rest, '\n');
        const struct bytes what = words_split(&line, '\t');
        const struct bytes numbers = words_split(&line, '\t');
        if (words_equal(what, "printed")) {
            printed = strtoull(text_copy(&scratch, numbers), NULL, 10);
            continue;
        }
        const bool is_statement = words_equal(what, "execute");
        struct logged_call *call = BUFFER_ADD(&log->calls, struct logged_call);
        *call = (struct logged_call){.role = is_statement ? CALL_ROLE_WRITE : role_of(what),
                                     .is_queued = role_of(what) == CALL_ROLE_WRITE,
                                     .what = text_copy(&log->texts, what),
                                     .numbers = text_copy(&log->texts, numbers),
                                     .frames = copy_frames(&log->texts, line, here),
                                     .process = process,
                                     .position = position,
                                     .printed = printed};
        printed = 0;
        if (call->role == CALL_ROLE_WRITE) {
            keep_write(log, call);
        }
    }
    text_pool_fini(&scratch);
    return text.size - rest.size;
}

static void add_aside(const struct world *world, struct call_log *log, uint32_t index)
{
    const struct logged_call *call = BUFFER_AT(&log->calls, struct logged_call, index);
    struct text_pool *texts = &log->texts;
    struct bytes numbers = bytes_of_text(call->numbers);
    struct aside aside = {.lane = call->process.lane, .attempt = call->process.attempt};
    if (call->role == CALL_ROLE_READ) {
        aside.kind = ASIDE_READ_CALL;
    } else if (call->role == CALL_ROLE_RELEASE) {
        aside.kind = ASIDE_RELEASE_CALL;
        aside.record = markers_next(&numbers);
    } else if (call->role == CALL_ROLE_LIBRARY) {
        aside.kind = ASIDE_LIBRARY_CALL;
        aside.text = numbers;
    } else if (call->is_queued && world->kind_counts[HOST_INJECTED] > 0 &&
               index < TRANSCRIPT_ASIDES / 4) {
        /* Only a call after a fault matters, and a backlog must leave room for the other kinds. */
        const char *place =
            text_format(texts, "%.*s", (int)strcspn(call->frames, "\t"), call->frames);
        aside.kind = ASIDE_QUEUE_CALL;
        aside.record = markers_next(&numbers);
        aside.text = bytes_of_text(strrchr(place, '/') == NULL ? place : strrchr(place, '/') + 1);
    } else {
        return;
    }
    transcript_add_aside(world, aside);
}

struct bytes call_log_news(const struct call_log_reader *reader, struct text_pool *texts)
{
    struct stat status;
    if (reader->path_or_null == NULL || stat(reader->path_or_null, &status) != 0 ||
        (size_t)status.st_size <= reader->offset) {
        return (struct bytes){0};
    }
    const size_t room = (size_t)status.st_size - reader->offset;
    uint8_t *text = text_memory(texts, room, 1);
    const int file = open(reader->path_or_null, O_RDONLY | O_CLOEXEC);
    const ssize_t size = file < 0 ? 0 : pread(file, text, room, (off_t)reader->offset);
    (void)close(file);
    return (struct bytes){text, size > 0 ? (size_t)size : 0};
}

void call_log_read(struct call_log_reader *reader, const struct world *world, struct bytes news)
{
    if (news.size == 0) {
        return;
    }
    const uint32_t known = BUFFER_COUNT(&reader->log->calls, struct logged_call);
    reader->offset += call_log_add(reader->log, news, reader->process, world->journal->count);
    for (uint32_t i = known; i < BUFFER_COUNT(&reader->log->calls, struct logged_call); i++) {
        add_aside(world, reader->log, i);
    }
}

/* The reader's request before another, or with NULL its last. NULL if there is none. */
static struct logged_call *request_before(const struct call_log_reader *reader,
                                          struct logged_call *call_or_null)
{
    const uint32_t count =
        reader->log == NULL ? 0 : BUFFER_COUNT(&reader->log->calls, struct logged_call);
    if (count == 0) {
        return NULL;
    }
    struct logged_call *calls = BUFFER_AT(&reader->log->calls, struct logged_call, 0);
    for (uint32_t at = call_or_null == NULL ? count : (uint32_t)(call_or_null - calls);
         at-- > 0 && count - at <= LOOK_BACK;) {
        if (calls[at].role == CALL_ROLE_REQUEST && calls[at].process.lane == reader->process.lane &&
            calls[at].process.attempt == reader->process.attempt) {
            return &calls[at];
        }
    }
    return NULL;
}

/* Requests with one path arrive in the order of their calls. One from an earlier moment never arrived,
 * as when its connection failed. */
void call_log_take_input(struct call_log_reader *reader, const struct input *input)
{
    reader->input_call = input->call;
    struct bytes path = input->data;
    if (input->kind == INPUT_HTTP) {
        (void)words_split(&path, '\n');
        struct bytes target = words_split(&path, '\n');
        path = words_split(&target, '?');
    } else if (input->kind != INPUT_OPEN) {
        return;
    }
    struct logged_call *found = NULL;
    for (struct logged_call *call = request_before(reader, NULL);
         call != NULL && (found == NULL || call->position == found->position);
         call = request_before(reader, call)) {
        found = call->input_call == 0 && words_equal(path, call->what) ? call : found;
    }
    if (found != NULL) {
        found->input_call = input->call;
    }
}

static uint64_t number_of(const struct port_envelope *envelope)
{
    return envelope->kind == PORT_CALL ? envelope->request : envelope->stream;
}

const char *call_log_take_envelope(struct call_log_reader *reader,
                                   const struct port_envelope *envelope,
                                   bool is_write)
{
    for (struct logged_call *call = request_before(reader, NULL); call != NULL;
         call = request_before(reader, call)) {
        if (call->input_call != 0 && call->input_call == reader->input_call) {
            call->link_number = number_of(envelope);
            call->is_write |= is_write;
            call->is_release =
                words_contain(FEED_RELEASING_CALLS, bytes_of_text(envelope->method->name));
            if (is_write) {
                keep_write(reader->log, call);
            }
            return call->frames;
        }
        if (call->link_number == number_of(envelope)) {
            call->link_number = 0; /* the number is being used again */
        }
    }
    return "";
}

const char *call_log_send(struct call_log_reader *reader,
                          const struct port_envelope *envelope,
                          uint32_t position)
{
    struct logged_call *call = envelope->kind == PORT_CALL || envelope->kind == PORT_STREAM_SEND
                                   ? request_before(reader, NULL)
                                   : NULL;
    while (call != NULL && (call->input_call == 0 || call->link_number != number_of(envelope))) {
        call = request_before(reader, call);
    }
    if (call == NULL || call->frames[0] == '\0') {
        return NULL;
    }
    call->sent = call->sent == 0 ? position : call->sent;
    return text_format(&reader->log->texts,
                       "%c%.*s",
                       TRACE_FRAME_MARK,
                       (int)strcspn(call->frames, "\t"),
                       call->frames);
}
