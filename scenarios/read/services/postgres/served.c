/* Serves PostgreSQL. Its connections are read by models/wire/postgres, and a stored row is a JSON object. */
#include "models/postgres/postgres.h"
#include "scenarios/read/services/service.h"

static const struct served_api apis[] = {{.name = "postgres"}, {0}};

static struct stored_field
record_field(struct text_pool *scratch, struct bytes value, const char *field)
{
    struct stored_field found = service_json_field(scratch, value, field);
    const uint8_t first = found.data.size == 0 ? 0 : found.data.data[0];
    found.is_numeric = first == '-' || (first >= '0' && first <= '9');
    return found;
}

const struct served_service served_postgres = {
    .model = &postgres_model,
    .apis = apis,
    .host_variable = "SINKPROOF_POSTGRES_URL",
    .host_prefix = "postgresql://sinkproof@",
    .default_options = "{}",
    .write_methods = "RoundTrip",
    .destination_segments = 1,
    .record_key = service_json_key,
    .record_field = record_field,
    .create_by_statements = postgres_create,
    .has_lock_waits = postgres_has_lock_waits,
    .updates = UPDATES_ROWS,
};
