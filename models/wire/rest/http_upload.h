/* The upload protocols that BigQuery and Cloud Storage share. Bytes may be hostile.
 * https://docs.cloud.google.com/storage/docs/performing-resumable-uploads */
#ifndef MODELS_WIRE_REST_HTTP_UPLOAD_H
#define MODELS_WIRE_REST_HTTP_UPLOAD_H

#include "models/wire/served.h"

/* A multipart body (RFC 2046). */
struct multipart {
    struct bytes rest; /* private, as the others */
    struct bytes boundary;
    bool has_crlf;
    bool is_closed; /* read: the last delimiter was seen */
};

/* False: the content type has no boundary, or the body does not contain it. */
bool multipart_open(struct multipart *parts, struct bytes content_type, struct bytes body);

/* The content of the next part, without its headers. False at the end, or if the body is cut off. */
bool multipart_next(struct multipart *parts, struct bytes *content);

/* Split a multipart upload. False: it has not exactly these two parts. */
bool upload_split(const struct http_request *request, struct bytes *metadata, struct bytes *media);

/* The body of a request to a resumable upload. An empty one asks how much has arrived. */
struct upload_chunk {
    uint64_t offset;
    bool is_last;
};

/* False: the Content-Range is malformed, or does not fit the body's size. */
bool upload_read_range(struct bytes content_range, size_t size, struct upload_chunk *chunk);

/* In the context of a call: the client wants 200 and a header in place of status 308. */
#define UPLOAD_NO_308 (UINT64_C(1) << 62)
uint64_t upload_context(const struct http_request *request);

/* The responses to the start of an upload, and to a chunk that does not finish it. */
struct http_response upload_started(struct text_pool *scratch, const char *path, struct bytes id);
struct http_response
upload_incomplete(struct text_pool *scratch, uint64_t persisted_size, uint64_t context);

#endif
