package io.sinkproof.flink.sql;

import static io.sinkproof.flink.sql.Reflection.call;
import static io.sinkproof.flink.sql.Reflection.callStatic;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import org.apache.flink.api.common.io.InputFormat;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.apache.flink.core.io.InputSplit;
import org.apache.flink.table.catalog.Catalog;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.types.logical.RowType;

/** Apache Iceberg, in a Hadoop catalog. */
final class IcebergLake extends Lake {
  private static final String PACKAGE = "org.apache.iceberg.flink.";

  private final boolean isInHadoopCatalog;

  IcebergLake(Target target) {
    Map<String, String> options = Target.values(target.options());
    if (!options.containsKey("connector")) {
      options = Target.values(target.catalogs().get(target.name().catalog()));
    }
    isInHadoopCatalog =
        "hadoop".equalsIgnoreCase(options.get("catalog-type"))
            || options.getOrDefault("catalog-impl", "").endsWith(".HadoopCatalog");
  }

  /** After a failed read of these, only the Hadoop catalog can drop a snapshot. */
  @Override
  String retriedFiles() {
    return isInHadoopCatalog ? null : ".metadata.json";
  }

  @Override
  Catalog open(Object hadoop) {
    Map<String, String> options = Map.of("catalog-type", "hadoop", "warehouse", WAREHOUSE);
    Object factory = Reflection.create(PACKAGE + "FlinkCatalogFactory");
    return (Catalog) call(factory, "createCatalog", "lake", options, hadoop);
  }

  @Override
  @SuppressWarnings("unchecked") // It is a FlinkInputFormat.
  void scan(Object hadoop, ObjectIdentifier name, BiConsumer<RowData, RowType> rows)
      throws Exception {
    String path = String.join("/", WAREHOUSE, name.getDatabaseName(), name.getObjectName());
    Object loader = callStatic(PACKAGE + "TableLoader", "fromHadoopTable", path, hadoop);
    call(loader, "open");
    Object table = call(loader, "loadTable");
    var type = (RowType) callStatic(PACKAGE + "FlinkSchemaUtil", "convert", call(table, "schema"));
    Object source = callStatic(PACKAGE + "source.FlinkSource", "forRowData");
    call(source, "tableLoader", loader);
    call(source, "table", table);
    var format = (InputFormat<RowData, InputSplit>) call(source, "buildFormat");
    for (InputSplit split : format.createInputSplits(1)) {
      format.open(split);
      while (!format.reachedEnd()) {
        rows.accept(format.nextRecord(null), type);
      }
      format.close();
    }
  }

  /** The size of a data file is left out, because the writer looks at it only every 1,000 rows. */
  @Override
  Set<ConfigOption<?>> limits() {
    return Set.of(
        ConfigOptions.key("commit.manifest.min-count-to-merge").intType().noDefaultValue());
  }

  @Override
  boolean takesRetractions() {
    return true;
  }

  /** Without upserts, an insert adds a row even if its key has one. */
  @Override
  Optional<String> whyNoUpserts(Map<String, String> options) {
    String upserts = options.getOrDefault("upsert-enabled", options.get("write.upsert.enabled"));
    return Boolean.parseBoolean(upserts) ? Optional.empty() : Optional.of("write.upsert.enabled");
  }
}
