/* Serves Cloud Storage. Only the objects of a destination hold records; others wait for load jobs. */
#include "models/storage/storage.h"
#include "models/wire/rest/storage.h"
#include "scenarios/read/services/service.h"

static const struct served_api no_apis[] = {{0}};

const struct served_service served_storage = {
    .model = &storage_model,
    .apis = no_apis,
    .host_variable = "STORAGE_EMULATOR_HOST",
    .host_prefix = "http://",
    .default_options = "{}",
    .write_methods = "WriteObject ComposeObject RewriteObject",
    .destination_segments = 2,
    .record_key = service_json_key,
    .record_field = service_json_field,
    .destination_scheme = "gs://",
    .destination_advice =
        "objects in Cloud Storage are judged only with --destination gs://BUCKET/PATH",
    .rest_request = storage_rest_request,
    .rest_reply = storage_rest_reply,
};
