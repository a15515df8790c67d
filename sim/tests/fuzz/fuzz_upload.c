/* Any HTTP request is a call of BigQuery, Cloud Storage or S3 that can be sent, an error, or for none of them.
 * As a call of another API, or as an e-mail, its body becomes a JSON object.
 * The input has the verb, the target and the headers on a line each, then the body. */
#include "models/values/json_span.h"
#include "models/wire/mail.h"
#include "models/wire/rest/s3.h"
#include "scenarios/read/services/service.h"
#include "sim/os/words.h"
#include "sim/tests/fuzz/target.h"
#include "sim/worker/apis/body.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const struct served_service *const services[] = {&served_bigquery, &served_storage};
    struct text_pool scratch = {0};
    struct http_request request = {.body = {data, size}};
    request.verb = words_split(&request.body, '\n');
    request.query = words_split(&request.body, '\n');
    request.path = words_split(&request.query, '?');
    request.headers = words_split(&request.body, '\n');
    for (size_t i = 0; i < ARRAY_COUNT(services); i++) {
        const struct rest_call call = services[i]->rest_request(&scratch, &request);
        if (call.method != NULL && call.error_or_null == NULL) {
            (void)service_encode(&scratch, call.method->request, call.payload);
        }
    }
    const struct rest_call s3 = s3_request(&scratch, &request).rest;
    if (s3.method != NULL) {
        (void)service_encode(&scratch, s3.method->request, s3.payload);
    }
    const char *row = api_body_of_http(&scratch, request.headers, request.body);
    CHECK(span_is(span_parse(bytes_of_text(row)), '{'));
    CHECK(span_is(span_parse(mail_as_json(&scratch, request.verb, request.body)), '{'));
    text_pool_fini(&scratch);
    return 0;
}
