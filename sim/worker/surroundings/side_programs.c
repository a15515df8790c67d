#include "sim/worker/surroundings/side_programs.h"

#include "models/wire/frames/http.h"
#include "scenarios/read/workers/markers.h"
#include "scenarios/read/workers/terms.h"
#include "sim/os/offline.h"
#include "sim/os/words.h"
#include "sim/worker/loopback.h"

#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#define START_LIMIT   SECONDS(30)
#define START_STEP_MS 5
#define CHUNK_SIZE    8192u
#define LOG_LINES     3u

struct relay {
    uint32_t instance;
    int worker;
    int program;
    bool awaits_response;
};

struct side {
    const struct setup_entry *entry;
    struct worker_command command;
    struct worker_program *program_or_null;
    int network;
    int listeners[WORKER_INSTANCES_MAX];
    /* Of one run. */
    bool is_started;
    bool has_message; /* a request had the marker of one */
    struct worker_stop stop;
    struct worker_clock clock; /* which is ahead for as long as its start took */
    struct buffer relays;
};

struct side_programs {
    struct surroundings *surroundings;
    struct side sides[SETUP_PROGRAMS_MAX];
    uint32_t count;
    bool has_news[WORKER_INSTANCES_MAX]; /* bytes have reached it while another instance ran */
};

static uint32_t count_of(const struct side_programs *programs_or_null)
{
    return programs_or_null == NULL ? 0 : programs_or_null->count;
}

struct side_programs *side_programs_create(struct surroundings *surroundings,
                                           const struct worker_command *of_worker)
{
    struct side_programs *programs = memory_take(sizeof(*programs));
    *programs = (struct side_programs){.surroundings = surroundings};
    for (const struct setup_entry *at = surroundings->setup.first; at != NULL; at = at->next) {
        if (at->kind == SETUP_PROGRAM) {
            struct side *side = &programs->sides[programs->count++];
            *side = (struct side){.entry = at, .command = *of_worker, .network = -1};
            side->command.target = (struct worker_target){0};
            side->command.volumes_or_null = NULL;
            side->command.origins_or_null = NULL;
            side->command.is_flink_job = false;
            side->command.words = at->program.words;
            memset(side->listeners, -1, sizeof(side->listeners));
        }
    }
    return programs;
}

void side_programs_destroy(struct side_programs *programs_or_null)
{
    for (uint32_t i = 0; i < count_of(programs_or_null); i++) {
        struct side *side = &programs_or_null->sides[i];
        if (side->program_or_null != NULL) {
            worker_program_destroy(side->program_or_null);
        }
        for (uint32_t k = 0; k < WORKER_INSTANCES_MAX; k++) {
            (void)close(side->listeners[k]);
        }
        (void)close(side->network);
        buffer_fini(&side->relays);
    }
    free(programs_or_null);
}

bool side_programs_listen(struct side_programs *programs, uint32_t instance)
{
    bool is_listening = true;
    for (struct side *side = programs->sides; side < programs->sides + programs->count; side++) {
        if (side->entry->name[0] != '\0') {
            side->listeners[instance] = loopback_listen(side->entry->program.port);
            is_listening &= side->listeners[instance] >= 0;
        }
    }
    return is_listening;
}

/* --- the process ------------------------------------------------------------------------------- */

static void note_failure(struct surroundings *surroundings, const struct side *side)
{
    struct text_pool *texts = &surroundings->run.texts;
    if (side->stop.state == WORKER_IDLE || surroundings->run.problem_or_null != NULL) {
        return;
    }
    const char *text = text_format(
        texts,
        "%s: %s",
        side->entry->place,
        side->stop.state == WORKER_BROKEN
            ? side->stop.problem
            : text_format(texts, "the program exited with status %d", side->stop.status));
    for (struct bytes log =
             bytes_of_text(worker_program_log(side->program_or_null, texts, LOG_LINES));
         log.size > 0;) {
        text = text_format(texts, "%s | %s", text, words_printable(texts, words_split(&log, '\n')));
    }
    surroundings->run.problem_or_null = text;
}

static void run(struct side *side, nanos now)
{
    side->clock.now = now > side->clock.now ? now : side->clock.now;
    if (side->stop.state == WORKER_IDLE) {
        side->stop = worker_program_run(side->program_or_null, side->clock);
    }
}

/* The first connection of a run starts the program. Returns the socket, or -1. */
static int connect_to(struct side *side, struct worker_clock clock)
{
    if (side->program_or_null == NULL) {
        side->network = offline_make_network();
        side->program_or_null = worker_program_create(&side->command);
    }
    if (!offline_use_network(side->network)) {
        side->stop = (struct worker_stop){.state = WORKER_BROKEN,
                                          .problem = "it needs a network namespace of its own"};
    } else if (!side->is_started) {
        side->is_started = true;
        side->clock = clock;
        side->stop = worker_program_start(side->program_or_null, clock);
    }
    for (nanos waited = 0; side->stop.state == WORKER_IDLE; waited += MS(START_STEP_MS)) {
        const int socket = loopback_connect(side->entry->program.port);
        if (socket >= 0) {
            return socket;
        }
        (void)poll(NULL, 0, side->command.shim_or_null == NULL ? START_STEP_MS : 0);
        run(side, clock.now + waited);
        if (waited >= START_LIMIT) {
            side->stop = (struct worker_stop){
                .state = WORKER_BROKEN,
                .problem = "the program did not listen on that port within 30 s"};
        }
    }
    return -1;
}

const struct report_question *side_programs_questions(const struct side_programs *programs_or_null,
                                                      struct text_pool *pool)
{
    struct report_question *list = NULL;
    for (uint32_t i = 0; i < count_of(programs_or_null); i++) {
        const char *name = programs_or_null->sides[i].entry->name;
        if (programs_or_null->sides[i].has_message) {
            questions_add(
                pool,
                &list,
                (struct report_question){
                    .id = text_format(pool, "side-program/%s", name),
                    .text = text_format(pool,
                                        "It sends the ids of messages to %s, which is not judged "
                                        "and never fails here. May that program lose what it gets?",
                                        name),
                    .remedy = "if not, and it is a database or an API that sinkproof serves, "
                              "remove it from the programs of --setup"});
        }
    }
    return list;
}

void side_programs_end_run(struct side_programs *programs_or_null)
{
    for (uint32_t i = 0; i < count_of(programs_or_null); i++) {
        struct side *side = &programs_or_null->sides[i];
        if (side->is_started) {
            worker_program_kill(side->program_or_null);
        }
        side->is_started = false;
        side->has_message = false;
        side->stop = (struct worker_stop){0};
    }
}

/* --- single requests --------------------------------------------------------------------------- */

/* Send and receive what can be. Returns the size moved, or -1 once the response has ended. */
static ssize_t
converse(int socket, struct bytes *unsent, struct dialogue *dialogue, struct buffer *response)
{
    uint8_t chunk[CHUNK_SIZE];
    const ssize_t sent =
        unsent->size == 0 ? 0 : send(socket, unsent->data, unsent->size, MSG_NOSIGNAL);
    *unsent = frame_from(*unsent, sent > 0 ? (size_t)sent : 0);
    const ssize_t received = recv(socket, chunk, sizeof(chunk), 0);
    if (received <= 0) {
        return received == 0 || errno != EAGAIN ? -1 : sent > 0;
    }
    loopback_acknowledge(socket);
    buffer_append(response, (struct bytes){chunk, (size_t)received});
    return http1_frame_response(dialogue, buffer_bytes(response)) == FRAME_PARTIAL ? received : -1;
}

/* The worker's clock stands still meanwhile. */
struct bytes side_programs_ask(struct side_programs *programs,
                               const struct setup_entry *entry,
                               struct worker_clock clock,
                               struct bytes request,
                               struct text_pool *texts)
{
    struct side *side = programs->sides;
    while (side->entry->program.words != entry->program.words) { /* experiments copy the entries */
        side++;
        CHECK(side < programs->sides + programs->count);
    }
    const int socket = connect_to(side, clock);
    struct dialogue dialogue = {0};
    struct buffer response = {0};
    nanos waited = 0;
    for (ssize_t moved = socket; moved >= 0 && side->stop.state == WORKER_IDLE;) {
        run(side, clock.now + waited);
        moved = converse(socket, &request, &dialogue, &response);
        if (moved == 0) {
            (void)poll(NULL, 0, side->command.shim_or_null == NULL ? START_STEP_MS : 0);
            waited += MS(START_STEP_MS);
        }
        if (waited >= START_LIMIT) {
            side->stop = (struct worker_stop){.state = WORKER_BROKEN,
                                              .problem = "the program did not respond within 30 s"};
        }
    }
    (void)close(socket);
    note_failure(programs->surroundings, side);
    return frame_keep(texts, &response);
}

/* --- connections ------------------------------------------------------------------------------- */

static void close_relay(struct side *side, uint32_t index)
{
    struct relay *relay = BUFFER_AT(&side->relays, struct relay, index);
    (void)close(relay->worker);
    (void)close(relay->program);
    *relay = *BUFFER_AT(&side->relays, struct relay, BUFFER_COUNT(&side->relays, struct relay) - 1);
    side->relays.size -= sizeof(*relay);
}

/* What the receiver has no room for stays with the sender. Returns the size moved, or -1 at the end. */
static ssize_t forward(struct side *side, const struct relay *relay, bool is_request)
{
    const int from = is_request ? relay->worker : relay->program;
    uint8_t chunk[CHUNK_SIZE];
    ssize_t size = recv(from, chunk, sizeof(chunk), MSG_PEEK);
    if (size > 0) {
        size = send(is_request ? relay->program : relay->worker, chunk, (size_t)size, MSG_NOSIGNAL);
    }
    if (size <= 0) {
        return size < 0 && errno == EAGAIN ? 0 : -1;
    }
    side->has_message |= is_request && markers_next(&(struct bytes){chunk, (size_t)size}) != 0;
    size = recv(from, chunk, (size_t)size, 0);
    loopback_acknowledge(from);
    return size;
}

static bool forward_all(struct side_programs *programs, struct side *side, bool is_request)
{
    bool has_moved = false;
    for (uint32_t i = BUFFER_COUNT(&side->relays, struct relay); i > 0; i--) {
        struct relay *relay = BUFFER_AT(&side->relays, struct relay, i - 1);
        const ssize_t size = forward(side, relay, is_request);
        if (size != 0) {
            has_moved = true;
            relay->awaits_response = is_request;
            programs->has_news[relay->instance] = true;
        }
        if (size < 0) {
            close_relay(side, i - 1);
        }
    }
    return has_moved;
}

static nanos due_of(const struct side *side, uint32_t instance)
{
    for (uint32_t i = 0; i < BUFFER_COUNT(&side->relays, struct relay); i++) {
        const struct relay *relay = BUFFER_AT(&side->relays, struct relay, i);
        if (relay->instance == instance && relay->awaits_response &&
            side->stop.state == WORKER_IDLE) {
            return side->stop.deadline;
        }
    }
    return TIME_NEVER;
}

bool side_programs_exchange(struct side_programs *programs_or_null,
                            uint32_t instance,
                            struct worker_clock clock)
{
    bool has_moved = false;
    for (uint32_t i = 0; i < count_of(programs_or_null); i++) {
        struct side *side = &programs_or_null->sides[i];
        const int worker = loopback_accept(side->listeners[instance]);
        if (worker >= 0) {
            const int program = connect_to(side, clock);
            *BUFFER_ADD(&side->relays, struct relay) =
                (struct relay){instance, worker, program, false};
        }
        bool is_busy = forward_all(programs_or_null, side, true) || worker >= 0;
        is_busy |= forward_all(programs_or_null, side, false);
        if (is_busy || due_of(side, instance) <= clock.now) {
            run(side, clock.now);
            note_failure(programs_or_null->surroundings, side);
            is_busy |= forward_all(programs_or_null, side, false);
        }
        has_moved |= is_busy;
        programs_or_null->has_news[instance] = false;
    }
    return has_moved;
}

nanos side_programs_due(const struct side_programs *programs_or_null, uint32_t instance)
{
    nanos due = TIME_NEVER;
    for (uint32_t i = 0; i < count_of(programs_or_null); i++) {
        const nanos own = programs_or_null->has_news[instance]
                              ? 0
                              : due_of(&programs_or_null->sides[i], instance);
        due = own < due ? own : due;
    }
    return due;
}

void side_programs_drop(struct side_programs *programs_or_null, uint32_t instance)
{
    for (uint32_t i = 0; i < count_of(programs_or_null); i++) {
        struct side *side = &programs_or_null->sides[i];
        for (uint32_t k = BUFFER_COUNT(&side->relays, struct relay); k > 0; k--) {
            if (BUFFER_AT(&side->relays, struct relay, k - 1)->instance == instance) {
                close_relay(side, k - 1);
            }
        }
        while (close(loopback_accept(side->listeners[instance])) == 0) {
            /* No connection may wait for the next attempt. */
        }
        programs_or_null->has_news[instance] = false;
    }
}
