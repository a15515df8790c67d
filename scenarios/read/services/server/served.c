/* A real server's connections are read by models/wire/frames, and a stored row is a JSON object. */
#include "scenarios/read/services/server/model.h"
#include "scenarios/read/services/service.h"

static const struct served_api apis[] = {{.name = "server"}, {0}};

static struct stored_field
record_field(struct text_pool *scratch, struct bytes value, const char *field)
{
    return served_postgres.record_field(scratch, value, field);
}

const struct served_service served_server = {
    .model = &relay_model,
    .apis = apis,
    .host_variable = "",
    .host_prefix = "",
    .default_options = "{\"ddl\": \"" RELAY_NO_TABLES "\", \"kills\": true}",
    .write_methods = "RoundTrip",
    .destination_segments = 1,
    .record_key = service_json_key,
    .record_field = record_field,
    .updates = UPDATES_ROWS,
    .has_lock_waits = relay_model_has_lock_waits,
};
