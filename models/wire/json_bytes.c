#include "models/wire/json_bytes.h"

#include "sinks/base/base64.h"

#include <stdlib.h>

json_t *json_of_bytes(struct text_pool *texts, struct bytes text)
{
    json_t *string = json_stringn(text.size == 0 ? "" : (const char *)text.data, text.size);
    if (string != NULL) {
        return string;
    }
    char *encoded = text_memory(texts, base64_size(text.size) + 1, 1);
    (void)base64_encode(text, (uint8_t *)encoded);
    return json_string(encoded);
}

const char *json_to_text(struct text_pool *texts, json_t *value)
{
    char *dumped = json_dumps(value, JSON_COMPACT | JSON_ENCODE_ANY);
    CHECK(dumped != NULL);
    const char *text = text_copy(texts, bytes_of_text(dumped));
    free(dumped);
    json_decref(value);
    return text;
}
