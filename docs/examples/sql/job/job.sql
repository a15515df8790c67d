-- Three sinks, whose tables are in tables.sql. Check the folder, with --define FORMAT=json.
SET 'execution.checkpointing.interval' = '10 s';

EXECUTE STATEMENT SET BEGIN
  INSERT INTO parcels
  SELECT parcel, depot, price, seen, CAST(seen AS DATE), CAST(parcel AS BYTES), MAP['scans', 1],
    ROW(1.5, ARRAY[1]), MAP['depot', CAST(depot AS BYTES)]
  FROM scans;

  INSERT INTO takings
  SELECT FLOOR(seen TO MINUTE), SUM(price), COUNT(*) FROM scans GROUP BY FLOOR(seen TO MINUTE);

  INSERT INTO console SELECT * FROM scans;
END;
