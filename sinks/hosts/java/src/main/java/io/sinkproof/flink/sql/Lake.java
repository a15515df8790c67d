package io.sinkproof.flink.sql;

import io.sinkproof.Setup;
import io.sinkproof.files.ModelHadoopFileSystem;
import io.sinkproof.jvm.Refusal;
import java.io.Closeable;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.flink.api.common.io.InputFormat;
import org.apache.flink.core.io.InputSplit;
import org.apache.flink.table.catalog.Catalog;
import org.apache.flink.table.catalog.CatalogDatabaseImpl;
import org.apache.flink.table.catalog.ObjectPath;
import org.apache.flink.table.catalog.ResolvedCatalogTable;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.types.logical.RowType;

/**
 * A table of Iceberg or Paimon. Whatever catalog the job has, this uses the library's own catalog
 * of files, with the warehouse on the files model. Their jars are the user's, hence the reflection.
 */
record Lake(Target target, ResolvedCatalogTable table) {
  static final String CATALOG = "lake";
  static final ObjectPath PATH = new ObjectPath("job", "sink");

  private static final String WAREHOUSE = "sinkproof:/table";
  private static final String ICEBERG = "org.apache.iceberg.";
  private static final String PAIMON = "org.apache.paimon.";
  private static final String PAIMON_MERGING = "sequence\\.field|rowkind\\.field|.*ignore-delete";

  static boolean isType(String connector) {
    return "iceberg".equals(connector) || "paimon".equals(connector);
  }

  static Object factory(Target target) throws Refusal {
    String type = target.connector();
    try {
      Class.forName("org.apache.hadoop.conf.Configuration");
      String name = "org.apache." + type + ".flink.FlinkCatalogFactory";
      return Class.forName(name).getConstructor().newInstance();
    } catch (ReflectiveOperationException | LinkageError e) {
      throw target
          .placeOf("connector")
          .refusal(
              "%s needs its jar for Flink, hadoop-client-api and hadoop-client-runtime: %s"
                  .formatted(type, FlinkErrors.message(e)));
    }
  }

  Catalog open(Setup setup) throws Exception {
    Object hadoop = ModelHadoopFileSystem.mount(setup);
    Map<String, String> options = new HashMap<>();
    options.put("warehouse", WAREHOUSE);
    options.put("default-database", PATH.getDatabaseName());
    options.put("cache-enabled", "false");
    if (isIceberg()) {
      options.put("catalog-type", "hadoop");
      return (Catalog) call(factory(target), "createCatalog", CATALOG, options, hadoop);
    }
    Object own = call(Class.forName(PAIMON + "options.Options"), "fromMap", options);
    Object context = call(Class.forName(PAIMON + "catalog.CatalogContext"), "create", own, hadoop);
    ClassLoader loader = Lake.class.getClassLoader();
    return (Catalog) call(factory(target), "createCatalog", CATALOG, context, loader);
  }

  void create(Setup setup) throws Exception {
    Catalog catalog = open(setup);
    catalog.createDatabase(PATH.getDatabaseName(), new CatalogDatabaseImpl(Map.of(), ""), true);
    catalog.createTable(PATH, table, false);
  }

  /** Returns the rows of the latest snapshot, as the library's own reader gives them. */
  List<String> read(Setup setup) throws Exception {
    RowType type = (RowType) table.getResolvedSchema().toPhysicalRowDataType().getLogicalType();
    List<String> rows = new ArrayList<>();
    Consumer<RowData> add = row -> rows.add(new StoredValues(true).json(row, type));
    Object hadoop = ModelHadoopFileSystem.mount(setup);
    if (isIceberg()) {
      readIceberg(hadoop, add);
    } else {
      readPaimon(hadoop, add);
    }
    return rows;
  }

  @SuppressWarnings("unchecked") // It is a FlinkInputFormat.
  private static void readIceberg(Object hadoop, Consumer<RowData> add) throws Exception {
    String path = WAREHOUSE + "/" + PATH.getDatabaseName() + "/" + PATH.getObjectName();
    Object loader =
        call(Class.forName(ICEBERG + "flink.TableLoader"), "fromHadoopTable", path, hadoop);
    Object builder = call(Class.forName(ICEBERG + "flink.source.FlinkSource"), "forRowData");
    call(call(builder, "tableLoader", loader), "exposeLocality", false);
    var format = (InputFormat<RowData, InputSplit>) call(builder, "buildFormat");
    for (InputSplit split : format.createInputSplits(1)) {
      format.open(split);
      try {
        while (!format.reachedEnd()) {
          add.accept(format.nextRecord(null));
        }
      } finally {
        format.close();
      }
    }
  }

  private static void readPaimon(Object hadoop, Consumer<RowData> add) throws Exception {
    String path = WAREHOUSE + "/" + PATH.getDatabaseName() + ".db/" + PATH.getObjectName();
    Object own = call(Class.forName(PAIMON + "options.Options"), "fromMap", Map.of("path", path));
    Object context = call(Class.forName(PAIMON + "catalog.CatalogContext"), "create", own, hadoop);
    Object stored = call(Class.forName(PAIMON + "table.FileStoreTableFactory"), "create", context);
    Object builder = call(stored, "newReadBuilder");
    Object plan = call(call(builder, "newScan"), "plan");
    var wrapper =
        Class.forName(PAIMON + "flink.FlinkRowData")
            .getConstructor(Class.forName(PAIMON + "data.InternalRow"));
    try (var reader = (Closeable) call(call(builder, "newRead"), "createReader", plan)) {
      for (Object batch = call(reader, "readBatch");
          batch != null;
          batch = call(reader, "readBatch")) {
        for (Object row = call(batch, "next"); row != null; row = call(batch, "next")) {
          add.accept((RowData) wrapper.newInstance(row));
        }
        call(batch, "releaseBatch");
      }
    }
  }

  /**
   * Returns whether a table with a primary key keeps the last row of each. Iceberg must be told to,
   * and Paimon's other merge engines combine the rows of a key.
   */
  boolean keepsLastRows(Map<String, String> options) {
    if (isIceberg()) {
      String ofTable = options.get("write.upsert.enabled");
      return "true".equalsIgnoreCase(options.getOrDefault("upsert-enabled", ofTable));
    }
    return options.getOrDefault("merge-engine", "deduplicate").equalsIgnoreCase("deduplicate")
        && options.keySet().stream().noneMatch(it -> it.matches(PAIMON_MERGING));
  }

  private boolean isIceberg() {
    return target.connector().equals("iceberg");
  }

  /** Calls the method that takes these arguments. A class stands for its static methods. */
  private static Object call(Object receiver, String name, Object... arguments) throws Exception {
    Class<?> type = receiver instanceof Class<?> named ? named : receiver.getClass();
    List<Method> methods = new ArrayList<>(List.of(type.getMethods()));
    methods.addAll(List.of(type.getDeclaredMethods()));
    for (Method method : methods) {
      if (method.getName().equals(name) && takes(method.getParameterTypes(), arguments)) {
        method.setAccessible(true);
        try {
          return method.invoke(receiver, arguments);
        } catch (InvocationTargetException e) {
          throw e.getCause() instanceof Exception cause ? cause : e;
        }
      }
    }
    throw new Refusal("this version of " + type.getName() + " is not supported: it lacks " + name);
  }

  private static boolean takes(Class<?>[] types, Object[] arguments) {
    boolean fits = types.length == arguments.length;
    for (int i = 0; fits && i < types.length; i++) {
      fits = types[i].isPrimitive() || types[i].isInstance(arguments[i]);
    }
    return fits;
  }
}
