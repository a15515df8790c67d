-- An upsert into MongoDB. sinkproof starts a server, and never uses the URI.
CREATE TABLE stock (
  sku STRING NOT NULL,
  quantity BIGINT,
  price DECIMAL(12, 2),
  is_listed BOOLEAN,
  tags ARRAY<STRING>,
  counted_at TIMESTAMP(3),
  PRIMARY KEY (sku) NOT ENFORCED
) WITH (
  'connector' = 'mongodb',
  'uri' = 'mongodb://shop:${DB_PASSWORD}@db.example.com:27017',
  'database' = 'shop',
  'collection' = 'stock'
);
