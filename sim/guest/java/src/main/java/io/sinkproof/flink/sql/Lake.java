package io.sinkproof.flink.sql;

import io.sinkproof.Setup;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.table.catalog.Catalog;
import org.apache.flink.table.catalog.CatalogDatabaseImpl;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.apache.flink.table.catalog.ResolvedCatalogTable;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.types.logical.RowType;

/**
 * A table format. Its table is created in a catalog of sinkproof's, which needs no service and has
 * its warehouse on the files model. The format's own library writes and reads it.
 */
abstract class Lake {
  static final String WAREHOUSE = "sinkproof:/table";

  /** Returns null for any other connector. */
  static Lake of(Target target) {
    return switch (target.connector()) {
      case "iceberg" -> new IcebergLake(target);
      case "paimon" -> new PaimonLake();
      default -> null;
    };
  }

  /** Takes Hadoop's configuration. */
  abstract Catalog open(Object hadoop);

  /** Passes on each row that a batch query sees, with the types that the format has chosen. */
  abstract void scan(Object hadoop, ObjectIdentifier name, BiConsumer<RowData, RowType> rows)
      throws Exception;

  /** Returns the option because of which a key does not simply keep its last change. */
  abstract Optional<String> whyNoUpserts(Map<String, String> options);

  /**
   * Returns the table properties that bound how much is kept before it is written, merged or
   * compacted. A format's factory does not declare its table properties.
   */
  abstract Set<ConfigOption<?>> limits();

  /** Returns whether the format stores other values than it was given in this column. */
  boolean computes(String column, Map<String, String> options) {
    return false;
  }

  /** Returns whether a table without upserts removes the row of a retraction. */
  boolean takesRetractions() {
    return false;
  }

  /** Returns whether a job with a SinkMaterializer can start. */
  boolean takesMaterializer() {
    return true;
  }

  /** Returns the ending of the files whose failed reads the sink must not see, or null. */
  String retriedFiles() {
    return null;
  }

  /** Creates the table at this endpoint, and returns its catalog. */
  final Catalog create(Setup setup, ObjectIdentifier name, ResolvedCatalogTable table)
      throws Exception {
    Catalog catalog = open(LakeFiles.configuration(setup, retriedFiles()));
    catalog.createDatabase(name.getDatabaseName(), new CatalogDatabaseImpl(Map.of(), null), true);
    catalog.createTable(name.toObjectPath(), table, false);
    return catalog;
  }

  /** Applies the action to a catalog with the empty table, and sends no request. */
  final <V> V plan(
      Setup setup, ObjectIdentifier name, ResolvedCatalogTable table, Function<Catalog, V> action)
      throws Exception {
    return LakeFiles.inMemory(() -> action.apply(create(setup, name, table)));
  }

  final List<String> read(Setup setup, ObjectIdentifier name) throws Exception {
    List<String> rows = new ArrayList<>();
    StoredValues values = new StoredValues(true);
    Object hadoop = LakeFiles.configuration(setup, null);
    scan(hadoop, name, (row, type) -> rows.add(values.json(row, type)));
    return rows;
  }
}
