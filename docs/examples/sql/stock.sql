-- The latest count of each item in each warehouse, buffered and written at least once.
CREATE TABLE stock (
  item STRING,
  warehouse STRING,
  quantity BIGINT,
  PRIMARY KEY (item, warehouse) NOT ENFORCED
) WITH (
  'connector' = 'upsert-kafka',
  'topic' = 'stock',
  'key.format' = 'json',
  'value.format' = 'json',
  'properties.bootstrap.servers' = 'broker.example.com:9092',
  'sink.buffer-flush.max-rows' = '3',
  'sink.buffer-flush.interval' = '1 s'
);
