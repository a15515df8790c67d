-- An upsert into MySQL. sinkproof starts a MariaDB server with this table, and never uses the URL.
CREATE TABLE prices (
  sku STRING NOT NULL,
  quantity BIGINT,
  price DECIMAL(12, 2),
  weight FLOAT,
  volume DOUBLE,
  is_listed BOOLEAN,
  barcode BYTES,
  expires DATE,
  counted_at TIMESTAMP(3),
  PRIMARY KEY (sku) NOT ENFORCED
) WITH (
  'connector' = 'jdbc',
  'url' = 'jdbc:mysql://db.example.com:3306/shop?rewriteBatchedStatements=true',
  'table-name' = 'prices',
  'username' = 'shop',
  'password' = '${DB_PASSWORD}'
);
