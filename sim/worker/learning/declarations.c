#include "sim/worker/learning/declarations.h"

#include "sim/os/questions.h"
#include "sim/os/words.h"
#include "sim/worker/learning/lines.h"

#include <strings.h>

/* NULL if the worker reads Kafka, or a subscription that is not described. */
static const struct described *settings_of(const struct learning *learning)
{
    const struct worker *worker = learning->worker;
    if (worker->terms.source == FEED_SUBSCRIPTION) {
        return described_find(worker->surroundings.subscriptions_or_null, learning->source);
    }
    return worker->terms.source == FEED_TOPIC ? NULL : &worker->surroundings.pushed;
}

static const char *bad_header(const struct learning *learning)
{
    const struct worker_terms *terms = &learning->worker->terms;
    for (uint32_t i = 0; i < terms->sample_count; i++) {
        for (uint32_t k = 0; k < terms->envelopes[i].attribute_count; k++) {
            const struct feed_attribute attribute = terms->envelopes[i].attributes[k];
            if (!url_is_header(attribute.name, attribute.value)) {
                return text_format(learning->texts,
                                   "%s: the attribute \"%s\" cannot be sent as an HTTP header",
                                   learning->flags->records,
                                   words_printable(learning->texts, attribute.name));
            }
        }
    }
    return NULL;
}

const char *declarations_misfit(const struct learning *learning)
{
    const struct worker *worker = learning->worker;
    const struct worker_flags *flags = learning->flags;
    if (worker->surroundings.run.problem_or_null != NULL) { /* the next run frees that text */
        return text_format(learning->texts, "%s", worker->surroundings.run.problem_or_null);
    }
    if (worker->terms.source == FEED_NONE) {
        return NULL;
    }
    const struct described *settings = settings_of(learning);
    if (flags->tasks != NULL && worker->terms.source != FEED_TASKS) {
        return text_format(
            learning->texts, "--tasks: it read %s before it listened on a port", learning->source);
    }
    if (worker->surroundings.pushed.is_event && worker->terms.source != FEED_FUNCTION) {
        return text_format(learning->texts,
                           "%s: it read %s before it listened on a port",
                           flags->event != NULL ? "--event"
                           : flags->no_retry    ? "--no-retry"
                                                : "--function",
                           learning->source);
    }
    if (worker->surroundings.setup.kafka.is_given && worker->terms.source != FEED_TOPIC) {
        return text_format(learning->texts,
                           "%s: kafka: the worker reads %s, which is no topic of Kafka",
                           flags->setup,
                           learning->source);
    }
    if (settings == NULL) {
        return flags->subscription == NULL
                   ? NULL
                   : text_format(learning->texts,
                                 "--subscription: it reads %s, which %s does not describe",
                                 learning->source,
                                 flags->subscription);
    }
    if (settings->unapplied_or_null != NULL) {
        return settings->unapplied_or_null;
    }
    const char *refusal = push_refusal(worker->push, learning->texts);
    if (refusal != NULL && learning->stored_count > 0) {
        return text_format(learning->texts,
                           "no verdict: in the trial run, without faults, it stored rows but "
                           "acknowledged none: %s",
                           refusal);
    }
    return settings->is_queue || settings->subscription.writes_metadata ||
                   worker->surroundings.event_or_null != NULL
               ? bad_header(learning)
               : NULL;
}

static void announce_setup(const struct learning *learning)
{
    struct text_pool *texts = learning->texts;
    if (learning->worker->resources.has_iceberg_table) {
        lines_ask(
            learning,
            (struct report_question){
                .id = "unjudged/iceberg-commits",
                .text =
                    "It writes an Iceberg table, whose data files count as stored before they are "
                    "committed. So a lost commit would not show. Is that checked elsewhere?",
                .remedy = "check the table's sink by itself (docs/sql.md)"});
    }
    for (const struct setup_entry *at = learning->worker->surroundings.setup.first; at != NULL;
         at = at->next) {
        if (at->kind == SETUP_PROGRAM && at->name[0] != '\0') {
            lines_limit(
                learning,
                "not judged",
                text_format(texts, "what it keeps in %s, which never fails or forgets", at->name));
        }
    }
}

static bool has_content_type(const struct described *settings)
{
    const struct described_header *at = settings->headers;
    while (at != NULL && strcasecmp(at->name, "Content-Type") != 0) {
        at = at->next;
    }
    return at != NULL;
}

/* A sample may be meant to fail, and the real deadline may be longer than the one that the check took. */
static void ask_about_deliveries(const struct learning *learning)
{
    const struct resources *resources = &learning->worker->resources;
    if (resources->has_dead_letters) {
        lines_ask(learning,
                  (struct report_question){
                      .id = "given-up/without-faults",
                      .text = "Messages went to the subscription's dead-letter topic without any "
                              "fault. Are those samples meant to fail?"});
    }
    if (resources->has_late_acks) {
        lines_ask(
            learning,
            (struct report_question){
                .id = "late-acks/without-faults",
                .text = "It acknowledged messages after their deadline without any fault, so "
                        "Pub/Sub may keep delivering them. Is it faster in production?",
                .remedy =
                    learning->flags->subscription == NULL
                        ? "if not, extend the leases, or give your deadline with --subscription"
                        : "if not, extend the leases, or raise ackDeadlineSeconds"});
    }
}

void declarations_announce(const struct learning *learning)
{
    const struct resources *resources = &learning->worker->resources;
    const struct described *settings = settings_of(learning);
    struct text_pool *texts = learning->texts;
    if (settings != NULL) {
        lines_say("settings", described_summary(texts, settings));
        questions_add_all(texts, &learning->worker->hosted->type.questions, settings->questions);
    }
    if (settings != NULL && settings->function.concurrency != 0 &&
        !settings->function.is_described) {
        lines_limit(learning,
                    "function",
                    text_format(texts,
                                "settings other than %s; --function gives yours",
                                described_summary(texts, settings)));
    }
    if (settings != NULL && settings->queue.has_part_of_request && !settings->queue.has_request &&
        !has_content_type(settings)) {
        lines_limit(learning,
                    "headers",
                    "each task has the Content-Type application/json, which Cloud Tasks does not "
                    "add; give the task's own headers and url in its httpRequest");
    }
    if (learning->worker->surroundings.unjudged_services[0] != '\0') {
        lines_detail(learning,
                     "accepted",
                     text_format(texts,
                                 "what it sends to %s; that is no output or dead letter",
                                 learning->worker->surroundings.unjudged_services));
    }
    ask_about_deliveries(learning);
    if (resources_queried_table(resources) != NULL) {
        lines_detail(
            learning,
            "created",
            text_format(texts,
                        "%s, empty and with the columns of --schema (--setup can give it rows)",
                        words_printable(texts, bytes_of_text(resources_queried_table(resources)))));
    }
    announce_setup(learning);
}
