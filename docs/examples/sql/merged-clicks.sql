-- As clicks.sql, and the files of each checkpoint are merged before they become visible.
CREATE TABLE clicks (id BIGINT NOT NULL, page STRING, country STRING)
PARTITIONED BY (country) WITH (
  'connector' = 'filesystem',
  'path' = 's3://shop/clicks',
  'format' = 'json',
  'auto-compaction' = 'true',
  'sink.partition-commit.policy.kind' = 'success-file'
);
