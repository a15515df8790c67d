package io.sinkproof.flink.sql;

import io.sinkproof.flink.job.Cautions;
import io.sinkproof.flink.sql.Statement.Option;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;

/** What a script shows about the job around a table, which only --run would run. */
final class JobRules {
  private static final List<String> MODES =
      List.of("execution.checkpointing.mode", "execution.checkpointing.consistency-mode");
  private static final List<String> GENERATORS = List.of("datagen", "faker", "values");

  private JobRules() {}

  static List<String> cautions(Target target, QueryPlan plan, boolean commits) {
    List<String> cautions = new ArrayList<>();
    if (target.isBatch()) {
      return cautions;
    }
    for (Definition source : usedBy(target)) {
      Option start = startAtLatest(source.options());
      if (start != null && source != target.definition()) {
        String setting = "'%s', %s".formatted(start.value(), start.key().place());
        String text = Cautions.startsAtLatest(source.name.table(), setting);
        cautions.add(Cautions.asked("starts-at-latest", text));
      }
    }
    if (commits && MODES.stream().anyMatch(it -> target.setting(it).matches("(?i)at.least.once"))) {
      cautions.add(
          Cautions.asked("checkpoint-mode", Cautions.modeContradicts(target.name().table())));
    }
    for (QueryPlan.Insert insert : plan.inserts) {
      if (insert.query().submission().plan == null && hasKeyedState(insert.rows())) {
        cautions.add(Cautions.noUid("the query (%s)".formatted(insert.place()), true));
      }
    }
    return cautions;
  }

  /** A script whose rows are generated stands for a table, and says nothing about a job. */
  static boolean readsSource(Target target) {
    return usedBy(target).stream()
        .filter(source -> source != target.definition())
        .map(source -> source.options().get("connector"))
        .anyMatch(connector -> connector != null && !GENERATORS.contains(connector.value()));
  }

  /** A view reads what it names, but a table does not read the one that it is LIKE. */
  private static Set<Definition> usedBy(Target target) {
    Set<Definition> seen = new LinkedHashSet<>();
    Queue<Definition> waiting = new ArrayDeque<>();
    target.queries().forEach(query -> waiting.addAll(query.uses()));
    for (Definition next = waiting.poll(); next != null; next = waiting.poll()) {
      if (seen.add(next) && !next.options().containsKey("connector")) {
        waiting.addAll(next.uses);
      }
    }
    return seen;
  }

  /** Returns the option that makes a table of Kafka start at its end, or null. */
  private static Option startAtLatest(Map<String, Option> options) {
    Option mode = options.get("scan.startup.mode");
    boolean followsGroup = mode == null || mode.value().equalsIgnoreCase("group-offsets");
    Option start = followsGroup ? options.get("properties.auto.offset.reset") : mode;
    boolean isKafka = options.containsKey("topic") || options.containsKey("topic-pattern");
    return isKafka && start != null && start.value().matches("(?i)latest(-offset)?") ? start : null;
  }

  /** Flink's planner puts an exchange before each operator that has keyed state. */
  private static boolean hasKeyedState(PlanNode node) {
    return node.is("Exchange") || node.inputs().stream().anyMatch(JobRules::hasKeyedState);
  }
}
