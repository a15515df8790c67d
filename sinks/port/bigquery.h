/* The vocabulary of BigQuery. sinks/port/bigquery.def says which fields each struct has and which
 * methods there are: struct bigquery_append_rows_request with bigquery_append_rows_request_message,
 * method bigquery_append_rows_method, and so on. */
#ifndef SINKS_PORT_BIGQUERY_H
#define SINKS_PORT_BIGQUERY_H

#include "sinks/port/port.h"

#include <stdbool.h>
#include <stdint.h>

/* google.cloud.bigquery.storage.v1.WriteStream.Type. */
enum bigquery_stream_type {
    BIGQUERY_STREAM_TYPE_NONE = 0,
    BIGQUERY_COMMITTED = 1,
    BIGQUERY_PENDING = 2,
    BIGQUERY_BUFFERED = 3,
};

/* google.protobuf.FieldDescriptorProto.Type. */
enum bigquery_proto_type {
    BIGQUERY_TYPE_NONE = 0,
    BIGQUERY_TYPE_DOUBLE = 1,
    BIGQUERY_TYPE_FLOAT = 2,
    BIGQUERY_TYPE_INT64 = 3,
    BIGQUERY_TYPE_UINT64 = 4,
    BIGQUERY_TYPE_INT32 = 5,
    BIGQUERY_TYPE_FIXED64 = 6,
    BIGQUERY_TYPE_FIXED32 = 7,
    BIGQUERY_TYPE_BOOL = 8,
    BIGQUERY_TYPE_STRING = 9,
    BIGQUERY_TYPE_GROUP = 10,
    BIGQUERY_TYPE_MESSAGE = 11,
    BIGQUERY_TYPE_BYTES = 12,
    BIGQUERY_TYPE_UINT32 = 13,
    BIGQUERY_TYPE_ENUM = 14,
    BIGQUERY_TYPE_SFIXED32 = 15,
    BIGQUERY_TYPE_SFIXED64 = 16,
    BIGQUERY_TYPE_SINT32 = 17,
    BIGQUERY_TYPE_SINT64 = 18,
    BIGQUERY_TYPE_END,
};

/* google.protobuf.FieldDescriptorProto.Label. A field without one is optional. */
enum bigquery_proto_label {
    BIGQUERY_LABEL_NONE = 0,
    BIGQUERY_LABEL_OPTIONAL = 1,
    BIGQUERY_LABEL_REQUIRED = 2,
    BIGQUERY_LABEL_REPEATED = 3,
};

/* google.cloud.bigquery.storage.v1.WriteStreamView. Only FULL has the table's schema. */
enum bigquery_stream_view {
    BIGQUERY_VIEW_NONE = 0,
    BIGQUERY_VIEW_BASIC = 1,
    BIGQUERY_VIEW_FULL = 2,
};

/* AppendRowsRequest.MissingValueInterpretation: what a field is that a row leaves out (BQW-24). */
enum bigquery_missing_value {
    BIGQUERY_MISSING_AS_BEFORE = 0, /* on this connection; at its start NULL */
    BIGQUERY_MISSING_IS_NULL = 1,
    BIGQUERY_MISSING_IS_DEFAULT = 2,
};

/* google.cloud.bigquery.storage.v1.RowError.RowErrorCode. */
enum bigquery_row_error_code {
    BIGQUERY_ROW_ERROR_NONE = 0,
    BIGQUERY_ROW_FIELDS_ERROR = 1,
};

/* google.cloud.bigquery.storage.v1.StorageError.StorageErrorCode: the reason of a cause (BQW-45). */
enum bigquery_storage_error {
    BIGQUERY_STORAGE_ERROR_NONE = 0,
    BIGQUERY_TABLE_NOT_FOUND = 1,
    BIGQUERY_STREAM_ALREADY_COMMITTED = 2,
    BIGQUERY_STREAM_NOT_FOUND = 3,
    BIGQUERY_INVALID_STREAM_TYPE = 4,
    BIGQUERY_INVALID_STREAM_STATE = 5,
    BIGQUERY_STREAM_FINALIZED = 6,
    BIGQUERY_SCHEMA_MISMATCH_EXTRA_FIELDS = 7,
    BIGQUERY_OFFSET_ALREADY_EXISTS = 8,
    BIGQUERY_OFFSET_OUT_OF_RANGE = 9,
};

/* Types of a table's columns, by their names in REST. */
enum bigquery_field_type {
    BIGQUERY_FIELD_TYPE_NONE = 0,
    BIGQUERY_FIELD_STRING,
    BIGQUERY_FIELD_BYTES,
    BIGQUERY_FIELD_INTEGER,
    BIGQUERY_FIELD_BOOLEAN,
    BIGQUERY_FIELD_TIMESTAMP,
    BIGQUERY_FIELD_DATE,
    BIGQUERY_FIELD_DATETIME,
    BIGQUERY_FIELD_JSON,
    BIGQUERY_FIELD_FLOAT,
    BIGQUERY_FIELD_NUMERIC,
    BIGQUERY_FIELD_BIGNUMERIC,
    BIGQUERY_FIELD_TIME,
    BIGQUERY_FIELD_GEOGRAPHY,
    BIGQUERY_FIELD_INTERVAL,
    BIGQUERY_FIELD_RANGE,
    BIGQUERY_FIELD_RECORD,
    BIGQUERY_FIELD_TYPE_END,
};

enum bigquery_field_mode {
    BIGQUERY_FIELD_NULLABLE = 0,
    BIGQUERY_FIELD_REQUIRED,
    BIGQUERY_FIELD_REPEATED,
    BIGQUERY_FIELD_MODE_END,
};

/* BQJ-10. 0 is the default of the job's kind: a load appends, others ask for an empty table. */
enum bigquery_write_disposition {
    BIGQUERY_WRITE_DEFAULT = 0,
    BIGQUERY_WRITE_APPEND,
    BIGQUERY_WRITE_EMPTY,
    BIGQUERY_WRITE_TRUNCATE,
    BIGQUERY_WRITE_TRUNCATE_DATA,
    BIGQUERY_WRITE_DISPOSITION_END,
};

enum bigquery_create_disposition {
    BIGQUERY_CREATE_IF_NEEDED = 0,
    BIGQUERY_CREATE_NEVER,
    BIGQUERY_CREATE_DISPOSITION_END,
};

enum bigquery_source_format {
    BIGQUERY_FORMAT_NONE = 0,
    BIGQUERY_AVRO,
    BIGQUERY_PARQUET,
    BIGQUERY_SOURCE_FORMAT_END,
};

/* Further source formats. They stand apart so that a switch over those above stays complete. */
enum bigquery_text_format {
    BIGQUERY_TEXT_FORMAT_NONE = 0,
    BIGQUERY_JSON_LINES = BIGQUERY_SOURCE_FORMAT_END + 1,
    BIGQUERY_CSV,
};

/* Bits of schema_update_options. */
enum bigquery_schema_update {
    BIGQUERY_ALLOW_FIELD_ADDITION = 1,
    BIGQUERY_ALLOW_FIELD_RELAXATION = 2,
};

enum bigquery_job_state {
    BIGQUERY_JOB_STATE_NONE = 0,
    BIGQUERY_JOB_PENDING,
    BIGQUERY_JOB_RUNNING,
    BIGQUERY_JOB_DONE,
};

/* Reasons of REST errors (BQJ-17): of a job's error, and the reason of the cause of a call that has an
 * HTTP status. Numbers are this port's, apart from those of enum bigquery_storage_error. */
enum bigquery_reason {
    BIGQUERY_REASON_NONE = 0,
    BIGQUERY_REASON_INVALID = 100,
    BIGQUERY_REASON_NOT_FOUND,
    BIGQUERY_REASON_DUPLICATE,
    BIGQUERY_REASON_ACCESS_DENIED,
    BIGQUERY_REASON_RATE_LIMIT_EXCEEDED,
    BIGQUERY_REASON_QUOTA_EXCEEDED,
    BIGQUERY_REASON_BACKEND_ERROR,
    BIGQUERY_REASON_INTERNAL_ERROR,
    BIGQUERY_REASON_STOPPED,
    BIGQUERY_REASON_CONDITION_NOT_MET,
};

/* Further reasons, of calls that only real clients make. */
enum bigquery_client_reason {
    BIGQUERY_CLIENT_REASON_NONE = 0,
    BIGQUERY_REASON_RESOURCE_IN_USE = BIGQUERY_REASON_CONDITION_NOT_MET + 1,
    BIGQUERY_REASON_TIMEOUT,
};

/* The order matters. */
/* clang-format off */
#include "sinks/port/as_structs.def"
#include "sinks/port/bigquery.def"
#include "sinks/port/as_end.def"
/* clang-format on */

extern const struct port_service bigquery_service;

#endif
