/* The Bigtable sinks; sinks/README.md describes their modes and guarantees.
 *
 * The serializer returns an encoded MutateRowsRequest.Entry, in which a timestamp of -1 means that
 * the record has none. In write mode conditional it returns a CheckAndMutateRowRequest, and in append
 * and increment a ReadModifyWriteRowRequest; the sink fills in table and app profile. The optional
 * describe callback returns an admin Table with the column families that the serializer writes. */
#ifndef SINKS_BIGTABLE_BIGTABLE_SINKS_H
#define SINKS_BIGTABLE_BIGTABLE_SINKS_H

#include "sinks/sink.h"

extern const struct sink_type bigtable_bulk;
extern const struct sink_type bigtable_single_row;
extern const struct sink_type bigtable_async;
extern const struct sink_type bigtable_marker;
extern const struct sink_type bigtable_exactly_once;

/* The operators that they are made of. */
extern const struct sink_half bigtable_bulk_writer;
extern const struct sink_half bigtable_single_row_writer;
extern const struct sink_half bigtable_async_operator;
extern const struct sink_half bigtable_marker_writer;
extern const struct sink_half bigtable_staged_writer;
extern const struct sink_half bigtable_committer;

enum bigtable_bulk_phase {
    BIGTABLE_PHASE_RETRYING = 0,
    BIGTABLE_PHASE_ISOLATING,
    BIGTABLE_PHASE_REPAIRING,
};

enum bigtable_metric {
    BIGTABLE_METRIC_ACCEPTED = 0,
    BIGTABLE_METRIC_REJECTED,
    BIGTABLE_METRIC_EMPTY_BRANCHES,
};

#endif
