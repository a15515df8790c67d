#include "sim/worker/apis/responder.h"

#include "models/values/json_span.h"
#include "models/wire/frames/http.h"
#include "sim/core/outputs.h"
#include "sim/os/words.h"
#include "sim/worker/apis/body.h"
#include "sim/worker/instance.h"
#include "sinks/base/base64.h"

#include <inttypes.h>

#define REJECTED_HEADER "Sinkproof-Rejected-Items"

/* The positions are separated by spaces. */
struct sorted_items {
    const char *failed;
    const char *rejected;
    struct bytes row;
};

static struct sorted_items sort_items(struct api_server *server,
                                      struct text_pool *texts,
                                      const struct setup_entry *entry,
                                      struct bytes request)
{
    const struct bytes row = api_request_row(request);
    const struct bytes list = api_body_items(texts, row, entry->response.items_or_null);
    const char *failed = text_copy(texts, http1_header(request, HTTP_FAILED_ITEMS_HEADER));
    const char *table = mirror_plain_name(texts, http1_header(request, API_TABLE_HEADER));
    struct sorted_items sorted = {failed, "", row};
    if (list.size == 0) {
        return sorted;
    }
    struct buffer kept = {0};
    buffer_append(&kept, (struct bytes){row.data, (size_t)(list.data - row.data) + 1});
    const size_t empty_size = kept.size;
    uint32_t index = 0;
    for (struct bytes rest = list, item = {0}; span_next_item(&rest, &item); index++) {
        const char *position = text_format(texts, "%" PRIu32, index);
        if (words_contain(failed, bytes_of_text(position))) {
            continue;
        }
        if (outputs_may_reject(server->env) &&
            outputs_rejects(server->env, bytes_of_text(table), item)) {
            sorted.rejected = text_format(texts, "%s %s", sorted.rejected, position);
        } else {
            buffer_append(&kept, bytes_of_text(kept.size == empty_size ? "" : ","));
            buffer_append(&kept, item);
        }
    }
    const bool keeps_any = kept.size > empty_size;
    buffer_append(&kept, frame_from(row, (size_t)(list.data - row.data) + list.size - 1));
    sorted.row = frame_keep(texts, &kept);
    sorted.row.size = keeps_any ? sorted.row.size : 0;
    return sorted;
}

/* A history keeps the response as text. */
static struct bytes exchange(struct api_server *server,
                             struct text_pool *texts,
                             const struct setup_entry *entry,
                             struct bytes request)
{
    struct worker *worker = server->worker;
    struct bytes response = {0};
    if (worker_history_is_live(&worker->history)) {
        const struct worker_clock clock = {
            .now = world_now(server->env->world), .seed = 1, .wall_shift = server->wall_shift};
        response = side_programs_ask(
            worker->sides_or_null, entry->response.program_or_null, clock, request, texts);
    }
    uint8_t *text = text_memory(texts, base64_size(response.size) + 1, 1);
    const char *kept = worker_history_text(
        &worker->history, SIGHT_SERVER, texts, (const char *)base64_encode(response, text).data);
    const struct bytes encoded = bytes_of_text(kept == NULL ? "" : kept);
    return base64_decode(encoded, text_memory(texts, encoded.size + 1, 1), &response)
               ? response
               : (struct bytes){0};
}

struct api_answer api_responder_ask(struct api_server *server,
                                    struct text_pool *texts,
                                    const struct setup_entry *entry,
                                    struct bytes request)
{
    const struct sorted_items items = sort_items(server, texts, entry, request);
    const char *headers = text_format(texts,
                                      HTTP_FAILED_ITEMS_HEADER ": %s\r\n" REJECTED_HEADER ":%s\r\n",
                                      items.failed,
                                      items.rejected);
    const struct bytes response = exchange(
        server, texts, entry, http1_with_headers(texts, api_request_original(request), headers));
    uint64_t status = 0;
    if (!frame_number(http1_word(response, 1), 10, &status)) {
        return (struct api_answer){.response =
                                       BYTES_LITERAL("HTTP/1.1 502 \r\n" HTTP_WHY_HEADER
                                                     ": the program of --setup gave no response\r\n"
                                                     "Content-Length: 0\r\n\r\n")};
    }
    const char *why =
        items.rejected[0] != '\0' ? text_format(texts, "items rejected:%s", items.rejected)
        : items.failed[0] != '\0' ? text_format(texts, "items failed: %s", items.failed)
                                  : NULL;
    const struct bytes whole = http1_with_body(texts, response, http1_body(texts, response));
    return (struct api_answer){
        why == NULL
            ? whole
            : http1_with_headers(texts, whole, text_format(texts, HTTP_WHY_HEADER ": %s\r\n", why)),
        status < 300 ? items.row : (struct bytes){0}};
}
