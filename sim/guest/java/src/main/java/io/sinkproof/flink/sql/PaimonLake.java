package io.sinkproof.flink.sql;

import static io.sinkproof.flink.sql.Reflection.call;
import static io.sinkproof.flink.sql.Reflection.callStatic;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.apache.flink.table.catalog.Catalog;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.types.logical.RowType;

/** Apache Paimon, in a catalog with the metastore "filesystem". */
final class PaimonLake extends Lake {
  private static final String PACKAGE = "org.apache.paimon.";

  /** The aggregate functions whose result for one row is that row's value. */
  private static final String KEEPING = "sum|min|max|(first|last)_(non_null_)?value|listagg";

  @Override
  Catalog open(Object hadoop) {
    Object options = Reflection.create(PACKAGE + "options.Options", Map.of("warehouse", WAREHOUSE));
    Object context = callStatic(PACKAGE + "catalog.CatalogContext", "create", options, hadoop);
    ClassLoader loader = PaimonLake.class.getClassLoader();
    return (Catalog)
        callStatic(PACKAGE + "flink.FlinkCatalogFactory", "createCatalog", "lake", context, loader);
  }

  @Override
  void scan(Object hadoop, ObjectIdentifier name, BiConsumer<RowData, RowType> rows) {
    String path = "%s/%s.db/%s".formatted(WAREHOUSE, name.getDatabaseName(), name.getObjectName());
    Object options = Reflection.create(PACKAGE + "options.Options", Map.of("path", path));
    Object context = callStatic(PACKAGE + "catalog.CatalogContext", "create", options, hadoop);
    Object table = callStatic(PACKAGE + "table.FileStoreTableFactory", "create", context);
    Object type =
        callStatic(
            PACKAGE + "flink.LogicalTypeConversion", "toLogicalType", call(table, "rowType"));
    Object builder = call(table, "newReadBuilder");
    Object plan = call(call(builder, "newScan"), "plan");
    Consumer<Object> each =
        row ->
            rows.accept(
                (RowData) Reflection.create(PACKAGE + "flink.FlinkRowData", row), (RowType) type);
    call(call(call(builder, "newRead"), "createReader", plan), "forEachRemaining", each);
  }

  @Override
  Optional<String> whyNoUpserts(Map<String, String> options) {
    if (!options.getOrDefault("merge-engine", "deduplicate").equalsIgnoreCase("deduplicate")) {
      return Optional.of("merge-engine");
    }
    return Stream.of("sequence.field", "ignore-delete", "deduplicate.ignore-delete")
        .filter(key -> !options.getOrDefault(key, "false").equalsIgnoreCase("false"))
        .findFirst();
  }

  @Override
  Set<ConfigOption<?>> limits() {
    return Set.of(
        ConfigOptions.key("compaction.min.file-num").intType().noDefaultValue(),
        ConfigOptions.key("num-sorted-run.compaction-trigger").intType().noDefaultValue(),
        ConfigOptions.key("manifest.merge-min-count").intType().noDefaultValue(),
        ConfigOptions.key("write.batch-size").intType().noDefaultValue(),
        ConfigOptions.key("target-file-size").memoryType().noDefaultValue(),
        ConfigOptions.key("manifest.target-file-size").memoryType().noDefaultValue());
  }

  /** A group of fields is not stored while its sequence field is NULL. */
  @Override
  boolean computes(String column, Map<String, String> options) {
    String usual = options.getOrDefault("fields.default-aggregate-function", "last_value");
    String field = "fields." + column;
    return !options.getOrDefault(field + ".aggregate-function", usual).matches(KEEPING)
        || options.containsKey(field + ".default-value")
        || options.entrySet().stream()
            .filter(it -> it.getKey().endsWith(".sequence-group"))
            .map(it -> it.getKey().split("\\.")[1] + "," + it.getValue())
            .anyMatch(names -> List.of(names.strip().split("\\s*,\\s*")).contains(column));
  }

  @Override
  boolean takesMaterializer() {
    return false;
  }
}
