package io.sinkproof.flink.sql;

import io.sinkproof.flink.sql.Target.Query;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;

/** What Flink runs as one job: an INSERT, a statement set, or a compiled plan. */
final class Submission {
  /** A statement, and the table that it writes to. */
  record Insert(Target target, Query query) {}

  final Token place;
  final List<Insert> inserts = new ArrayList<>();

  /** Null unless the job is a compiled plan. */
  final PlanFile plan;

  /** False for a plan that is only compiled. */
  boolean isExecuted = true;

  private final List<Submission> all;

  /** Adds itself to the submissions of the job's files. */
  Submission(Token place, PlanFile plan, List<Submission> all) {
    this.place = place;
    this.plan = plan;
    this.all = all;
    all.add(this);
  }

  /** Returns the statements that may run at the same time as its own, and those too. */
  List<Insert> neighbors() {
    return all.stream()
        .filter(other -> other == this || isExecuted && other.isExecuted)
        .flatMap(other -> other.inserts.stream())
        .toList();
  }

  /** Returns the tokens of its statements, and of the definitions that they use. */
  List<String> words() {
    List<Statement> statements = new ArrayList<>();
    Set<Definition> seen = new HashSet<>();
    Queue<Definition> waiting = new ArrayDeque<>();
    for (Insert insert : inserts) {
      statements.add(insert.query().statement());
      waiting.addAll(insert.query().uses());
    }
    for (Definition next = waiting.poll(); next != null; next = waiting.poll()) {
      if (seen.add(next)) {
        statements.add(next.statement);
        waiting.addAll(next.uses);
      }
    }
    return statements.stream().flatMap(it -> it.tokens().stream()).map(Token::text).toList();
  }

  /** Returns those that the same SQL client has planned before it. */
  List<Submission> predecessors() {
    return all.subList(0, all.indexOf(this)).stream()
        .filter(other -> other.place.source() == place.source() && !other.inserts.isEmpty())
        .toList();
  }
}
