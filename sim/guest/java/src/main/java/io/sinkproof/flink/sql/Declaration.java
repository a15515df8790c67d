package io.sinkproof.flink.sql;

import static java.util.stream.Collectors.joining;

import io.sinkproof.flink.sql.Definition.Name;
import io.sinkproof.flink.sql.Target.Query;
import io.sinkproof.jvm.Refusal;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.table.api.Schema;
import org.apache.flink.table.api.internal.TableEnvironmentInternal;
import org.apache.flink.table.catalog.CatalogDatabaseImpl;
import org.apache.flink.table.catalog.CatalogTable;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.apache.flink.table.catalog.ResolvedCatalogTable;
import org.apache.flink.table.catalog.ResolvedSchema;
import org.apache.flink.table.catalog.exceptions.DatabaseAlreadyExistException;
import org.apache.flink.table.connector.sink.DynamicTableSink;
import org.apache.flink.table.factories.DynamicTableSinkFactory;
import org.apache.flink.table.factories.FactoryUtil;
import org.apache.flink.table.operations.CreateTableASOperation;
import org.apache.flink.table.operations.Operation;
import org.apache.flink.table.operations.ReplaceTableAsOperation;
import org.apache.flink.table.operations.SinkModifyOperation;
import org.apache.flink.table.utils.EncodingUtils;

/** Has Flink resolve a job's definitions. Every catalog has stand-ins, whatever the job says. */
final class Declaration {
  /** In the options of an Iceberg or Paimon catalog. */
  private static final String TABLE_DEFAULT = "table-default.";

  final StreamExecutionEnvironment streams = new StreamExecutionEnvironment();
  final TableEnvironmentInternal tables;
  final boolean isBatch;

  final StandIns.Sources sources = new StandIns.Sources();

  /** What the planner gets for the table that is written. */
  StandIns.Outputs sink = table -> new StandIns.Output();

  private final Target target;
  private final Set<Definition> executed = new HashSet<>();

  /** By the name of what Flink has refused. That matters only to a statement which needs it. */
  private final Map<String, Refusal> failures = new HashMap<>();

  Declaration(Target target) throws Refusal {
    this.target = target;
    isBatch = isBatch(target);
    if (!isBatch) {
      // Some sinks refuse a job without checkpoints.
      streams.enableCheckpointing(Integer.MAX_VALUE);
    }
    try {
      tables = (TableEnvironmentInternal) Planner.environment(streams, target, isBatch);
    } catch (RuntimeException e) {
      throw target.place().refusal("a setting of the job is wrong: " + FlinkErrors.message(e));
    }
  }

  /** Returns the sink table, with the options of the INSERT's hints. */
  ResolvedCatalogTable resolve() throws Refusal {
    execute(target.definition());
    ResolvedCatalogTable table =
        tables.getCatalogManager().getTableOrError(identifier(target.name())).getResolvedTable();
    Map<String, String> options = new LinkedHashMap<>(table.getOptions());
    Target.values(target.catalogs().getOrDefault(target.name().catalog(), Map.of()))
        .forEach(
            (key, value) -> {
              if (key.startsWith(TABLE_DEFAULT) && !table.getOptions().containsKey("connector")) {
                options.putIfAbsent(key.substring(TABLE_DEFAULT.length()), value);
              }
            });
    options.putAll(Target.values(target.write().hints()));
    return table.copy(options);
  }

  /** Returns the table without the columns and watermarks that only Flink knows of. */
  ResolvedCatalogTable stored(ResolvedCatalogTable table) {
    ResolvedSchema resolved = table.getResolvedSchema();
    Schema.Builder schema = Schema.newBuilder().fromRowDataType(resolved.toPhysicalRowDataType());
    resolved.getPrimaryKey().ifPresent(key -> schema.primaryKey(key.getColumns()));
    return tables
        .getCatalogManager()
        .resolveCatalogTable(
            CatalogTable.newBuilder()
                .schema(schema.build())
                .partitionKeys(table.getPartitionKeys())
                .options(table.getOptions())
                .build());
  }

  /** Defines what a statement may need, and goes to its catalog and database. */
  void enter(Name scope, List<Definition> uses) {
    for (Definition used : uses) {
      try {
        execute(used);
      } catch (Refusal e) {
        failures.put(used.name.table(), e);
      }
    }
    createDatabase(scope);
    tables.useCatalog(scope.catalog());
    tables.useDatabase(scope.database());
  }

  /** Returns a query as an INSERT into its table. */
  SinkModifyOperation parse(Target into, Query query) {
    enter(query.scope(), query.uses());
    String insert = query.statement().textInPlace();
    if (!query.isInsert()) {
      var columns = tables.sqlQuery(insert).getResolvedSchema().getColumnNames();
      // Flink 1.20 refuses SELECT * after a list of columns.
      insert =
          "INSERT INTO %s (%2$s) SELECT %2$s FROM (%3$s\n)"
              .formatted(
                  identifier(into.name()).asSerializableString(),
                  columns.stream().map(EncodingUtils::escapeIdentifier).collect(joining(", ")),
                  insert);
    }
    return (SinkModifyOperation) tables.getParser().parse(insert).get(0);
  }

  /** Keeps a compiled plan from loading the connectors that it names. */
  void standInForPlans() {
    tables.loadModule("stand-ins", StandIns.module(it -> sink.apply(it), sources));
  }

  /** Returns the error in the definition of what a statement did not find, or else its own. */
  Refusal explain(Throwable failure, Statement statement) {
    String message = FlinkErrors.message(failure);
    return failures.entrySet().stream()
        .filter(it -> message.contains("Object '" + it.getKey() + "' not found"))
        .map(Map.Entry::getValue)
        .findFirst()
        .orElseGet(() -> FlinkErrors.inStatement(failure, statement));
  }

  static ObjectIdentifier identifier(Name name) {
    return ObjectIdentifier.of(name.catalog(), name.database(), name.table());
  }

  /** Returns the rule of the connector that the class path has under the table's identifier. */
  static Rule rule(Target target, Map<String, String> options) throws Refusal {
    String connector = target.connector();
    try {
      ClassLoader loader = Declaration.class.getClassLoader();
      Object factory =
          FactoryUtil.discoverFactory(loader, DynamicTableSinkFactory.class, connector);
      return Rule.of(connector, factory.getClass().getName(), options);
    } catch (RuntimeException | LinkageError e) {
      throw FlinkErrors.inOptions(e, target, target.placeOf("connector"));
    }
  }

  /** Has the connector validate the table's options. Takes the factory of its catalog, or null. */
  static DynamicTableSink sinkOf(
      DynamicTableSinkFactory factory, ObjectIdentifier name, ResolvedCatalogTable table) {
    return FactoryUtil.createDynamicTableSink(
        factory,
        name,
        table,
        Map.of(),
        new Configuration(),
        Declaration.class.getClassLoader(),
        factory == null);
  }

  static boolean isBatch(Target target) {
    boolean isStreaming = target.setting("execution.runtime-mode").equalsIgnoreCase("streaming");
    return target.isBatch() || target.write().overwrites() && !isStreaming;
  }

  private void execute(Definition definition) throws Refusal {
    if (!executed.add(definition)) {
      return;
    }
    if (definition.base != null) {
      execute(definition.base);
    }
    // A statement has its own name in it, which an earlier file may have used too.
    enter(
        definition.scope,
        definition.uses.stream().filter(it -> !it.name.equals(definition.name)).toList());
    createDatabase(definition.name);
    try {
      Operation operation = tables.getParser().parse(definition.statement.textInPlace()).get(0);
      if (operation instanceof CreateTableASOperation create) {
        operation = create.getCreateTableOperation();
      } else if (operation instanceof ReplaceTableAsOperation replace) {
        operation = replace.getCreateTableOperation();
      }
      tables.executeInternal(operation);
    } catch (RuntimeException | LinkageError e) {
      throw explain(e, definition.statement);
    }
  }

  private void createDatabase(Name name) {
    if (tables.getCatalog(name.catalog()).isEmpty()) {
      String type = target.catalogType(name.catalog());
      StandIns catalog = new StandIns(name.catalog(), type, it -> sink.apply(it), sources);
      Planner.register(tables, name.catalog(), catalog);
    }
    try {
      tables
          .getCatalog(name.catalog())
          .orElseThrow()
          .createDatabase(name.database(), new CatalogDatabaseImpl(Map.of(), null), true);
    } catch (DatabaseAlreadyExistException e) {
      throw new IllegalStateException(e);
    }
  }
}
