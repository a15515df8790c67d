/* The settings of a function that concern delivery, in both generations:
 * https://github.com/googleapis/googleapis/blob/master/google/cloud/functions/v2/functions.proto
 * The others describe its build, its network and its resources. */
#include "scenarios/read/workers/descriptions/described.h"
#include "scenarios/read/workers/descriptions/document_google.h"
#include "scenarios/read/workers/descriptions/settings.h"
#include "sim/os/words.h"

#include <string.h>

#define TIMEOUT_S_MAX   3600
#define CONCURRENCY_MAX 1000

/* Each generation has a few of these, and no other resource has any. */
static bool is_function(struct document *file, const struct document_node *node)
{
    bool is = false;
    for (const struct document_node *at = document_first(file, node, DOCUMENT_MAPPING); at != NULL;
         at = at->next) {
        is |=
            words_contain("serviceConfig buildConfig eventTrigger httpsTrigger entryPoint timeout",
                          bytes_of_text(at->key));
    }
    return is;
}

/* The first generation has a duration, which Terraform gives in seconds. */
static void
read_limits(struct document *file, const struct document_node *node, struct described *source)
{
    const struct document_node *service = document_get(file, node, "serviceConfig");
    const struct document_node *timeout = settings_get(file, node, "timeout");
    int32_t seconds = (int32_t)(FUNCTION_TIMEOUT_DEFAULT / NANOS_PER_S);
    int32_t concurrency = 1;
    const bool is_number = timeout != NULL && strchr(timeout->text, 's') == NULL;
    document_integer(file,
                     is_number ? timeout : settings_get(file, service, "timeoutSeconds"),
                     1,
                     TIMEOUT_S_MAX,
                     &seconds);
    source->function.timeout = SECONDS(seconds);
    document_duration(file,
                      is_number ? NULL : timeout,
                      SECONDS(1),
                      SECONDS(TIMEOUT_S_MAX),
                      &source->function.timeout);
    document_integer(file,
                     settings_get(file, service, "maxInstanceRequestConcurrency"),
                     1,
                     CONCURRENCY_MAX,
                     &concurrency);
    source->function.concurrency = (uint32_t)concurrency;
}

/* Without a policy, a failed event is not retried. */
static void
read_trigger(struct document *file, const struct document_node *trigger, struct described *source)
{
    const struct document_node *policy = settings_get(file, trigger, "retryPolicy");
    const struct document_node *retry =
        document_get(file, document_get(file, trigger, "failurePolicy"), "retry");
    const char *name = "";
    document_line(file, policy, &name);
    if (policy != NULL &&
        !words_contain("RETRY_POLICY_UNSPECIFIED RETRY_POLICY_DO_NOT_RETRY RETRY_POLICY_RETRY 1 2",
                       bytes_of_text(name))) {
        document_refuse(file, policy, "expected RETRY_POLICY_RETRY or RETRY_POLICY_DO_NOT_RETRY");
    }
    source->function.has_trigger = trigger != NULL;
    source->function.retries = words_contain("RETRY_POLICY_RETRY 2", bytes_of_text(name)) ||
                               (retry != NULL && strcmp(retry->text, "false") != 0);
    const char *type = "";
    document_line(file, settings_get(file, trigger, "eventType"), &type);
    /* The types of the first generation are not those of CloudEvents. */
    source->function.event_or_null =
        strncmp(type, "google.cloud.", strlen("google.cloud.")) == 0 ? type : NULL;
}

void described_function(struct document *document,
                        const struct document_node *all,
                        struct described *source)
{
    const struct document_node *node = document_resources(
        document, all, "google_cloudfunctions2_function google_cloudfunctions_function");
    if (node != NULL && node->next != NULL) {
        document_refuse(document, node->next, "a second function; allowed: one");
    } else if (node != NULL && !is_function(document, node)) {
        document_refuse(document, node, "expected what gcloud functions describe prints");
    }
    source->function.is_described = true;
    read_limits(document, node, source);
    read_trigger(document, document_get(document, node, "eventTrigger"), source);
}
