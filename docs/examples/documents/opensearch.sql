-- An upsert into OpenSearch. sinkproof starts a node, and never uses the hosts.
CREATE TABLE stock (
  sku STRING NOT NULL,
  quantity BIGINT,
  price DECIMAL(12, 2),
  is_listed BOOLEAN,
  tags ARRAY<STRING>,
  counted_at TIMESTAMP(3),
  PRIMARY KEY (sku) NOT ENFORCED
) WITH (
  'connector' = 'opensearch-2',
  'hosts' = 'https://search.example.com:9200',
  'index' = 'stock',
  'username' = 'shop',
  'password' = '${SEARCH_PASSWORD}'
);
