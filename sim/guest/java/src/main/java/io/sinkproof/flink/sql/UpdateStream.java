package io.sinkproof.flink.sql;

import static java.util.stream.Collectors.joining;

import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.flink.types.RowKind;

/**
 * What a plan certainly does to the changes of a key. Each method errs towards "no", because its
 * answer becomes a finding.
 */
final class UpdateStream {
  /** A call, at most cast, whose result is another one a second later. */
  private static final Pattern FRESH =
      Pattern.compile(
          "(?:CAST\\(|PROCTIME_MATERIALIZE\\()*"
              + "((?:UUID|NOW|PROCTIME|RAND|UNIX_TIMESTAMP|CURRENT_ROW_TIMESTAMP)\\(\\)"
              + "|CURRENT_TIMESTAMP|LOCALTIMESTAMP)(?!.*:(DATE|\\w*INT|DECIMAL|BOOLEAN)).*");

  private static final Pattern COPY = Pattern.compile("\\$\\d+|CAST\\(\\$\\d+\\):TIMESTAMP.*");

  private UpdateStream() {}

  /**
   * Returns the columns of a shuffle that an update can change while the key stays. The retraction
   * and the new row then go to different subtasks.
   */
  static Optional<String> fork(PlanNode node, Set<Integer> key) {
    if (key.isEmpty() || !node.updates()) {
      return Optional.empty();
    }
    if (node.is("Exchange")
        && !node.input().upsertKeys().isEmpty()
        && !isFixed(node.input(), node.shuffleKey(), key)) {
      return Optional.of(
          node.shuffleKey().stream().map(node.columnNames()::get).collect(joining(", ")));
    }
    Set<Integer> fixed = node.is("Join", "TemporalJoin") ? node.withJoinPartners(key) : key;
    return node.origins(fixed).stream()
        .flatMap(origin -> fork(origin.getKey(), origin.getValue()).stream())
        .findFirst();
  }

  /** Returns the function that gives a column a new value in each retraction. */
  static Optional<String> freshCall(PlanNode node, int column) {
    if (!node.updates()) {
      return Optional.empty();
    }
    if (node.is("Calc") && !COPY.matcher(node.expression(column)).matches()) {
      Matcher call = FRESH.matcher(node.expression(column));
      return call.matches() ? Optional.of(call.group(1)) : Optional.empty();
    }
    return node.origins(Set.of(column)).stream()
        .flatMap(from -> from.getValue().stream().map(it -> freshCall(from.getKey(), it)))
        .flatMap(Optional::stream)
        .findFirst();
  }

  /**
   * Returns whether a source can delete a key. An outer join also emits deletes, but follows each
   * with a new row.
   */
  static boolean deletesKeys(PlanNode node, Set<Integer> key) {
    if (!node.changes().contains(RowKind.DELETE)) {
      return false;
    }
    var origins = node.origins(key).stream().filter(it -> !it.getValue().isEmpty()).toList();
    return origins.isEmpty()
        ? node.inputs().stream().allMatch(input -> deletesKeys(input, Set.of()))
        : origins.stream().anyMatch(it -> deletesKeys(it.getKey(), it.getValue()));
  }

  /** Returns whether the columns follow from the table's key and from one of the node's own. */
  private static boolean isFixed(PlanNode node, Set<Integer> columns, Set<Integer> key) {
    Set<Integer> others = new TreeSet<>(columns);
    others.removeAll(key);
    if (others.isEmpty()
        || !node.updates()
        || node.upsertKeys().stream().anyMatch(own -> own.containsAll(others))) {
      return true;
    }
    var origins = node.origins(others);
    var keys = node.origins(key);
    return !origins.isEmpty()
        && IntStream.range(0, origins.size())
            .allMatch(
                i ->
                    isFixed(
                        origins.get(i).getKey(),
                        origins.get(i).getValue(),
                        keys.get(i).getValue()));
  }
}
