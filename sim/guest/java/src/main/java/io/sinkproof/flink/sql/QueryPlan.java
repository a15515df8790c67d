package io.sinkproof.flink.sql;

import static java.util.stream.Collectors.joining;

import io.sinkproof.flink.job.Cautions;
import io.sinkproof.flink.sql.Target.Query;
import io.sinkproof.jvm.Refusal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.flink.table.catalog.Column;
import org.apache.flink.table.catalog.ResolvedCatalogTable;
import org.apache.flink.table.operations.SinkModifyOperation;
import org.apache.flink.table.types.DataType;
import org.apache.flink.types.RowKind;

/** What Flink's planner says about the queries that write to a table. */
final class QueryPlan {
  /** Flink's messages for a table or function that the job does not define or bring. */
  private static final Pattern MISSING =
      Pattern.compile(
          "Object '[^']*' not found|No match found for function signature \\w+"
              + "|Cannot instantiate user-defined function '[^']*'|the class path lacks a jar.*"
              + "|Source table '[^']*' of the LIKE clause not found");

  static final String MATERIALIZE = "table.exec.sink.upsert-materialize";

  /**
   * A query that was planned.
   *
   * @param lacksMaterializer whether Flink would add one if the job did not forbid it
   */
  record Insert(Query query, PlanNode sink, boolean lacksMaterializer) {
    PlanNode rows() {
      return sink.input();
    }

    String place() {
      return query.statement().first().place();
    }
  }

  final List<Insert> inserts = new ArrayList<>();

  /** The primary key, as indexes into the columns of the sink. */
  final Set<Integer> key = new LinkedHashSet<>();

  /** Null if there is no query, or if one could not be planned. */
  Changes changes;

  boolean deletes;

  /** A source because of which the input never ends, or null if it may end. */
  String unboundedSource;

  /** Whether each update comes after a retraction of the row that it replaces. */
  boolean retracts = true;

  /** The INSERT whose plan has a SinkMaterializer, or null. */
  Token materialized;

  /** For each column of the primary key that a replay computes differently, the function. */
  final Map<String, String> unstableKeys = new LinkedHashMap<>();

  /** The same for the other columns. */
  final Map<String, String> unstableValues = new LinkedHashMap<>();

  /** What the user should know, each with its place. */
  final List<String> cautions = new ArrayList<>();

  final QueryColumns columns;

  private final Target target;
  private final ResolvedCatalogTable table;
  private final Declaration declaration;

  QueryPlan(Target target, ResolvedCatalogTable table, List<String> key, Declaration declaration) {
    this.target = target;
    this.table = table;
    this.declaration = declaration;
    key.forEach(column -> this.key.add(sinkColumns().indexOf(column)));
    columns = new QueryColumns(target);
  }

  /** Throws Flink's own refusal of a query. */
  void plan() throws Refusal {
    boolean isWhole = true;
    boolean mayEnd = declaration.isBatch;
    for (Query query : target.queries()) {
      String place = query.statement().first().place();
      String missing = query.isCompiled() ? "it is only given as a compiled plan" : null;
      declaration.sources.unbounded.clear();
      try {
        if (missing == null) {
          plan(query, place);
        }
      } catch (RuntimeException | LinkageError | AssertionError e) {
        Refusal refusal = declaration.explain(e, query.statement());
        Matcher match = MISSING.matcher(refusal.getMessage());
        missing = match.find() ? match.group() : null;
        if (missing == null && declaration.sources.unknown.isEmpty()) {
          throw refusal;
        }
      }
      if (missing == null && !declaration.sources.unknown.isEmpty()) {
        missing = "it is unknown whether " + declaration.sources.unknown + " updates rows";
      }
      mayEnd |= declaration.sources.unbounded.isEmpty();
      unboundedSource = declaration.sources.unbounded.stream().findFirst().orElse(null);
      if (missing != null) {
        isWhole = false;
        inserts.removeIf(insert -> insert.query() == query);
        cautions.add(
            "the table was checked alone, as the query at %s could not be planned: %s"
                .formatted(place, missing));
      }
    }
    changes = isWhole ? changes : null;
    unboundedSource = mayEnd ? null : unboundedSource;
  }

  /** Returns which part of the job a verdict is about. */
  String covers() {
    String places = inserts.stream().map(Insert::place).collect(joining(", "));
    return "the table's connector, with generated rows; no source was read (--run reads it); "
        + switch (inserts.size()) {
          case 0 -> "no query was planned or run";
          case 1 -> "the query (%s) was planned, and not run".formatted(places);
          default -> "the queries (%s) were planned, and not run".formatted(places);
        };
  }

  /** Returns whether the planner knows that there is one row for each primary key. */
  boolean hasKey(PlanNode rows) {
    return rows.upsertKeys().stream().anyMatch(key::containsAll);
  }

  /** Returns the query's own key, if that is the primary key and more. */
  Optional<String> widerKey(PlanNode rows) {
    return rows.upsertKeys().stream()
        .filter(own -> !key.isEmpty() && !hasKey(rows) && own.containsAll(key))
        .findFirst()
        .map(this::namesOf);
  }

  /** The same below the last projection, where a cast or a dropped column hides that key. */
  Optional<String> hiddenWiderKey(PlanNode rows) {
    if (key.isEmpty() || hasKey(rows) || !rows.passesOn(key)) {
      return Optional.empty();
    }
    Set<Integer> origins = rows.origins(key).get(0).getValue();
    // Not every Flink knows the key of a window aggregation.
    Optional<List<String>> grouping = rows.input().windowGrouping();
    if (grouping.isPresent()) {
      return grouping
          .filter(names -> !origins.isEmpty() && origins.stream().allMatch(it -> it < names.size()))
          .map(names -> String.join(", ", names) + ", window");
    }
    List<Set<Integer>> keys = rows.input().upsertKeys();
    return keys.stream()
        .filter(own -> own.containsAll(origins) && keys.stream().noneMatch(origins::containsAll))
        .findFirst()
        .map(own -> own.stream().map(rows.input().columnNames()::get).collect(joining(", ")));
  }

  String namesOf(Set<Integer> indexes) {
    return indexes.stream().map(sinkColumns()::get).collect(joining(", "));
  }

  List<Integer> physicalColumns() {
    long count = table.getResolvedSchema().getColumns().stream().filter(Column::isPhysical).count();
    return IntStream.range(0, (int) count).boxed().toList();
  }

  /** Returns whether two INSERTs of a statement set get one sink. In doubt, they do. */
  boolean mergesSinks(Query own, Submission.Insert other) {
    if (!target.name().equals(other.target().name())) {
      return false;
    }
    try {
      var both = List.of(declaration.parse(target, own), declaration.parse(target, other.query()));
      return PlanNode.countSinks(declaration.tables, both) == 1;
    } catch (RuntimeException | LinkageError e) {
      return true; // A caution says that the query could not be planned.
    }
  }

  private void plan(Query query, String place) {
    PlanNode sink = sinkOf(query);
    PlanNode rows = sink.input();
    deletes |= rows.changes().contains(RowKind.DELETE);
    retracts &= rows.changes().contains(RowKind.UPDATE_BEFORE);
    Changes own = Changes.INSERTS;
    boolean lacksMaterializer = false;
    if (rows.updates()) {
      materialized = sink.materializes() ? query.statement().first() : materialized;
      boolean isUnproven = target.setting(MATERIALIZE).equalsIgnoreCase("none") && !hasKey(rows);
      lacksMaterializer = isUnproven && materializesByDefault(query);
      own = sink.materializes() || isUnproven ? Changes.BY_OTHER_KEY : Changes.BY_KEY;
      Optional<String> wider = widerKey(rows);
      if (wider.isPresent()) {
        cautions.add(
            Cautions.asked(
                "rows-overwrite",
                ("the query at %s has a row for each (%s), but the table keeps one for each"
                        + " (%s), so its rows overwrite each other; use PRIMARY KEY (%2$s), or"
                        + " group by (%3$s)")
                    .formatted(place, wider.get(), namesOf(key))));
      }
    }
    inserts.add(new Insert(query, sink, lacksMaterializer));
    changes = changes == null || own.compareTo(changes) > 0 ? own : changes;
    readColumns(declaration.parse(target, query), place);
  }

  private PlanNode sinkOf(Query query) {
    return PlanNode.of(declaration.tables, declaration.parse(target, query));
  }

  private boolean materializesByDefault(Query query) {
    declaration.tables.getConfig().set(MATERIALIZE, "AUTO");
    declaration.tables.getConfig().set(Planner.REQUIRE_ON_CONFLICT, "false");
    try {
      return sinkOf(query).materializes();
    } finally {
      declaration.tables.getConfig().set(MATERIALIZE, "NONE");
      boolean isOff = target.setting(Planner.REQUIRE_ON_CONFLICT).equalsIgnoreCase("false");
      declaration.tables.getConfig().set(Planner.REQUIRE_ON_CONFLICT, Boolean.toString(!isOff));
    }
  }

  /** The parser has given the query a field for each column, apart from static partitions. */
  private void readColumns(SinkModifyOperation operation, String place) {
    Object root = Reflection.call(operation.getChild(), "getCalciteTree");
    List<String> names =
        new ArrayList<>(DataType.getFieldNames(table.getResolvedSchema().toSinkRowDataType()));
    if (operation.getChild().getResolvedSchema().getColumnCount() < names.size()) {
      names.removeAll(target.write().partition().keySet());
    }
    columns.add(operation.getChild(), names);
    for (String column : names) {
      String call = Lineage.unstableCall(root, names.indexOf(column)).orElse(null);
      boolean isInKey = key.contains(sinkColumns().indexOf(column));
      if (call != null && !isInKey) {
        unstableValues.putIfAbsent(column, call);
      } else if (call != null && unstableKeys.putIfAbsent(column, call) == null) {
        cautions.add(
            Cautions.asked(
                "unstable-key",
                ("the query at %s computes the key column %s from %s, so a replay after a"
                        + " failure gives a row another key; compute the key from the row's own"
                        + " values")
                    .formatted(place, column, call)));
      }
    }
  }

  /** The planner puts metadata after the physical columns. */
  private List<String> sinkColumns() {
    return table.getResolvedSchema().getColumns().stream()
        .filter(Column::isPersisted)
        .sorted(Comparator.comparing(column -> !column.isPhysical()))
        .map(Column::getName)
        .toList();
  }
}
