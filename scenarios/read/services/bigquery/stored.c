#include "scenarios/read/services/stored.h"

#include "models/bigquery/bigquery.h"
#include "sim/core/outputs.h"
#include "sim/os/words.h"

#include <inttypes.h>

/* The model gives a row this name at its first update. */
static enum stored_event read_effect(struct text_pool *pool,
                                     const struct model_effect *effect,
                                     struct bytes value,
                                     struct stored_place *place)
{
    if (outputs_container_of(place->resource).size == place->resource.size) {
        place->resource = bytes_of_text(text_format(
            pool, "%s/rows/%" PRIu32, text_copy(pool, place->resource), effect->generation));
    }
    return stored_read_row_effect(pool, effect, value, place);
}

static bool is_job(const struct model_request *request)
{
    return request->method == NULL ||
           words_contain("InsertJob Query", bytes_of_text(request->method->name));
}

const struct stored_form stored_bigquery = {
    .service = &served_bigquery,
    .store = STORE_WAREHOUSE,
    .open = stored_open_row,
    .read_effect_or_null = read_effect,
    .own_member_or_null = BIGQUERY_NUMERIC_COLUMNS,
    .is_job_or_null = is_job,
};
