package io.sinkproof.flink.sql;

import io.sinkproof.jvm.Refusal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.flink.util.TimeUtils;

/**
 * The recovery window that a connector's options declare. Its rule has these members:
 *
 * <ul>
 *   <li>when, stops_when: patterns, by option, under which the connector stages rows, and under
 *       which it stops once they are too old. A missing option is empty.
 *   <li>retention: the option that says how long the service remembers, its default, the model's
 *       option for that, and the range that the service allows
 *   <li>less: the options that the connector subtracts from it, with their defaults
 * </ul>
 */
record RecoveryWindow(Rule rule, Target target, Map<String, String> options) {
  /** Returns settings of the check, in the form of --set. */
  List<String> pins() throws Refusal {
    List<String> pins = new ArrayList<>();
    if (rule.names().isEmpty() || !holds(rule.part("when"))) {
      return pins;
    }
    Rule retention = rule.part("retention");
    long window = millis(retention.text("option", null), retention.text("default", null));
    long least = TimeUtils.parseDuration(retention.text("min", null)).toMillis();
    long most = TimeUtils.parseDuration(retention.text("max", null)).toMillis();
    pins.add(retention.text("model", null) + "=" + Math.min(Math.max(window, least), most) + "ms");
    for (String option : rule.part("less").names()) {
      window -= millis(option, rule.part("less").text(option, null));
    }
    if (window > 0 && holds(rule.part("stops_when"))) {
      pins.add("sink.recovery_window=" + window + "ms");
    }
    return pins;
  }

  /** Says so if the check takes the table's word for a retention that is not the default. */
  List<String> cautions() throws Refusal {
    Rule retention = rule.part("retention");
    String option = retention.text("option", "");
    if (!options.containsKey(option)
        || !holds(rule.part("when"))
        || millis(option, null)
            <= TimeUtils.parseDuration(retention.text("min", null)).toMillis()) {
      return List.of();
    }
    return List.of(
        "unless --set %s gives the real retention, the service is assumed to have the %s of '%s'"
            .formatted(retention.text("model", null), options.get(option), option));
  }

  private boolean holds(Rule patterns) {
    return patterns.names().stream()
        .allMatch(key -> patterns.matches(key, Wiring.spelling(options.getOrDefault(key, ""))));
  }

  private long millis(String option, String byDefault) throws Refusal {
    try {
      Duration value = TimeUtils.parseDuration(options.getOrDefault(option, byDefault));
      return value.toMillis();
    } catch (IllegalArgumentException | ArithmeticException e) {
      throw target.placeOf(option).refusal("'" + option + "' must be a duration, such as '1 h'");
    }
  }
}
