/* Buffer accounting and decompression. */
#include "models/wire/net/edge.h"

#include "models/wire/decompress.h"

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
    const enum codec codec = decompress_is_gzip(compressed) ? CODEC_GZIP : CODEC_ZLIB;
    const enum err err =
        decompress_append(codec, compressed, plain->size + EDGE_MESSAGE_MAX, plain);
    return err == ERR_OK || err == ERR_LIMIT ? err : ERR_CORRUPT;
}
