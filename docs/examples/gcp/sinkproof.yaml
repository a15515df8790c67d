# The gate of flink-connector-gcp; see docs/gcp-connector.md.
defaults:
  classpath: classes:connector/*:lib/*

# Checks of one kind stand together, since they share their JVMs. `survive` is the longest delay that must be safe;
# the names of tasks expire after an hour. A check with `checklist` has options that bring in further calls.
# One with only a few seeds differs from another in how a record is converted.
checks:
  # The DataStream API: two destinations, table creation, dead letters and small batches.
  bigquery-buffered: {target: GcpBigQuery, survive: 30m}
  bigquery-default: {target: GcpBigQuery$DefaultStream}
  bigtable: {target: GcpBigtable}
  pubsub: {target: GcpPubSub}
  pubsub-ordered: {target: GcpPubSub$Ordered}
  spanner: {target: GcpSpanner}
  tasks: {target: GcpTasks, survive: 30m}
  bigquery-cdc: {target: GcpChanges, checklist: true}
  bigtable-totals: {target: GcpBigtable$Totals, seeds: 1-30, checklist: true}
  spanner-inserts: {target: GcpSpanner$Inserts, seeds: 1-100, checklist: true}
  spanner-updates: {target: GcpSpanner$Updates, seeds: 1-100, checklist: true}
  bigquery-avro: {target: GcpRecords$Avro, seeds: 1-10}
  bigquery-protobuf: {target: GcpRecords$Protobuf, seeds: 1-10}

  # The same API, with clients that are built as in production.
  bigquery-loads: {target: GcpBigQuery$FileLoads, tls: true, survive: 30m}
  bigquery-truncating: {target: GcpBigQuery$Truncating, tls: true, seeds: 1-30, checklist: true}
  bigtable-families: {target: GcpFamilies, tls: true, checklist: true}
  # A load takes at most 10,000 files, so one file for each row brings in temporary tables and copy jobs. That run takes 40 s.
  bigquery-copies:
    {target: GcpBigQuery$Truncating, tls: true, seeds: 1, repeat: 0,
     set: [workload.records=10100, workload.padding_bytes=0, batch_bytes=1]}

  # SQL: column types, writable metadata, changelogs and ordering keys.
  bigquery-sql: {target: bigquery.sql, table: parcels}
  bigquery-buffered-sql: {target: bigquery.sql, table: buffered, survive: 30m}
  bigtable-sql: {target: bigtable.sql, changelog: none}
  pubsub-sql: {target: pubsub.sql}
  spanner-sql: {target: spanner.sql, table: in_order}
  bigquery-sequences: {target: bigquery-changes.sql, seeds: 1-10, checklist: true}
  pubsub-tuned: {target: options.sql, table: tuned, checklist: true}
  bigtable-changes: {target: bigtable-changes.sql, seeds: 1-10}
  tasks-metadata: {target: tasks.sql, seeds: 1-10}

  # Other orders of columns and keys, and each value of the boolean and enum options.
  bigquery-shapes: {target: shapes.sql, table: appended, seeds: 1-60}
  bigtable-shapes: {target: shapes.sql, table: cells, changelog: none, seeds: 1-40}
  pubsub-shapes: {target: shapes.sql, table: messages, seeds: 1-40}
  spanner-shapes: {target: shapes.sql, table: stock, seeds: 1-40}
  spanner-long-keys: {target: shapes.sql, table: shelves, seeds: 1-40}
  tasks-shapes: {target: shapes.sql, table: tasks, seeds: 1-40}

  # SQL, with clients that are built as in production.
  bigquery-loads-sql: {target: bigquery.sql, table: loaded, survive: 30m}
  tasks-sql: {target: tasks.sql, table: named, survive: 30m}
  bigquery-parquet: {target: options.sql, table: parquet, checklist: true}
  bigquery-pooled:  # Only without an emulator's address does the connector use its connection pool.
    {target: options.sql, table: timed, checklist: true, tls: true,
     endpoint-option: [emulator-endpoint=, emulator-rest-endpoint=]}
  tasks-channels: {target: options.sql, table: channels, checklist: true}
  bigquery-loads-shapes: {target: shapes.sql, table: loaded, seeds: 1-60}

  # From the Pub/Sub source to the exactly-once sink. The source may deliver a message twice.
  job: {target: GcpJob, run: true, records: scans.jsonl, guarantee: at-least-once}
