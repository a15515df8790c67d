#include "sim/hosted/observers/call_sites.h"

#include "reports/story/journal/transcript.h"
#include "sim/core/link/call_site.h"

#include <inttypes.h>

/* The replies that no request has taken yet are kept in lists, under their port or method. */
static const char *key_of_port(struct hosted *hosted, json_int_t port)
{
    return text_format(&hosted->scratch, "%" PRIu16, (uint16_t)port);
}

/* The lines stand beside the journal too. */
static void add_action(struct hosted *hosted, const char *method_or_null, const char *code_or_null)
{
    const char *text = text_format(&hosted->scratch,
                                   "%s%s at %s",
                                   method_or_null != NULL ? "calls " : "writes to its connection",
                                   method_or_null != NULL ? method_or_null : "",
                                   code_or_null != NULL ? code_or_null : "an unknown line");
    transcript_add_action(hosted->run.world,
                          (struct action){hosted->run.now, .text = bytes_of_text(text)});
}

/* One request can take several writes to a socket. A gRPC call that has not arrived by the time of a
 * later one has failed in the client. */
void call_sites_hear(struct hosted *hosted, json_t *reply)
{
    json_t **waiting = &hosted->run.call_sites_or_null;
    *waiting = *waiting == NULL ? json_object() : *waiting;
    const char *method = json_string_value(json_object_get(reply, "method"));
    const char *key = method != NULL
                          ? method
                          : key_of_port(hosted, json_integer_value(json_object_get(reply, "port")));
    json_t *list = json_object_get(*waiting, key);
    json_t *now = json_integer((json_int_t)hosted->run.now);
    const bool is_same_request = method == NULL && json_array_size(list) > 0;
    if (!is_same_request && !hosted->run.is_cleaning_up && hosted->run.world != NULL) {
        add_action(hosted, method, json_string_value(json_object_get(reply, "code")));
    }
    if (method == NULL || !json_equal(now, json_object_get(json_array_get(list, 0), "at"))) {
        list = json_array();
        (void)json_object_set_new(*waiting, key, list);
    }
    (void)json_object_set_new(reply, "at", now);
    (void)json_array_append(list, reply);
}

void call_sites_name(struct hosted_operator *op, uint16_t port, struct port_envelope *envelope)
{
    json_t *waiting = op->hosted->run.call_sites_or_null;
    if (envelope->kind != PORT_CALL && envelope->kind != PORT_STREAM_SEND) {
        return;
    }
    json_t *list = json_object_get(waiting, key_of_port(op->hosted, port));
    if (json_array_size(list) == 0 && envelope->kind == PORT_CALL) {
        list = json_object_get(waiting, envelope->method->name);
    }
    const char *code = json_string_value(json_object_get(json_array_get(list, 0), "code"));
    if (code != NULL) {
        calls_name_code(&op->run.calls, code, envelope);
        (void)json_array_remove(list, 0);
    }
}

void call_sites_post(struct hosted *hosted)
{
    const struct world *world = hosted->run.world;
    for (const struct call_site *site = call_site_first(world); site != NULL;
         site = site->next_or_null) {
        struct seen_site seen = {.label = site_label_of(site),
                                 .call = site->call,
                                 .seed = world->choice->identity,
                                 .request_count = world->kind_counts[WIRE_ISSUED]};
        for (; seen.choice_count < site->choice_count && seen.choice_count < SEEN_SITE_CHOICES_MAX;
             seen.choice_count++) {
            seen.choices[seen.choice_count] = world->choice->recorded.entries[seen.choice_count];
        }
        board_add_site(hosted->board, &seen);
    }
}
