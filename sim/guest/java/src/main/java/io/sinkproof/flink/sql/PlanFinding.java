package io.sinkproof.flink.sql;

import java.util.Map;

/**
 * Something that breaks the job or its data, and that the plan shows without a run.
 *
 * @param rule its name in check/plan/rules.def, which has the harm and the title
 * @param pinIfAccepted as --set takes it, to keep what the user has accepted out of the runs; or
 *     empty
 */
record PlanFinding(String rule, Token place, String message, String remedy, String pinIfAccepted) {
  PlanFinding(String rule, Token place, String message, String remedy) {
    this(rule, place, message, remedy, "");
  }

  Map<String, Object> toMap() {
    return Map.of(
        "rule", rule,
        "file", place.source().name(),
        "line", place.line(),
        "message", message,
        "remedy", remedy,
        "pin_if_accepted", pinIfAccepted);
  }
}
