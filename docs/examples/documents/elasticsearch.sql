-- An upsert into Elasticsearch 7, for which an OpenSearch node stands in.
CREATE TABLE stock (
  sku STRING NOT NULL,
  quantity BIGINT,
  price DECIMAL(12, 2),
  is_listed BOOLEAN,
  tags ARRAY<STRING>,
  counted_at TIMESTAMP(3),
  PRIMARY KEY (sku) NOT ENFORCED
) WITH (
  'connector' = 'elasticsearch-7',
  'hosts' = 'http://search.example.com:9200',
  'index' = 'stock'
);
