/* Serves the file system model to the Java host's FileSystem. */
#include "models/two_phase/target.h"
#include "models/wire/rest/files.h"
#include "scenarios/read/services/service.h"

static const struct served_api no_grpc[] = {{0}};

const struct served_service served_files = {
    .model = &files_model,
    .apis = no_grpc,
    .host_variable = "",
    .host_prefix = "",
    .default_options = "{}",
    .write_methods = "Write Rename",
    .destination_segments = 1,
    .record_key = service_json_key,
    .record_field = service_json_field,
    .rest_request = files_rest_request,
    .rest_reply = files_rest_reply,
};
