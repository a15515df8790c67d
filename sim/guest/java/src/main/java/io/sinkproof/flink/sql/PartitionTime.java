package io.sinkproof.flink.sql;

import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Values of partition columns from which Flink's trigger 'partition-time' can read a time. */
final class PartitionTime {
  private static final String OPTION = "partition.time-extractor.timestamp-";

  /** It fits the constant parts of a pattern, as in "$month-01 00:00:00". */
  private static final LocalDateTime TIME = LocalDateTime.of(2026, 1, 1, 0, 0);

  private PartitionTime() {}

  /** Returns a text for each column in the pattern, or nothing if no time fits it. */
  static Map<String, String> texts(Map<String, String> options, List<String> keys) {
    String trigger = Wiring.spelling(options.getOrDefault("sink.partition-commit.trigger", ""));
    if (keys.isEmpty() || !trigger.equals("partition-time")) {
      return Map.of();
    }
    String pattern = options.getOrDefault(OPTION + "pattern", "$" + keys.get(0));
    String anyKey = keys.stream().map(Pattern::quote).collect(Collectors.joining("|"));
    Matcher use = Pattern.compile("\\$(" + anyKey + ")").matcher(pattern);
    List<String> used = new ArrayList<>();
    StringBuilder shape = new StringBuilder();
    int end = 0;
    while (use.find()) {
      used.add(use.group(1));
      shape.append(Pattern.quote(pattern.substring(end, use.start()))).append("(.+)");
      end = use.end();
    }
    Pattern whole = Pattern.compile(shape + Pattern.quote(pattern.substring(end)));
    for (String time : times(options.get(OPTION + "formatter"))) {
      Matcher match = whole.matcher(time);
      if (match.matches()) {
        Map<String, String> texts = new HashMap<>();
        used.forEach(key -> texts.put(key, match.group(used.indexOf(key) + 1)));
        return texts;
      }
    }
    return Map.of();
  }

  /** Takes null for Flink's default, which reads a date with or without a time. */
  private static List<String> times(String formatter) {
    try {
      return (formatter == null ? List.of("yyyy-MM-dd", "yyyy-MM-dd HH:mm:ss") : List.of(formatter))
          .stream().map(it -> TIME.format(DateTimeFormatter.ofPattern(it, Locale.ROOT))).toList();
    } catch (IllegalArgumentException | DateTimeException e) {
      return List.of(); // The connector reports it.
    }
  }
}
