CREATE TABLE scans (parcel STRING, depot STRING, price DECIMAL(10, 2), seen TIMESTAMP(3))
WITH ('connector' = 'datagen');

CREATE TABLE parcels (
  parcel STRING,
  depot STRING,
  price DECIMAL(10, 2),
  seen TIMESTAMP(3),
  due DATE,
  label BYTES,
  tags MAP<STRING, INT>,
  size ROW<grams DOUBLE, sides ARRAY<INT>>,
  headers MAP<STRING, BYTES> METADATA
) WITH (
  'connector' = 'kafka',
  'topic' = 'parcels-${STAGE}',
  'properties.bootstrap.servers' = '${BROKERS}',
  'key.format' = 'raw',
  'key.fields' = 'depot',
  'value.format' = '${FORMAT}'
);

CREATE TABLE takings (
  minute_start TIMESTAMP(3) PRIMARY KEY NOT ENFORCED,
  total DECIMAL(20, 2),
  parcels BIGINT
) WITH ('connector' = 'jdbc', 'url' = 'jdbc:postgresql://db.example.com/post', 'table-name' = 'public.takings');

CREATE TABLE console WITH ('connector' = 'print') LIKE scans (EXCLUDING OPTIONS);
