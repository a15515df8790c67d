package io.sinkproof.connect;

import io.sinkproof.jvm.Json;
import io.sinkproof.jvm.Refusal;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What connectors.json and the flags say about a connector with certain settings.
 *
 * <p>An entry has {@code service} and {@code destination}, or else {@code refuse} with a reason. It
 * extends the entry that {@code like} names. Each of its {@code cases} replaces some keys, or adds
 * to a list or object, if the settings match all patterns in its {@code when}.
 *
 * <ul>
 *   <li>Settings: {@code remove} (a pattern of keys), {@code set}, {@code address} (the setting
 *       with a URL), {@code parameters} (a pattern of those of its parameters that are kept),
 *       {@code topic_prefix} (of settings for one topic) and {@code value_converter} (a default).
 *   <li>Records, for {@link Input}: {@code key_fields}, {@code key_form}, {@code key_sample},
 *       {@code wrapper}, {@code needed_fields}, {@code instant_fields}, {@code only_fields} and
 *       {@code small_rows}. With {@code shifts_times}, it stores times in a local time zone.
 *   <li>Names: {@code rewrite_topic}, {@code rewrite} (for the destination) and {@code
 *       rewrite_column} list patterns with their replacements, or "lower". {@code key_prefix} goes
 *       before the stored name of a key field.
 *   <li>Tables, for {@link Tables}: {@code table_key} (none, key, value or offset), {@code
 *       offset_columns}, {@code key_column}, {@code origin_column}, {@code origin} and {@code
 *       all_nullable}.
 *   <li>The contract: {@code schema}, {@code model_rule}, {@code changelog}, {@code never_deletes},
 *       {@code creates_destination}, and {@code load_seconds} if it loads rows after their commit.
 * </ul>
 *
 * <p>In a text, {KEY} and {KEY|DEFAULT} stand for a setting. Further settings are {@code @topic}
 * (after the transforms), {@code @value} (a {@link Encoder.Form}), {@code @source.table} and the
 * like, {@code @service} (the flag), {@code @endpoint}, {@code @host}, {@code @port} and
 * {@code @query}.
 */
record Rule(Map<String, Object> entries, Map<String, String> settings) {
  private static final Pattern USE = Pattern.compile("(?<!\\$)\\{([@\\w.]+)(?:\\|([^{}]*))?}");
  private static final Map<String, Object> ALL = resource("connectors.json");

  /** Refuses a connector whose destination neither an entry nor the flags give. */
  static Rule of(Map<String, String> given, Flags flags) throws Refusal {
    String type = given.get("connector.class").strip();
    Map<String, Object> entries = new LinkedHashMap<>();
    ALL.keySet().stream().filter(it -> names(type, it)).limit(1).forEach(it -> add(it, entries));
    Map<String, String> settings = new TreeMap<>(given);
    flags.get("service").ifPresent(service -> settings.put("@service", service));
    if (entries.get("topic_prefix") instanceof String prefix) {
      settings.putAll(Settings.under(given, prefix + given.get("@topic") + "."));
    }
    for (Object each : (List<?>) entries.getOrDefault("cases", List.of())) {
      if (matches(object(object(each).get("when")), settings)) {
        object(each).forEach((key, value) -> entries.merge(key, value, Rule::combined));
      }
    }
    addFlags(flags, entries);
    Rule rule = new Rule(entries, settings);
    settings.computeIfPresent("@topic", (key, topic) -> rule.rewritten("rewrite_topic", topic));
    if (rule.has("refuse")) {
      throw new Refusal(type + " cannot be checked: " + rule.text("refuse").get());
    }
    if (!rule.has("service") || !rule.has("destination")) {
      throw new Refusal(
          "sinkproof has no rule for %s; give --service, --destination and --endpoint-option"
              .formatted(type));
    }
    return rule;
  }

  /** Returns whether a name is that of the class, or one of the aliases that Connect gives it. */
  static boolean names(String name, String type) {
    return type.equals(name)
        || type.endsWith("." + name)
        || type.endsWith("." + name + "Connector")
        || type.endsWith("." + name + "Converter");
  }

  private static void add(String type, Map<String, Object> entries) {
    Map<String, Object> own = object(ALL.get(type));
    if (own.get("like") instanceof String other) {
      add(other, entries);
    }
    own.forEach((key, value) -> entries.merge(key, value, Rule::combined));
  }

  private static void addFlags(Flags flags, Map<String, Object> entries) {
    for (String key : List.of("service", "destination", "guarantee", "changelog")) {
      flags.get(key).ifPresent(value -> entries.put(key, value));
    }
    for (String option : flags.list("endpoint-option")) {
      String[] parts = option.split("=", 2);
      String text = parts.length == 1 ? "{@endpoint}" : parts[1];
      text = text.replace("{host}", "{@host}").replace("{port}", "{@port}");
      entries.merge("set", Map.of(parts[0], text), Rule::combined);
    }
    flags.get("destination").ifPresent(value -> entries.remove("rewrite"));
  }

  private static Object combined(Object old, Object value) {
    if (old instanceof Map) {
      Map<String, Object> both = new LinkedHashMap<>(object(old));
      both.putAll(object(value));
      return both;
    }
    return old instanceof List<?> list
        ? Stream.concat(list.stream(), ((List<?>) value).stream()).toList()
        : value;
  }

  String destination() throws Refusal {
    return rewritten("rewrite", text("destination").orElseThrow());
  }

  /** Returns the name under which the connector stores a field. */
  String column(String field) {
    return rewritten("rewrite_column", field);
  }

  private String rewritten(String key, String given) {
    String name = given;
    for (Object each : (List<?>) entries.getOrDefault(key, List.of())) {
      name =
          each instanceof List<?> pair
              ? name.replaceAll(pair.get(0).toString(), pair.get(1).toString())
              : name.toLowerCase(Locale.ROOT);
    }
    return name;
  }

  boolean isChangelog() throws Refusal {
    return !text("changelog").orElse("none").equals("none");
  }

  boolean has(String key) {
    return entries.containsKey(key);
  }

  boolean flag(String key) {
    return Boolean.TRUE.equals(entries.get(key));
  }

  Optional<String> text(String key) throws Refusal {
    Object template = entries.get(key);
    return template == null ? Optional.empty() : Optional.of(fill(template.toString(), settings));
  }

  List<String> list(String key) throws Refusal {
    return Settings.items(text(key).orElse(""));
  }

  /** Returns the parameters of the user's address, as NAME=VALUE, that are kept or that are not. */
  List<String> parameters(boolean areKept) {
    String url = settings.getOrDefault(entries.getOrDefault("address", ""), "").strip();
    return Stream.of(url.split("[?&]"))
        .skip(1)
        .filter(it -> it.matches("[\\w.]+=.*"))
        .filter(it -> it.matches("(?i)(" + entries.get("parameters") + ")=.*") == areKept)
        .toList();
  }

  /** Returns the settings with sinkproof's endpoint in place of the user's addresses. */
  Map<String, String> wire(String endpoint) throws Refusal {
    Map<String, String> known = new TreeMap<>(settings);
    known.put("@endpoint", endpoint);
    known.put("@host", endpoint.substring(0, endpoint.lastIndexOf(':')));
    known.put("@port", endpoint.substring(endpoint.lastIndexOf(':') + 1));
    known.put("@query", parameters(true).isEmpty() ? "" : "?" + String.join("&", parameters(true)));
    Map<String, String> wired = new TreeMap<>(settings);
    wired.keySet().removeIf(key -> key.matches("@.*|" + entries.getOrDefault("remove", "")));
    for (Map.Entry<String, Object> entry : object(entries.get("set")).entrySet()) {
      wired.put(entry.getKey(), fill(entry.getValue().toString(), known));
    }
    return wired;
  }

  /** A setting's own ${topic} or ${source.table} is filled in as the connector would. */
  private static String fill(String template, Map<String, String> settings) throws Refusal {
    StringBuilder text = new StringBuilder();
    Matcher use = USE.matcher(template);
    while (use.find()) {
      String value = settings.getOrDefault(use.group(1), "").strip();
      if (value.isEmpty() && use.group(2) == null) {
        throw new Refusal("the connector needs the setting \"%s\"".formatted(use.group(1)));
      }
      value = value.isEmpty() ? settings.getOrDefault(use.group(2), use.group(2)) : value;
      use.appendReplacement(text, Matcher.quoteReplacement(value));
    }
    String filled = use.appendTail(text).toString();
    for (Map.Entry<String, String> own : Settings.under(settings, "@").entrySet()) {
      filled = filled.replace("${" + own.getKey() + "}", own.getValue());
    }
    return filled;
  }

  private static boolean matches(Map<String, Object> patterns, Map<String, String> settings) {
    return patterns.entrySet().stream()
        .allMatch(
            it -> settings.getOrDefault(it.getKey(), "").strip().matches("(?is)" + it.getValue()));
  }

  @SuppressWarnings("unchecked") // The keys of a JSON object are strings.
  static Map<String, Object> object(Object value) {
    return value == null ? Map.of() : (Map<String, Object>) value;
  }

  static Map<String, Object> resource(String name) {
    try (InputStream file = Rule.class.getResourceAsStream(name)) {
      return Json.parseObject(new String(file.readAllBytes(), StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
