package io.sinkproof.flink.sql;

import io.sinkproof.jvm.Refusal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Finds another sink of a table's job that can run beside it, in one process.
 *
 * <p>A run has one service and one kind of row. So the neighbor keeps its own options and
 * destination, but gets the table's columns, and must then have the same contract.
 */
final class Neighbor {
  /** The rows also depend on the query, which is not planned for a neighbor. */
  private static final List<String> OWN_KEYS = List.of("destination", "rows", "padding");

  private Neighbor() {}

  /** Of several, each table takes the one after it, so that every sink meets another. */
  static Optional<SqlSink> of(SqlSink sink, Target target, Flags flags) {
    for (Target.Query query : target.queries()) {
      List<Submission.Insert> inserts = query.submission().inserts;
      int own = inserts.stream().map(Submission.Insert::query).toList().indexOf(query);
      for (int i = 1; i < inserts.size(); i++) {
        Target other = inserts.get((own + i) % inserts.size()).target();
        Optional<SqlSink> found = withOptionsOf(other, target, flags).filter(it -> fits(it, sink));
        if (found.isPresent()) {
          return found;
        }
      }
    }
    return Optional.empty();
  }

  private static Optional<SqlSink> withOptionsOf(Target other, Target target, Flags flags) {
    Map<String, String> theirs = Target.values(other.options());
    Map<String, String> ours = Target.values(target.options());
    boolean isAlike =
        theirs.keySet().containsAll(ours.keySet())
            && theirs.keySet().stream()
                .filter(key -> key.equals("connector") || key.contains("format"))
                .allMatch(key -> theirs.get(key).equals(ours.get(key)));
    if (!isAlike) {
      return Optional.empty();
    }
    Target.Write write = target.write();
    Target changed =
        new Target(
            target.name(),
            target.definition(),
            new Target.Write(
                write.columns(), other.options(), write.partition(), write.overwrites()),
            target.queries(),
            target.settings(),
            target.catalogs());
    try {
      return Optional.of(new SqlSink(other.name().table(), changed, flags, false));
    } catch (Refusal e) {
      return Optional.empty(); // Its options name columns that the table lacks.
    }
  }

  private static boolean fits(SqlSink neighbor, SqlSink sink) {
    Map<String, Object> theirs = new HashMap<>(neighbor.contract().toMap());
    Map<String, Object> ours = new HashMap<>(sink.contract().toMap());
    boolean isElsewhere = !Objects.equals(theirs.get("destination"), ours.get("destination"));
    theirs.keySet().removeAll(OWN_KEYS);
    ours.keySet().removeAll(OWN_KEYS);
    return isElsewhere && theirs.equals(ours) && neighbor.type().equals(sink.type());
  }
}
