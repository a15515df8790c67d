package io.sinkproof.jvm;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;

/**
 * A change of a connector's settings that sinkproof tries after a finding.
 *
 * <p>remedies.json has rules for each engine. A rule has {@code findings}, and applies if the
 * settings match all patterns in its {@code when}. It either has the values to {@code set}, or
 * changes each declared setting that matches {@code name} and {@code from} {@code to} one value.
 *
 * @param values an empty one stands for the default
 * @param findings shell patterns for the ids that it may remove, separated by spaces
 */
public record SettingChange(Map<String, String> values, String findings) {
  /**
   * Returns the most promising first.
   *
   * @param declared the settings of the connector's ConfigDef or factory, with their defaults
   */
  public static List<SettingChange> propose(
      String engine, Map<String, String> given, Map<String, String> declared) {
    Map<String, String> effective = new TreeMap<>(declared);
    given.forEach((key, value) -> effective.put(key, value.strip()));
    Map<Object, SettingChange> changes = new LinkedHashMap<>();
    for (Map<?, ?> rule : rulesFor(engine)) {
      if (texts(rule.get("when")).entrySet().stream()
          .allMatch(it -> matches(effective.getOrDefault(it.getKey(), ""), it.getValue()))) {
        for (Map<String, String> values : valuesOf(rule, effective, declared)) {
          values.entrySet().removeIf(it -> changesNothing(it, given, effective));
          changes.putIfAbsent(values, new SettingChange(values, (String) rule.get("findings")));
        }
      }
    }
    changes.remove(Map.of());
    return List.copyOf(changes.values());
  }

  /** Returns it for the protocol's first line. Takes the words for one setting and its value. */
  public Map<String, String> describe(BinaryOperator<String> words) {
    String text =
        values.entrySet().stream()
            .map(it -> words.apply(it.getKey(), it.getValue()))
            .collect(Collectors.joining(", "));
    String flag = values.entrySet().stream().map(Object::toString).collect(Collectors.joining(","));
    return Map.of("text", text, "option", flag, "findings", findings);
  }

  private static boolean changesNothing(
      Map.Entry<String, String> change, Map<String, String> given, Map<String, String> effective) {
    return change.getValue().isEmpty()
        ? !given.containsKey(change.getKey())
        : change.getValue().equalsIgnoreCase(effective.get(change.getKey()));
  }

  private static List<Map<String, String>> valuesOf(
      Map<?, ?> rule, Map<String, String> effective, Map<String, String> declared) {
    if (rule.containsKey("set")) {
      return List.of(texts(rule.get("set")));
    }
    return effective.keySet().stream()
        .filter(key -> declared.containsKey(key) && matches(key, rule.get("name")))
        .filter(key -> matches(effective.get(key), rule.get("from")))
        .map(key -> texts(Map.of(key, rule.get("to"))))
        .toList();
  }

  private static boolean matches(String text, Object pattern) {
    return text.matches("(?is)" + pattern);
  }

  private static Map<String, String> texts(Object object) {
    Map<String, String> texts = new LinkedHashMap<>();
    if (object instanceof Map<?, ?> members) {
      members.forEach((key, value) -> texts.put(key.toString(), value.toString()));
    }
    return texts;
  }

  private static List<Map<?, ?>> rulesFor(String engine) {
    try (InputStream file = SettingChange.class.getResourceAsStream("remedies.json")) {
      var all = Json.parseObject(new String(file.readAllBytes(), StandardCharsets.UTF_8));
      List<Map<?, ?>> rules = new ArrayList<>();
      for (String part : List.of(engine, "any")) {
        ((List<?>) all.get(part)).forEach(rule -> rules.add((Map<?, ?>) rule));
      }
      return rules;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
