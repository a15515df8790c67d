package io.sinkproof.flink.sql;

import io.sinkproof.Guarantee;
import io.sinkproof.flink.job.Cautions;
import io.sinkproof.jvm.Refusal;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Judges whether a table ends up with one row for each key that its queries have. */
final class KeyRules {
  /** Whether the changes of a key can reach the sink through different subtasks. */
  boolean forks;

  /** The columns that a SinkMaterializer compares, although a retraction computes them anew. */
  final Set<String> refreshed = new LinkedHashSet<>();

  private final Wiring wiring;
  private final Target target;
  private final QueryPlan query;
  private final Advice advice;

  KeyRules(Wiring wiring, QueryPlan query, Advice advice) {
    this.wiring = wiring;
    this.query = query;
    this.advice = advice;
    target = wiring.target();
  }

  /** Takes whether the table keeps the last change of each key. */
  void judgeUpdates(boolean isKeyed) throws Refusal {
    for (QueryPlan.Insert insert : query.inserts) {
      if (isKeyed && insert.rows().updates()) {
        judgeOrder(insert);
      }
      if (insert.rows().updates() && !(isKeyed && findsLostDeletes(insert))) {
        insert.sink().nondeterminism().ifPresent(why -> warnOfUpdates(insert, why));
      }
    }
  }

  /** For a table that appends each insert, although it has a primary key. */
  void judgeUnenforcedKey() {
    String option = wiring.lake() == null ? null : "write.upsert.enabled";
    String remedy =
        option == null
            ? "make the query's rows unique, or deduplicate when you read the table"
            : "set '%s' = 'true' in the table's options".formatted(option);
    String fact =
        "the table at %s does not enforce its primary key (%s), so a repeated key leaves two rows"
            .formatted(target.place().place(), query.namesOf(query.key));
    for (QueryPlan.Insert insert : query.inserts) {
      Optional<String> wider =
          query.widerKey(insert.rows()).or(() -> query.hiddenWiderKey(insert.rows()));
      if (option != null && wider.isPresent() && !insert.rows().updates()) {
        String message =
            "%s, and the query at %s has a row for each (%s)"
                .formatted(fact, insert.place(), wider.get());
        String either = "%s, or put (%s) into its primary key".formatted(remedy, wider.get());
        advice.findings.add(new PlanFinding("key-not-enforced", target.place(), message, either));
        return;
      }
    }
    if (query.inserts.isEmpty()
        || !query.inserts.stream().allMatch(it -> query.hasKey(it.rows()))) {
      advice.cautions.add(Cautions.asked("key-not-enforced", fact + "; " + remedy));
    }
  }

  private void judgeOrder(QueryPlan.Insert insert) throws Refusal {
    Optional<String> fork = UpdateStream.fork(insert.rows(), query.key).filter(it -> isParallel());
    boolean isReordered = fork.isPresent() && insert.sink().materializes();
    if (isReordered && wiring.guarantee() != Guarantee.AT_LEAST_ONCE) {
      // The journal cannot tell a row that the materializer repeats from one that the sink does.
      advice.cautions.add(
          ("when (%s) changes in the query at %s, its SinkMaterializer can write an older row and"
                  + " then the newer one again. To count duplicates, the runs kept each key on one"
                  + " path; --guarantee at-least-once tests several")
              .formatted(fork.get(), insert.place()));
    } else {
      forks |= isReordered || fork.isPresent() && insert.lacksMaterializer();
    }
    if (!insert.lacksMaterializer()) {
      return;
    }
    Token setting = target.settings().get(QueryPlan.MATERIALIZE).key();
    String where = setting == target.place() ? "Flink's configuration" : setting.place();
    String remedy =
        wiring.lake() == null || wiring.lake().takesMaterializer()
            ? "SET '%s' = 'AUTO'".formatted(QueryPlan.MATERIALIZE)
            : "give the table a 'sequence.field' that grows with each update";
    if (fork.isEmpty()) {
      advice.cautions.add(
          Cautions.asked(
              "unproven-order",
              ("Flink cannot prove that the query at %s keeps the changes of a key in order,"
                      + " and %s switches its SinkMaterializer off; the runs assumed that order. If"
                      + " in doubt, %s")
                  .formatted(insert.place(), where, remedy)));
      return;
    }
    String message =
        ("the query at %s shuffles updates by (%s). When that value changes, the retraction and"
                + " the new row of one (%s) go to different subtasks, and a late retraction deletes"
                + " the new row. A SinkMaterializer prevents that, but %s switches it off")
            .formatted(insert.place(), fork.get(), query.namesOf(query.key), where);
    String either = "%s; or accept this if (%s) never changes".formatted(remedy, fork.get());
    advice.findings.add(
        new PlanFinding("materializer-off", setting, message, either, Disorder.ONE_PATH));
  }

  /** Without an upsert key, SinkUpsertMaterializer ignores a retraction that equals no row. */
  private boolean findsLostDeletes(QueryPlan.Insert insert) {
    PlanNode rows = insert.rows();
    boolean comparesRows = insert.sink().materializes() && rows.upsertKeys().isEmpty();
    Map<Integer, String> calls = new TreeMap<>();
    for (int column : query.physicalColumns()) {
      if (comparesRows || query.key.contains(column)) {
        UpdateStream.freshCall(rows, column).ifPresent(call -> calls.put(column, call));
      }
    }
    if (calls.isEmpty() || !UpdateStream.deletesKeys(rows, query.key)) {
      return false;
    }
    boolean isInKey = calls.keySet().stream().anyMatch(query.key::contains);
    if (!isInKey) {
      calls.keySet().forEach(column -> refreshed.add(query.namesOf(Set.of(column))));
    }
    String names = query.namesOf(calls.keySet());
    List<String> functions = calls.values().stream().distinct().toList();
    advice.findings.add(
        new PlanFinding(
            "nondeterministic-update",
            insert.query().statement().placeOf(functions.get(0).replace("()", "")),
            "the query at %s computes %s from %s, also for a delete. %s, so the row stays"
                .formatted(
                    insert.place(),
                    names,
                    String.join(" and ", functions),
                    isInKey
                        ? "The delete then has another key than its row"
                        : "The SinkMaterializer then finds no equal row and drops the delete"),
            "compute %s from the row's own values, or let the destination fill it in"
                .formatted(names),
            isInKey ? "" : Disorder.EQUAL_RETRACTIONS));
    return true;
  }

  private void warnOfUpdates(QueryPlan.Insert insert, String why) {
    advice.cautions.add(
        Cautions.asked(
            "unequal-retraction",
            ("a retraction in the query at %s may not match its row. Flink's planner says:"
                    + " %s")
                .formatted(insert.place(), why)));
  }

  private boolean isParallel() {
    String ofTables = target.setting("table.exec.resource.default-parallelism").strip();
    boolean isSet = ofTables.matches("\\d+");
    return !(isSet ? ofTables : target.setting("parallelism.default").strip()).equals("1");
  }
}
