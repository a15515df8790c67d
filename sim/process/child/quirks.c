#include "sim/process/child/quirks.h"

/* Google's clients look for a metadata server and export metrics unless they are told not to. */
const char *const quirks_variables[] = {
    "http_proxy",
    "https_proxy",
    "HTTP_PROXY",
    "HTTPS_PROXY",
    "all_proxy",
    "ALL_PROXY",
    "grpc_proxy",
    "GOOGLE_APPLICATION_CREDENTIALS",
    "CLOUDSDK_CONFIG=/nonexistent",
    "NO_GCE_CHECK=true",
    "GCE_METADATA_HOST=127.0.0.1:1",
    "GCE_METADATA_IP=127.0.0.1:1",
    "METADATA_SERVER_DETECTION=none",
    "GOOGLE_CLOUD_DISABLE_DIRECT_PATH=true",
    "CBT_ENABLE_DIRECTPATH=false",
    "OTEL_SDK_DISABLED=true",
    "SPANNER_DISABLE_BUILTIN_METRICS=true",
    "SPANNER_DISABLE_DIRECT_ACCESS_GRPC_BUILTIN_METRICS=true",
};
const size_t quirks_variable_count = ARRAY_COUNT(quirks_variables);
