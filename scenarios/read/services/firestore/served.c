/* Serves Firestore over gRPC and REST. A stored document is a JSON object. */
#include "models/firestore/firestore.h"
#include "models/wire/rest/firestore.h"
#include "scenarios/read/services/service.h"
#include "sim/os/words.h"

static const struct served_api apis[] = {{.name = "google.firestore.v1.Firestore"}, {0}};

/* A document is named COLLECTION(ID). */
static struct bytes collection_of(struct bytes resource)
{
    return words_split(&resource, '(');
}

const struct served_service served_firestore = {
    .model = &firestore_model,
    .apis = apis,
    .host_variable = "FIRESTORE_EMULATOR_HOST",
    .host_prefix = "",
    .default_options = "{}",
    .write_methods = "Commit BatchWrite CreateDocument UpdateDocument DeleteDocument",
    .destination_segments = 4,
    .record_key = service_json_key,
    .record_field = service_json_field,
    .updates = UPDATES_ROWS,
    .retried_codes = PORT_CODE_BIT(PORT_RESOURCE_EXHAUSTED),
    .has_lock_waits = firestore_has_lock_waits,
    .table_of = collection_of,
    .rest_request = firestore_rest_request,
    .rest_response = firestore_rest_response,
};
