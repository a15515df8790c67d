/* Buffer accounting and decompression. */
#define ZLIB_CONST
#include "scenarios/src/run/edge/net/edge.h"

#include <zlib.h>

#define INFLATE_STEP  65536u
#define DETECT_HEADER 32 /* added to the window bits: gzip or zlib */

void edge_input(struct edge *edge, struct input input)
{
    input.time = edge->now;
    edge->take(edge->context, &input);
}

void edge_refused(struct edge *edge, const char *why)
{
    edge_input(edge, (struct input){.kind = INPUT_REFUSED, .data = bytes_of_text(why)});
}

bool edge_flush(struct edge *edge)
{
    return edge->flush == NULL || edge->flush(edge->context);
}

bool edge_buffer(struct edge *edge, struct buffer *buffer, struct bytes data)
{
    if (data.size > EDGE_BUFFERED_MAX - edge->buffered) {
        return false;
    }
    edge->buffered += data.size;
    buffer_append(buffer, data);
    return true;
}

void edge_release(struct edge *edge, struct buffer *buffer)
{
    edge->buffered -= buffer->size;
    buffer_fini(buffer);
}

enum err edge_inflate(struct bytes compressed, struct buffer *plain)
{
    z_stream stream = {.next_in = compressed.data, .avail_in = narrow_u32(compressed.size)};
    int result = inflateInit2(&stream, MAX_WBITS + DETECT_HEADER);
    while (result == Z_OK && stream.total_out <= EDGE_MESSAGE_MAX) {
        stream.next_out = buffer_extend(plain, INFLATE_STEP);
        stream.avail_out = INFLATE_STEP;
        result = inflate(&stream, Z_NO_FLUSH);
        plain->size -= stream.avail_out;
    }
    (void)inflateEnd(&stream);
    if (stream.total_out > EDGE_MESSAGE_MAX) {
        return ERR_LIMIT;
    }
    return result == Z_STREAM_END && stream.avail_in == 0 ? ERR_OK : ERR_CORRUPT;
}
