package io.sinkproof.flink.sql;

import static java.util.stream.Collectors.joining;

import io.sinkproof.flink.job.Cautions;
import io.sinkproof.flink.sql.Target.Query;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** Compares the INSERTs into one table with all other INSERTs of the job's files. */
record SharedIdentities(Wiring wiring, QueryPlan plan, Advice advice) {
  private static final String PREFIX = "sink.transactional-id-prefix";
  private static final String SERVERS = "properties.bootstrap.servers";

  /** Takes whether the table keeps the last change of each key. */
  void judge(boolean isKeyed) {
    for (Query query : target().queries()) {
      for (Submission.Insert other : query.submission().neighbors()) {
        int index = target().queries().indexOf(other.query());
        if (index < 0 || index > target().queries().indexOf(query)) {
          judgePrefix(query, other);
          if (isKeyed) {
            judgeKeys(query, other);
          }
        }
      }
    }
  }

  /** KafkaSink names a transaction PREFIX-SUBTASK-NUMBER, whatever its topic. */
  private void judgePrefix(Query query, Submission.Insert other) {
    Map<String, String> theirs = Target.values(other.target().options());
    String prefix = prefixOf(wiring.options());
    boolean isOneJob = query.submission() == other.query().submission();
    if (prefix == null
        || !prefix.equals(prefixOf(theirs))
        || isOneJob && plan.mergesSinks(query, other)) {
      return;
    }
    Token own = target().placeOf(PREFIX);
    String places =
        Stream.of(own, other.target().placeOf(PREFIX))
            .map(Token::place)
            .distinct()
            .collect(joining(" and "));
    String fact =
        "%s share the transactional id prefix of %s".formatted(both(query, other), places);
    String remedy =
        target().name().equals(other.target().name())
            ? "join the queries with UNION ALL, or give each its own '%s' in an OPTIONS hint"
            : "give each table its own '%s'";
    remedy = remedy.formatted(PREFIX);
    boolean isOneCluster = Objects.equals(wiring.options().get(SERVERS), theirs.get(SERVERS));
    if (isOneCluster && (isOneJob || overlap(query, other))) {
      String harm = ", so their producers fence each other, and recent connectors refuse to start";
      advice.findings.add(new PlanFinding("shared-prefix", own, fact + harm, remedy));
    } else {
      advice.cautions.add(
          Cautions.asked(
              "shared-prefix",
              ("%s, and fail if they ever run together on one Kafka cluster or TaskManager;"
                      + " %s")
                  .formatted(fact, remedy)));
    }
  }

  private void judgeKeys(Query query, Submission.Insert other) {
    if (target().definition() == other.target().definition() && plan.deletes) {
      advice.cautions.add(
          Cautions.asked(
              "shared-table",
              ("%s write to one table. If their keys overlap, a delete from one removes the"
                      + " other's row; add a column to the primary key that tells them apart")
                  .formatted(both(query, other))));
    }
  }

  /** The SQL client submits a file's INSERTs without waiting, unless table.dml-sync is set. */
  private boolean overlap(Query query, Submission.Insert other) {
    return query.statement().first().source() == other.query().statement().first().source()
        && plan.unboundedSource != null
        && Stream.of(target(), other.target())
            .noneMatch(it -> Boolean.parseBoolean(it.setting("table.dml-sync")));
  }

  private static String prefixOf(Map<String, String> options) {
    boolean hasTransactions =
        options.getOrDefault("connector", "").matches("(upsert-)?kafka")
            && options.getOrDefault("sink.delivery-guarantee", "").matches("(?i)exactly.once");
    return hasTransactions ? options.get(PREFIX) : null;
  }

  private static String both(Query query, Submission.Insert other) {
    return "the INSERTs at %s and %s"
        .formatted(query.statement().first().place(), other.query().statement().first().place());
  }

  private Target target() {
    return wiring.target();
  }
}
