#define _GNU_SOURCE /* NOLINT(bugprone-reserved-identifier,readability-identifier-naming): environ */
#include "sim/worker/learning/listed_topics.h"

#include "models/kafka/kafka_reads.h"
#include "models/wire/frames/protocol.h"
#include "sim/os/words.h"

#include <ctype.h>
#include <unistd.h>

#define OFFERED_MAX 100u

struct offer {
    struct text_pool *texts;
    struct bytes *names;
    uint32_t count;
};

static void add_name(struct offer *offer, struct bytes name)
{
    /* A number may be a time, which would differ in a replay. */
    bool is_new = offer->count < OFFERED_MAX && kafka_is_legal_topic(name) && isalpha(name.data[0]);
    for (uint32_t i = 0; i < offer->count && is_new; i++) {
        is_new = !bytes_equal(offer->names[i], name);
    }
    if (is_new) {
        offer->names[offer->count++] = bytes_of_text(text_copy(offer->texts, name));
    }
}

static void add_words(struct offer *offer, struct bytes text)
{
    for (size_t start = 0, end = 0; start < text.size; start = ++end) {
        while (end < text.size && (isalnum(text.data[end]) || text.data[end] == '.' ||
                                   text.data[end] == '_' || text.data[end] == '-')) {
            end++;
        }
        add_name(offer, (struct bytes){text.data + start, end - start});
    }
}

bool listed_topics_offer(struct learning *learning)
{
    struct resources *resources = &learning->worker->resources;
    const struct bytes output = learning->furthest.output;
    const struct worker_routes *routes = learning->routes;
    const bool has_missed = (routes->output_count == 0 && routes->unmarked_or_null == NULL) ||
                            frame_find(output, "unknown topic") < output.size;
    /* Flink's connector lists topics only to match a pattern. */
    if (!resources->has_listed_topics || !has_missed || learning->flags->job_or_null != NULL) {
        return false;
    }
    struct offer offer = {
        learning->texts, text_memory(learning->texts, OFFERED_MAX, sizeof(struct bytes)), 0};
    const char *const flags[] = {learning->flags->destination, learning->flags->dead_letters};
    for (size_t i = 0; i < ARRAY_COUNT(flags); i++) {
        add_words(&offer, bytes_of_text(flags[i] != NULL ? flags[i] : ""));
    }
    /* Other variables may hold secrets, which must not become names. */
    for (char **variable = environ; *variable != NULL; variable++) {
        struct bytes value = bytes_of_text(*variable);
        const struct bytes name = words_split(&value, '=');
        add_words(&offer, frame_find(name, "topic") < name.size ? value : ((struct bytes){0}));
    }
    for (const char *const *word = learning->worker->command.words + 1; *word != NULL; word++) {
        add_words(&offer, bytes_of_text(strchr(*word, '/') == NULL ? *word : ""));
    }
    if (offer.count < resources->offered_topics.count) {
        return false; /* the output's words have been offered too */
    }
    if (offer.count == resources->offered_topics.count) { /* they come last, since they are many */
        add_words(&offer, output);
    }
    const bool has_grown = offer.count > resources->offered_topics.count;
    resources->offered_topics = (struct port_texts){offer.names, offer.count};
    return has_grown;
}
