package io.sinkproof.flink.sql;

import io.sinkproof.flink.sql.Script.Definition;
import io.sinkproof.flink.sql.Script.Name;
import io.sinkproof.flink.sql.Script.Target;
import io.sinkproof.jvm.Refusal;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.table.api.TableEnvironment;
import org.apache.flink.table.api.internal.TableEnvironmentInternal;
import org.apache.flink.table.catalog.Catalog;
import org.apache.flink.table.catalog.CatalogDatabaseImpl;
import org.apache.flink.table.catalog.GenericInMemoryCatalog;
import org.apache.flink.table.catalog.ResolvedCatalogTable;
import org.apache.flink.table.catalog.exceptions.DatabaseAlreadyExistException;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.factories.DynamicTableSinkFactory;
import org.apache.flink.table.factories.FactoryUtil;
import org.apache.flink.types.RowKind;

/** Has Flink resolve the sink's definition. Every catalog is in memory, whatever the file says. */
final class Declaration {
  private Declaration() {}

  /** Returns the table, with the options of the INSERT's hints. */
  static ResolvedCatalogTable resolve(Target target) throws Refusal {
    TableEnvironment tables = Planner.environment(new StreamExecutionEnvironment(), target, false);
    execute(tables, target.definition());
    ResolvedCatalogTable table =
        ((TableEnvironmentInternal) tables)
            .getCatalogManager()
            .getTableOrError(Planner.identifier(target.name()))
            .getResolvedTable();
    Map<String, String> options = new LinkedHashMap<>(table.getOptions());
    target.hints().forEach((key, hint) -> options.put(key, hint.value()));
    return table.copy(options);
  }

  /** Returns the rule of the connector that the class path has under the table's identifier. */
  static Rule rule(Target target, ResolvedCatalogTable table) throws Refusal {
    Token place = target.placeOf("connector");
    String connector = table.getOptions().get("connector");
    if (connector == null) {
      throw place.refusal("the table has no 'connector' option; a catalog's tables are not read");
    }
    try {
      ClassLoader loader = Declaration.class.getClassLoader();
      Object factory =
          FactoryUtil.discoverFactory(loader, DynamicTableSinkFactory.class, connector);
      return Rule.of(connector, factory.getClass().getName());
    } catch (RuntimeException | LinkageError e) {
      throw FlinkErrors.inOptions(e, target.options().values(), place);
    }
  }

  /** Has the connector validate these options, and returns whether it then accepts deletes. */
  static boolean acceptsDeletes(
      Target target, ResolvedCatalogTable table, Map<String, String> options) throws Refusal {
    try {
      return FactoryUtil.createDynamicTableSink(
              null,
              Planner.identifier(target.name()),
              table.copy(options),
              Map.of(),
              new Configuration(),
              Declaration.class.getClassLoader(),
              true)
          .getChangelogMode(ChangelogMode.all())
          .contains(RowKind.DELETE);
    } catch (RuntimeException | LinkageError e) {
      throw FlinkErrors.inOptions(
          e, target.options().values(), target.definition().statement().first());
    }
  }

  private static void execute(TableEnvironment tables, Definition definition) throws Refusal {
    if (definition.base() != null) {
      execute(tables, definition.base());
    }
    try {
      createDatabase(tables, definition.name());
      createDatabase(tables, definition.scope());
      tables.useCatalog(definition.scope().catalog());
      tables.useDatabase(definition.scope().database());
      tables.executeSql(definition.statement().textInPlace());
    } catch (RuntimeException | DatabaseAlreadyExistException e) {
      throw FlinkErrors.inStatement(e, definition.statement());
    }
  }

  private static void createDatabase(TableEnvironment tables, Name name)
      throws DatabaseAlreadyExistException {
    if (tables.getCatalog(name.catalog()).isEmpty()) {
      Planner.register(tables, new GenericInMemoryCatalog(name.catalog()));
    }
    Catalog catalog = tables.getCatalog(name.catalog()).orElseThrow();
    catalog.createDatabase(name.database(), new CatalogDatabaseImpl(Map.of(), null), true);
  }
}
