-- After a failure, a replayed visit gets a new key, so the table holds it twice.
CREATE TABLE clicks (visitor STRING, page STRING) WITH ('connector' = 'datagen');

CREATE TABLE visits (id STRING PRIMARY KEY NOT ENFORCED, visitor STRING, page STRING) WITH (
  'connector' = 'jdbc',
  'url' = 'jdbc:postgresql://db.example.com:5432/shop',
  'table-name' = 'visits'
);

INSERT INTO visits SELECT UUID(), visitor, page FROM clicks;
