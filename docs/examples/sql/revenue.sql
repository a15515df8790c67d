-- The revenue of each shop and day, kept up to date in PostgreSQL.
CREATE TABLE revenue (
  shopId STRING,
  sold_on DATE,
  amount DECIMAL(12, 2),
  note STRING,
  updated_at TIMESTAMP(3),
  PRIMARY KEY (shopId, sold_on) NOT ENFORCED
) WITH (
  'connector' = 'jdbc',
  'url' = 'jdbc:postgresql://db.example.com:5432/shop',
  'table-name' = 'reports.revenue',
  'username' = 'reports',
  'password' = 'secret',
  'sink.buffer-flush.max-rows' = '3'
);
