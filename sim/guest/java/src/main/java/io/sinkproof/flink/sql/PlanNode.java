package io.sinkproof.flink.sql;

import static io.sinkproof.flink.sql.Reflection.call;
import static io.sinkproof.flink.sql.Reflection.callStatic;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.flink.table.api.internal.TableEnvironmentInternal;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.operations.Operation;
import org.apache.flink.types.RowKind;

/**
 * A node of Flink's optimized physical plan. The planner has a class loader of its own, so this
 * takes reflection. A set of columns holds their indexes in the node's output.
 */
record PlanNode(Object rel) {
  private static final String PLANNER = "org.apache.flink.table.planner.";
  private static final Pattern BLAMED = Pattern.compile("non.deterministic function: '?(\\w+)");
  private static final Pattern FIELD = Pattern.compile("\\$(\\d+)");

  /** Plans one INSERT as EXPLAIN does, and returns its sink. */
  static PlanNode of(TableEnvironmentInternal tables, Operation insert) {
    return new PlanNode(call(call(graphsOf(tables, List.of(insert)), "_2"), "head"));
  }

  /** Returns how many sinks a statement set has, since Flink may merge those of one table. */
  static int countSinks(TableEnvironmentInternal tables, List<? extends Operation> inserts) {
    return Set.copyOf((List<?>) call(call(graphsOf(tables, inserts), "_3"), "getRootNodes")).size();
  }

  private static Object graphsOf(TableEnvironmentInternal tables, List<? extends Operation> all) {
    return call(call(tables, "getPlanner"), "getExplainGraphs", all);
  }

  /** Takes the names that Flink's classes have after StreamPhysical. */
  boolean is(String... kinds) {
    return Stream.of(kinds).anyMatch(it -> className().equals("StreamPhysical" + it));
  }

  List<PlanNode> inputs() {
    return ((List<?>) call(rel, "getInputs")).stream().map(PlanNode::new).toList();
  }

  PlanNode input() {
    return inputs().get(0);
  }

  List<String> columnNames() {
    return ((List<?>) call(call(rel, "getRowType"), "getFieldNames"))
        .stream().map(String::valueOf).toList();
  }

  ChangelogMode changes() {
    if (!className().startsWith("Stream")) {
      return ChangelogMode.insertOnly();
    }
    Object mode = callStatic(type("plan.utils.ChangelogPlanUtils"), "getChangelogMode", rel);
    return (ChangelogMode) call(mode, "get");
  }

  boolean updates() {
    return !changes().containsOnly(RowKind.INSERT);
  }

  boolean materializes() {
    return is("Sink") && (Boolean) call(rel, "upsertMaterialize");
  }

  /** Returns the unique keys under which changes stay in order, the smallest first. */
  List<Set<Integer>> upsertKeys() {
    Object query = call(call(rel, "getCluster"), "getMetadataQuery");
    Object flinks = callStatic(type("plan.metadata.FlinkRelMetadataQuery"), "reuseOrCreate", query);
    return (call(flinks, "getUpsertKeys", rel) instanceof Set<?> keys ? keys : Set.of())
        .stream()
            .map(key -> columns((Iterable<?>) key))
            .sorted(Comparator.<Set<Integer>>comparingInt(Set::size).thenComparing(Set::toString))
            .toList();
  }

  /** Returns the columns by which an Exchange hashes. */
  Set<Integer> shuffleKey() {
    return columns((Iterable<?>) call(call(rel, "getDistribution"), "getKeys"));
  }

  /** Returns the columns, and those that a Join requires to be equal to one of them. */
  Set<Integer> withJoinPartners(Set<Integer> columns) {
    Set<Integer> all = new TreeSet<>(columns);
    int[] left = (int[]) call(call(rel, "joinSpec"), "getLeftKeys");
    int[] right = (int[]) call(call(rel, "joinSpec"), "getRightKeys");
    for (int i = 0; i < left.length; i++) {
      List<Integer> pair = List.of(left[i], right[i] + input().columnNames().size());
      if (pair.stream().anyMatch(columns::contains)) {
        all.addAll(pair);
      }
    }
    return all;
  }

  /** Returns the columns by which a window aggregation groups, apart from its window. */
  Optional<List<String>> windowGrouping() {
    return is("WindowAggregate", "GlobalWindowAggregate", "GroupWindowAggregate")
        ? Optional.of(columnNames().subList(0, ((int[]) call(rel, "grouping")).length))
        : Optional.empty();
  }

  /** Returns whether this is a Calc that keeps every row, and only copies or casts the columns. */
  boolean passesOn(Set<Integer> columns) {
    return is("Calc")
        && call(call(rel, "getProgram"), "getCondition") == null
        && columns.stream().allMatch(it -> expression(it).matches("(CAST\\()?\\$\\d+(\\):.*)?"));
  }

  /** Returns how a Calc computes a column, as Calcite prints it but without string literals. */
  String expression(int column) {
    Object program = call(rel, "getProgram");
    Object reference = ((List<?>) call(program, "getProjectList")).get(column);
    return call(program, "expandLocalRef", reference).toString().replaceAll("'[^']*'", "''");
  }

  /**
   * Returns the inputs whose changes this node passes on one by one, each with the columns that the
   * given ones come from. An aggregation or a ranking makes changes of its own, and has none.
   */
  List<Map.Entry<PlanNode, Set<Integer>>> origins(Set<Integer> columns) {
    if (is("Calc")) {
      Set<Integer> used = new TreeSet<>();
      columns.stream()
          .flatMap(column -> FIELD.matcher(expression(column)).results())
          .forEach(field -> used.add(Integer.valueOf(field.group(1))));
      return List.of(Map.entry(input(), used));
    }
    if (is("Exchange", "Union", "DropUpdateBefore", "MiniBatchAssigner", "WatermarkAssigner")) {
      return inputs().stream().map(input -> Map.entry(input, columns)).toList();
    }
    if (is("Join")) {
      int width = input().columnNames().size();
      return List.of(input().share(columns, 0), inputs().get(1).share(columns, width));
    }
    return is("TemporalJoin", "LookupJoin", "Correlate")
        ? List.of(input().share(columns, 0))
        : List.of();
  }

  /** Returns what EXPLAIN PLAN_ADVICE says about non-deterministic updates, without its plan. */
  Optional<String> nondeterminism() {
    Object analyzer =
        Reflection.constant(type("analyze.NonDeterministicUpdateAnalyzer"), "INSTANCE");
    try {
      return ((Optional<?>) call(analyzer, "analyze", rel))
          .map(result -> (String) call(call(result, "getAdvice"), "getContent"))
          .filter(text -> !isOnlyAboutParsing(text))
          .map(text -> text.split("\n|\\('UB'", 2)[0].replace(" ) ", ") ").strip());
    } catch (UnsupportedOperationException e) {
      return Optional.of("it cannot analyze this plan: " + e.getMessage().split(",")[0]);
    }
  }

  /** Flink takes UNIX_TIMESTAMP for non-deterministic even where it only parses a text. */
  private boolean isOnlyAboutParsing(String advice) {
    List<String> functions = BLAMED.matcher(advice).results().map(it -> it.group(1)).toList();
    return !functions.isEmpty()
        && functions.stream().allMatch("UNIX_TIMESTAMP"::equals)
        && !hasUnstableCall();
  }

  /** Flink names only the first such call that it meets. */
  private boolean hasUnstableCall() {
    return Lineage.isUnstable(call(rel, "getRelDetailedDescription").toString())
        || inputs().stream().anyMatch(PlanNode::hasUnstableCall);
  }

  /** Returns those columns of a join that are this input's, which start at the offset. */
  private Map.Entry<PlanNode, Set<Integer>> share(Set<Integer> columns, int offset) {
    Set<Integer> own = new TreeSet<>();
    new TreeSet<>(columns)
        .subSet(offset, offset + columnNames().size())
        .forEach(column -> own.add(column - offset));
    return Map.entry(this, own);
  }

  private static Set<Integer> columns(Iterable<?> indexes) {
    Set<Integer> columns = new TreeSet<>();
    indexes.forEach(index -> columns.add((Integer) index));
    return columns;
  }

  private String className() {
    return rel.getClass().getSimpleName();
  }

  private Class<?> type(String name) {
    return Reflection.typeBeside(rel, PLANNER + name);
  }
}
