/* The settings of a worker's source, from what `gcloud ... describe` prints as YAML or JSON. */
#ifndef SCENARIOS_READ_WORKERS_DESCRIPTIONS_DESCRIBED_H
#define SCENARIOS_READ_WORKERS_DESCRIPTIONS_DESCRIBED_H

#include "models/cloudtasks/retry.h"
#include "models/pubsub/retry.h"
#include "scenarios/read/workers/descriptions/document.h"
#include "scenarios/read/workers/descriptions/url.h"

#define QUEUE_ATTEMPTS_DEFAULT   100
#define FUNCTION_TIMEOUT_DEFAULT SECONDS(60)
#define PUBSUB_EVENT_TYPE        "google.cloud.pubsub.topic.v1.messagePublished"

struct described_header {
    const char *name;
    const char *value;
    bool is_of_queue;                    /* so it overrides that of a task */
    const struct described_header *next; /* which this one overrides, if they have the same name */
};

/* A subscription or a queue. A text that was not given is empty. */
struct described {
    bool is_queue;
    const char *name;
    nanos deadline;  /* of an acknowledgement or a dispatch; 0: the default */
    nanos retention; /* of a message or task; 0: the default */
    bool is_event;   /* Eventarc sends it */
    bool is_sent_once;
    /* The problem with one subscription of several, which matters only if the worker reads that one. */
    const char *unapplied_or_null;
    const struct report_question *questions; /* about the settings that are not applied */
    /* The requests of a push subscription or a queue. */
    struct url url;
    const char *method;
    const struct described_header *headers;
    const char *token_email; /* empty: they have no OIDC token */
    const char *token_audience;
    bool has_declared_token;
    struct {
        const char *topic;
        const char *filter;
        const char *dead_letter_topic;
        struct pubsub_retry retry;
        nanos idle_max;     /* before it expires; 0: not given; TIME_NEVER: never */
        bool is_own;        /* its endpoint is not Eventarc's, so its settings decide on retries */
        bool is_plain_push; /* and that is no function, so it gets no headers of an event */
        bool is_ordered;
        bool is_exactly_once;
        bool is_unwrapped;
        bool writes_metadata;
    } subscription;
    struct {
        struct cloudtasks_retry retry;
        bool has_retries;         /* they were given */
        bool has_request;         /* a whole task was described, with all its headers */
        bool has_part_of_request; /* one without a name or URL, which may leave headers out */
        bool is_for_app_engine;
        bool has_access_token; /* in place of an OIDC token */
        int32_t concurrency;   /* 0: no limit */
        int32_t burst;
        nanos interval; /* between dispatches, beyond the burst */
    } queue;
    struct {
        bool is_described;
        nanos timeout;
        uint32_t concurrency; /* of one instance; 0: the worker is no function */
        bool has_trigger;     /* events invoke it */
        bool retries;
        const char *event_or_null;
    } function;
    const struct described *next;
};

/* The settings without a file. Such a queue never gives a task up. */
struct described described_default(bool is_queue);

/* One subscription, or a list of them. NULL after a problem. */
const struct described *described_subscriptions(struct document *document,
                                                const struct document_node *all);

/* Add the settings of a queue, of one of its tasks, or of both. Its url is that of the tasks. `chosen` names
 * an entry of App Engine's queue.yaml, or is empty. */
void described_queue(struct document *document,
                     const struct document_node *all,
                     const char *chosen,
                     struct described *queue);

/* Add the settings of the function that the source invokes. */
void described_function(struct document *document,
                        const struct document_node *all,
                        struct described *source);

/* The subscription with the same id, in any project, or one without a name; else NULL. */
const struct described *described_find(const struct described *first_or_null, const char *name);

/* The last segment of a resource's name. */
const char *described_id(const char *name);

nanos described_deadline(const struct described *source);

/* The settings that take effect, as a phrase. */
const char *described_summary(struct text_pool *texts, const struct described *source);

#endif
