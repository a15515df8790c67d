/* The HTTP calls of the Java host's FileSystem. A file may hold any bytes. They are kept
 * in pieces, called lines, that end with a newline or with the end of a Write.
 *
 * A call is POST /files/v1/METHOD. Its body is a line with the path, a line with the method's number
 * or second path, and for Write the lines to write. For Rename, a third line "hdfs" asks for its rules.
 * The response to Stat is the number of lines, to List a path on each line, to Read the file, and to a
 * failed call the name of its status. GetStatus and ListStatus give lines of "KIND SIZE TIME PATH". */
#include "models/wire/rest/files.h"

#include "models/wire/rest/http_route.h"
#include "sim/os/words.h"
#include "sinks/port/files.h"

#include <inttypes.h>

#define LINES_MAX     (UINT32_C(1) << 20) /* in one call */
#define PATH_SIZE_MAX 4096u

/* False unless the text is a decimal number of 32 bits. */
static bool parse_count(struct bytes text, uint64_t *count)
{
    *count = 0;
    for (size_t i = 0; i < text.size; i++) {
        const uint8_t digit = (uint8_t)(text.data[i] - '0');
        *count = *count * 10 + digit;
        if (digit > 9 || *count > UINT32_MAX) {
            return false;
        }
    }
    return text.size > 0;
}

/* False if there are too many. */
static bool split_lines(struct text_pool *scratch, struct bytes text, struct port_list *lines)
{
    uint32_t count = 0;
    for (struct bytes rest = text; rest.size > 0; count++) {
        if (count == LINES_MAX) {
            return false;
        }
        (void)words_split(&rest, '\n');
    }
    const void **items = text_memory(scratch, count + 1, sizeof(*items));
    for (uint32_t i = 0; i < count; i++) {
        struct bytes line = text;
        (void)words_split(&text, '\n');
        line.size -= text.size;
        items[i] = POOL_NEW(scratch, struct files_line, .value = line);
    }
    *lines = (struct port_list){items, count};
    return true;
}

static void read_arguments(struct text_pool *scratch, struct bytes body, struct rest_call *call)
{
    const struct port_method *method = call->method;
    const struct bytes path = words_split(&body, '\n');
    const struct bytes argument = words_split(&body, '\n');
    uint64_t count = 0;
    struct port_list lines = {0};
    call->resource = path;
    if (path.size > PATH_SIZE_MAX || argument.size > PATH_SIZE_MAX) {
        call->error_or_null = "a path may have 4,096 bytes";
    } else if ((method == &files_write_method || method == &files_truncate_method) &&
               !parse_count(argument, &count)) {
        call->error_or_null = "the second line of the body must be a number of lines";
    } else if (method == &files_write_method) {
        call->error_or_null =
            split_lines(scratch, body, &lines) ? NULL : "a Write may have 1,048,576 lines";
        call->payload = POOL_NEW(
            scratch, struct files_write_request, .path = path, .offset = count, .lines = lines);
    } else if (method == &files_truncate_method) {
        call->payload =
            POOL_NEW(scratch, struct files_truncate_request, .path = path, .lines = count);
    } else if (method->request == &files_move_request_message) {
        const uint32_t rules = words_equal(body, "hdfs") ? FILES_RENAME_HDFS : FILES_RENAME_NATIVE;
        call->payload = POOL_NEW(scratch,
                                 struct files_move_request,
                                 .from = path,
                                 .to = argument,
                                 .replace = method == &files_copy_method,
                                 .rules = rules);
    } else if (method == &files_create_method) {
        call->payload = POOL_NEW(scratch, struct files_create_request, .path = path);
    } else if (method == &files_list_method) {
        call->payload = POOL_NEW(scratch, struct files_list_request, .prefix = path);
    } else {
        CHECK(method->request == &files_path_request_message);
        call->payload = POOL_NEW(scratch, struct files_path_request, .path = path);
    }
}

struct rest_call files_rest_request(struct text_pool *scratch, const struct http_request *request)
{
    struct rest_call call = {0};
    struct bytes name = request->path;
    if (!words_equal(request->verb, "POST") || !words_skip(&name, "/files/v1/")) {
        return call;
    }
    for (uint16_t i = 0; i < files_service.method_count; i++) {
        if (words_equal(name, files_service.methods[i]->name)) {
            call.method = files_service.methods[i];
            call.sender = http_parameter(scratch, request->query, "sender");
            read_arguments(scratch, request->body, &call);
        }
    }
    return call;
}

static struct bytes join_lines(struct text_pool *scratch, struct port_texts lines)
{
    size_t size = 0;
    for (uint32_t i = 0; i < lines.count; i++) {
        size += lines.items[i].size + 1;
    }
    struct byte_writer writer;
    byte_writer_init(&writer, text_memory(scratch, size + 1, 1), size);
    for (uint32_t i = 0; i < lines.count; i++) {
        byte_writer_bytes(&writer, lines.items[i]);
        byte_writer_u8(&writer, '\n');
    }
    return byte_writer_view(&writer);
}

static struct bytes join_entries(struct text_pool *scratch, struct port_list entries)
{
    struct bytes *lines = text_memory(scratch, entries.count + (size_t)1, sizeof(*lines));
    for (uint32_t i = 0; i < entries.count; i++) {
        const struct files_entry *entry = entries.items[i];
        lines[i] = bytes_of_text(text_format(scratch,
                                             "%s %" PRIu64 " %" PRIu64 " %s",
                                             entry->is_directory ? "directory" : "file",
                                             entry->size,
                                             entry->modified_ms,
                                             text_copy(scratch, entry->path)));
    }
    return join_lines(scratch, (struct port_texts){lines, entries.count});
}

struct http_response files_rest_reply(struct text_pool *scratch,
                                      const struct port_answer *answer,
                                      const struct rpc_status *status,
                                      uint64_t context)
{
    (void)context;
    struct http_response response = {.status = service_http_status((enum port_code)status->code),
                                     .headers = BYTES_LITERAL("Content-Type: text/plain\n")};
    if (status->code != PORT_OK) {
        response.body = bytes_of_text(port_code_name((uint32_t)status->code));
    } else if (answer->method == &files_stat_method) {
        const struct files_stat_response *stat = answer->payload;
        response.body = bytes_of_text(text_format(scratch, "%" PRIu64, stat->lines));
    } else if (answer->method == &files_list_method) {
        const struct files_list_response *list = answer->payload;
        response.body = join_lines(scratch, list->paths);
    } else if (answer->method == &files_read_method) {
        const struct files_read_response *read = answer->payload;
        response.body = read->data;
    } else if (answer->method->response == &files_status_response_message) {
        const struct files_status_response *found = answer->payload;
        response.body = join_entries(scratch, found->entries);
    }
    return response;
}
