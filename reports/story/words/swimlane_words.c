#include "reports/story/words/swimlane_words.h"

#include "reports/story/facts/chain.h"
#include "reports/story/journal/phrase.h"
#include "reports/story/journal/search.h"
#include "reports/story/words/operator_label.h"
#include "reports/story/words/outline.h"
#include "sim/core/engine/descriptor.h"
#include "sim/core/engine/feed.h"
#include "sim/core/model.h"
#include "sim/os/words.h"

#include <inttypes.h>
#include <string.h>

/* --- columns ------------------------------------------------------------------------------------- */

static bool is_part_of_subtask(enum lane_kind kind)
{
    return IS_ONE_OF(kind, LANE_WRITER, LANE_COMMITTER, LANE_OPERATOR, LANE_POLICY, LANE_TASK);
}

/* `serve` has no source and no job. */
static bool has_only_client(const struct traced_run *run)
{
    return run->world->served && run->world->kind_counts[HOST_JOB_STARTED] == 0;
}

/* The name of the product behind a model or a protocol; or the word itself. */
static const char *product_of(struct text_pool *texts, struct bytes word)
{
    static const char *const names[][2] = {
        {"bigquery", "BigQuery"},
        {"bigtable", "Bigtable"},
        {"cloudtasks", "Cloud Tasks"},
        {"elasticsearch", "Elasticsearch"},
        {"firestore", "Firestore"},
        {"http", "HTTP"},
        {"kafka", "Kafka"},
        {"mongodb", "MongoDB"},
        {"mysql", "MySQL"},
        {"opensearch", "OpenSearch"},
        {"postgres", "PostgreSQL"},
        {"pubsub", "Pub/Sub"},
        {"resp", "Redis"},
        {"spanner", "Spanner"},
        {"storage", "Cloud Storage"},
    };
    for (size_t i = 0; i < ARRAY_COUNT(names); i++) {
        if (words_equal(word, names[i][0])) {
            return names[i][1];
        }
    }
    return text_copy(texts, word);
}

static bool is_server(const struct traced_run *run, uint32_t service)
{
    return strcmp(run->world->services[service].type->name, "server") == 0;
}

/* All real servers and APIs are one service, so a request tells which of them it goes to: its first text is the
 * protocol, and that of HTTP begins with "METHOD HOST/". Empty for a model. */
static const char *server_of(const struct traced_run *run, uint32_t position)
{
    if (!is_server(run, trace_entry(run, position)->service)) {
        return "";
    }
    const struct printed_message *request = trace_message(run, position);
    const char *host = strchr(request->text, ' ');
    return words_equal(chain_target_of(request), "http") && host != NULL
               ? phrase(run, "%.*s", (int)strcspn(host + 1, "/ "), host + 1)
               : product_of(run->texts, chain_target_of(request));
}

/* The model of the service that delivers a worker's messages; empty if there is none. */
static const char *source_model(const struct traced_run *run)
{
    const enum feed_kind kind = phrase_source(run);
    return kind == FEED_NONE    ? ""
           : kind == FEED_TOPIC ? "kafka"
           : kind == FEED_TASKS ? "cloudtasks"
                                : "pubsub";
}

/* The lane that stands for several. */
static lane shown_lane(lane who)
{
    const enum lane_kind kind = lane_kind_of(who);
    if (kind == LANE_TASK || kind == LANE_POLICY) {
        return lane_make(LANE_WRITER, lane_index_of(who));
    }
    if (is_part_of_subtask(kind) || kind == LANE_SERVICE) {
        return who;
    }
    const bool is_outside = IS_ONE_OF(kind, LANE_READER, LANE_ACTOR);
    return lane_make(is_outside ? LANE_ACTOR : kind == LANE_SOURCE ? kind : LANE_COORDINATOR, 0);
}

/* The coordinator stands between the operators and the services. */
static uint32_t place_of(lane who)
{
    const enum lane_kind kind = lane_kind_of(who);
    return (uint32_t)(kind == LANE_COORDINATOR ? LANE_TASK : kind) << 16 | lane_index_of(who);
}

static const char *name_of(const struct traced_run *run, lane who)
{
    const enum lane_kind kind = lane_kind_of(who);
    if (kind == LANE_SERVICE) {
        return product_of(run->texts,
                          bytes_of_text(run->world->services[lane_index_of(who)].type->name));
    }
    if (kind == LANE_SOURCE && source_model(run)[0] != '\0' &&
        phrase_source(run) != FEED_FUNCTION) {
        return product_of(run->texts, bytes_of_text(source_model(run)));
    }
    if (!is_part_of_subtask(kind)) {
        return kind == LANE_SOURCE  ? "source"
               : kind == LANE_ACTOR ? "outside"
                                    : terms_of(run->world)->coordinator;
    }
    return has_only_client(run) ? "client" : phrase_lane(run, who);
}

/* A sink's own operators may pass a record on to another subtask. It is then shown as read by the writer
 * that sends it. */
static lane reader_of(const struct traced_run *run, uint32_t position)
{
    const struct journal_entry *read = trace_entry(run, position);
    const uint32_t count =
        engine_descriptor_of_run(run->world)->fetches_input ? 0 : run->world->journal->count;
    FOR_EACH (at, run, position + 1, count, .record = read->record) {
        const uint32_t issued = entry_sent_at(run, at);
        if (is_found(issued) && issued > position) {
            const lane sender = trace_subtask_lane(run, issued);
            const bool is_of_attempt = trace_entry(run, issued)->attempt == read->attempt;
            return is_of_attempt && lane_kind_of(sender) == LANE_WRITER ? sender : read->lane;
        }
        if (trace_entry(run, at)->kind == HOST_RECORD || entry_request(run, at) != 0) {
            break;
        }
    }
    return trace_subtask_lane(run, position);
}

/* A sender's entries may be in the writer's lane or in the committer's. */
static lane lane_of_entry(const struct traced_run *run, uint32_t position)
{
    const lane who = trace_entry(run, position)->kind == HOST_RECORD
                         ? reader_of(run, position)
                         : trace_subtask_lane(run, position);
    return trace_sender(run, position)[0] == '\0' ? shown_lane(who)
                                                  : lane_make(LANE_WRITER, lane_index_of(who));
}

/* What a real server does is in the column of the request that it does it for. */
static const char *sender_of(const struct traced_run *run, uint32_t position)
{
    const struct journal_entry *entry = trace_entry(run, position);
    if (lane_kind_of(entry->lane) != LANE_SERVICE) {
        return trace_sender(run, position);
    }
    const uint32_t issued = LAST(run, 0, position, .kind = WIRE_ISSUED, .request = entry->request);
    const bool is_own =
        issued != 0 && trace_entry(run, issued)->service == lane_index_of(entry->lane);
    return is_own ? server_of(run, issued) : "";
}

/* The service that is the source has no second column. */
static uint32_t find(const struct swimlane_columns *columns, lane who, const char *sender)
{
    if (lane_kind_of(who) == LANE_SERVICE && phrase_source(&columns->run) != FEED_FUNCTION &&
        strcmp(columns->run.world->services[lane_index_of(who)].type->name,
               source_model(&columns->run)) == 0) {
        who = lane_make(LANE_SOURCE, 0);
    }
    for (uint32_t i = 0; i < columns->count; i++) {
        if (columns->lanes[i] == who && strcmp(columns->senders[i], sender) == 0) {
            return i;
        }
    }
    return SWIMLANE_NO_COLUMN;
}

static void add(struct swimlane_columns *columns, lane who, const char *sender)
{
    if (find(columns, who, sender) != SWIMLANE_NO_COLUMN) {
        return;
    }
    uint32_t at = columns->count++;
    for (; at > 0 && place_of(columns->lanes[at - 1]) > place_of(who); at--) {
        columns->lanes[at] = columns->lanes[at - 1];
        columns->names[at] = columns->names[at - 1];
        columns->senders[at] = columns->senders[at - 1];
    }
    columns->lanes[at] = who;
    columns->senders[at] = sender;
    columns->names[at] = sender[0] == '\0' ? name_of(&columns->run, who)
                         : lane_kind_of(who) == LANE_SERVICE
                             ? sender
                             : operator_label(columns->run.texts, sender, lane_index_of(who));
}

void swimlane_columns_init(struct swimlane_columns *columns,
                           struct traced_run run,
                           uint32_t entries)
{
    const size_t room = 2 * (size_t)entries + 2;
    *columns = (struct swimlane_columns){
        .run = run,
        .names = text_memory(run.texts, room, sizeof(char *)),
        .lanes = text_memory(run.texts, room, sizeof(lane)),
        .senders = text_memory(run.texts, room, sizeof(char *)),
    };
    if (!has_only_client(&run)) {
        add(columns, lane_make(LANE_SOURCE, 0), "");
        /* A worker's first service may be one that it never uses. */
        if (!engine_descriptor_of_run(run.world)->fetches_input && !is_server(&run, 0)) {
            add(columns, lane_make(LANE_SERVICE, 0), "");
        }
    }
}

void swimlane_columns_add(struct swimlane_columns *columns, uint32_t position)
{
    const struct journal_entry *entry = trace_entry(&columns->run, position);
    add(columns, lane_of_entry(&columns->run, position), sender_of(&columns->run, position));
    if (entry->kind == WIRE_ISSUED) {
        add(columns, lane_make(LANE_SERVICE, entry->service), server_of(&columns->run, position));
    }
}

uint32_t swimlane_service_column(const struct swimlane_columns *columns, uint32_t position)
{
    const lane service = lane_make(LANE_SERVICE, trace_entry(&columns->run, position)->service);
    return find(columns, service, server_of(&columns->run, position));
}

uint32_t swimlane_column(const struct swimlane_columns *columns, uint32_t position)
{
    return find(
        columns, lane_of_entry(&columns->run, position), sender_of(&columns->run, position));
}

/* --- words --------------------------------------------------------------------------------------- */

static const char *start_words(struct text_pool *texts, const struct journal_entry *entry)
{
    static const char *const from[] = {
        [START_LATEST] = "",
        [START_OLDER] = ", an older one",
        [START_SAVEPOINT] = ", a savepoint",
        [START_BEGINNING] = " without state, from the beginning",
        [START_OWN_POSITION] = " without state, from the source's own position",
    };
    const uint64_t place = entry->b % START_NEXT_SINK;
    const char *how = place < ARRAY_COUNT(from) ? from[place] : "";
    const char *sink = entry->b >= START_NEXT_SINK ? ", with the second sink" : "";
    const char *state = entry->checkpoint == 0
                            ? ""
                            : text_format(texts, " from checkpoint %" PRIu32, entry->checkpoint);
    return text_format(
        texts, "attempt %u starts%s%s%s", (unsigned)entry->attempt, state, how, sink);
}

const char *swimlane_words(const struct traced_run *run, uint32_t position)
{
    const struct journal_entry *entry = journal_at(run->world->journal, position);
    return entry_starts(entry) ? start_words(run->texts, entry) : outline_sentence(run, position);
}
