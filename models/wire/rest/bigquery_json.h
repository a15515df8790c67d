/* BigQuery's tables, datasets and job configurations as the JSON of its REST API, by their field tables. */
#ifndef MODELS_WIRE_REST_BIGQUERY_JSON_H
#define MODELS_WIRE_REST_BIGQUERY_JSON_H

#include "models/wire/served.h"
#include "sinks/port/bigquery.h"

/* What Google's APIs call a value of one of the port's enums. */
struct bigquery_name {
    const char *text;
    const char *alias;
    uint32_t number; /* in the Storage Write API */
};

extern const struct bigquery_name bigquery_type_names[BIGQUERY_FIELD_TYPE_END];
extern const struct bigquery_name bigquery_mode_names[BIGQUERY_FIELD_MODE_END];

struct bigquery_reading {
    struct text_pool *scratch;
    const char *error_or_null; /* the first one */
    uint32_t depth;            /* private */
    uint32_t message_count;    /* private */
};

/* Members that the table lacks are ignored. After an error the result must not be used. */
void *bigquery_from_json(struct bigquery_reading *reading,
                         const struct port_message *message,
                         json_t *json);
json_t *bigquery_to_json(const struct port_message *message, const void *value);

/* A copy of a string; empty for any other value. */
struct bytes bigquery_json_text(struct text_pool *scratch, json_t *json);

#endif
