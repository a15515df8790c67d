# The gate of flink-connector-gcp; see docs/gcp-connector.md.
defaults:
  classpath: classes:lib/*
checks:
  # The DataStream API: two destinations, table creation, dead letters and small batches.
  bigquery-buffered: {target: GcpBigQuery}
  bigquery-default: {target: GcpBigQuery$DefaultStream}
  bigquery-loads: {target: GcpBigQuery$FileLoads, tls: true}
  bigtable: {target: GcpBigtable}
  pubsub: {target: GcpPubSub}
  spanner: {target: GcpSpanner}
  tasks: {target: GcpTasks}

  # SQL: column types, writable metadata, changelogs and ordering keys.
  bigquery-sql: {target: bigquery.sql, table: parcels}
  bigquery-buffered-sql: {target: bigquery.sql, table: buffered}
  bigquery-loads-sql: {target: bigquery.sql, table: loaded}
  bigtable-sql: {target: bigtable.sql, changelog: none}
  pubsub-sql: {target: pubsub.sql}
  spanner-sql: {target: spanner.sql, table: in_order}
  tasks-sql: {target: tasks.sql, table: named}

  # Options that bring in further calls, whose failures the checklist tries.
  bigquery-cdc: {target: GcpChanges, checklist: true}
  bigquery-parquet: {target: options.sql, table: parquet, checklist: true}
  bigquery-pooled:  # Only without an emulator's address does the connector use its connection pool.
    {target: options.sql, table: timed, checklist: true, tls: true,
     endpoint-option: [emulator-endpoint=, emulator-rest-endpoint=]}
  bigquery-sequences: {target: bigquery-changes.sql, seeds: 1-10, checklist: true}
  bigtable-families: {target: GcpFamilies, tls: true, checklist: true}
  pubsub-tuned: {target: options.sql, table: tuned, checklist: true}
  tasks-channels: {target: options.sql, table: channels, checklist: true}

  # These differ from the checks above only in how a record is converted, which a few seeds show.
  bigquery-avro: {target: GcpRecords$Avro, seeds: 1-10}
  bigquery-protobuf: {target: GcpRecords$Protobuf, seeds: 1-10}
  bigtable-changes: {target: bigtable-changes.sql, seeds: 1-10}
  tasks-metadata: {target: tasks.sql, seeds: 1-10}
