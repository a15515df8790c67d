package io.sinkproof.connect;

import io.sinkproof.jvm.Json;
import io.sinkproof.jvm.Refusal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The records that a connector's settings ask for.
 *
 * @param identity the fields by which sinkproof knows a row
 * @param rows the samples; the first is that of the shape
 */
record Input(Shape shape, List<String> identity, List<Map<String, Object>> rows) {
  static final String PADDING = "payload";

  private static final String NUMBER = "quantity";
  private static final String INSTANT = "2026-01-01T00:00:00Z";

  static Input of(Rule rule, Flags flags) throws Refusal {
    TransformNeeds needs = new TransformNeeds(rule.settings());
    List<String> ofRule = needs.originals(rule.list("key_fields"));
    boolean isInValue = rule.text("table_key").orElse("").equals("value");
    List<String> needed = isInValue ? firstOf(ofRule, needs.key) : firstOf(needs.key, ofRule);
    List<String> named = flags.list("key").stream().map(it -> it.split("=")[0]).toList();
    List<String> identity = firstOf(named, firstOf(needed, defaultKey(rule, needs)));
    List<String> key = firstOf(needs.key, firstOf(ofRule, identity));
    List<String> instants = new ArrayList<>(needs.originals(rule.list("instant_fields")));
    instants.removeIf(name -> needs.fields.get(name) instanceof Number); // A transform makes it.
    List<Map<String, Object>> rows;
    if (flags.get("sample-row").isPresent()) {
      rows = List.of(usersSample(flags.get("sample-row").get(), rule.isChangelog(), identity));
    } else if (flags.get("records").isEmpty() && !firstOf(needed, identity).equals(identity)) {
      throw new Refusal(
          "--key: the settings make \"%s\" the key".formatted(String.join(",", needed)));
    } else {
      Map<String, Object> row = new LinkedHashMap<>();
      String converter = rule.settings().getOrDefault("key.converter", "");
      Object first =
          converter.matches(".*(Long|Integer)Converter")
              ? 1L
              : rule.entries().getOrDefault("key_sample", "row");
      Stream.concat(identity.stream(), key.stream())
          .forEach(name -> row.put(name, needs.fields.get(name) instanceof Long ? 1L : first));
      instants.forEach(name -> row.putIfAbsent(name, INSTANT));
      needs.fields.forEach(row::putIfAbsent);
      rows = generated(row, rule, needs);
    }
    String wrapper = needs.wrapper.isEmpty() ? rule.text("wrapper").orElse("") : needs.wrapper;
    String form = rule.text("key_form").orElse(wrapper.equals(Shape.AFTER) ? "struct" : "plain");
    Map<String, FieldType> types = new LinkedHashMap<>(FieldType.given(flags));
    for (String name : types.keySet()) {
      if (!rows.get(0).containsKey(name)) {
        throw new Refusal(
            "--field-types: the rows have no field \"%s\"; give --records or --sample-row"
                .formatted(name));
      }
    }
    instants.forEach(name -> types.putIfAbsent(name, FieldType.TIMESTAMP));
    if (takesFurtherFields(rule, flags)) {
      types.putAll(TypedSamples.fields());
    }
    Shape shape =
        new Shape(
            rows.get(0),
            true,
            key,
            needs.keyForm != null
                ? needs.keyForm
                : Shape.KeyForm.valueOf(form.toUpperCase(Locale.ROOT)),
            rows.get(0).get(wrapper) instanceof Map ? "" : wrapper,
            types,
            firstOf(needs.headers, usesHeaders(rule.settings()) ? List.of("origin") : List.of()));
    return new Input(shape, identity, rows);
  }

  /** Returns whether the rows are generated, and the connector is to store whatever they have. */
  static boolean takesFurtherFields(Rule rule, Flags flags) throws Refusal {
    return Stream.of("records", "sample-row", "compare").allMatch(it -> flags.get(it).isEmpty())
        && rule.list("only_fields").isEmpty();
  }

  private static List<String> firstOf(List<String> preferred, List<String> other) {
    return preferred.isEmpty() ? other : preferred;
  }

  /** If only some fields are stored, the key must be among them. */
  private static List<String> defaultKey(Rule rule, TransformNeeds needs) throws Refusal {
    List<String> stored = firstOf(onlyFields(rule, needs), needs.kept);
    return List.of(stored.isEmpty() || stored.contains("id") ? "id" : stored.get(0));
  }

  /** Debezium allows TOPIC:FIELD. */
  private static List<String> onlyFields(Rule rule, TransformNeeds needs) throws Refusal {
    return needs.originals(
        rule.list("only_fields").stream().map(it -> it.replaceFirst(".*:", "")).toList());
  }

  private static boolean usesHeaders(Map<String, String> settings) {
    return settings.entrySet().stream()
        .anyMatch(it -> it.toString().matches("(?is)(?!errors\\.).*header.*(?<!=false)"));
  }

  /** A connector that is told to store only some fields gets no others. */
  private static List<Map<String, Object>> generated(
      Map<String, Object> row, Rule rule, TransformNeeds needs) throws Refusal {
    List<String> only = onlyFields(rule, needs);
    Stream.concat(only.stream(), needs.originals(rule.list("needed_fields")).stream())
        .forEach(name -> row.putIfAbsent(name, "some " + name));
    return only.isEmpty()
        ? List.of(
            with(row, 1L, "first"), with(row, -7L, "second, \"\u00e9\""), with(row, null, "third"))
        : List.of(row);
  }

  private static Map<String, Object> with(Map<String, Object> needed, Long number, String text) {
    Map<String, Object> row = new LinkedHashMap<>(needed);
    row.putIfAbsent(NUMBER, number);
    row.putIfAbsent(PADDING, text);
    return row;
  }

  private static Map<String, Object> usersSample(
      String text, boolean isChangelog, List<String> identity) throws Refusal {
    Map<String, Object> row;
    try {
      row = Json.parseObject(text);
    } catch (IllegalArgumentException e) {
      throw new Refusal("--sample-row: allowed: one JSON object");
    }
    row = isChangelog ? rowOfEvent(row) : row;
    for (String name : identity) {
      if (Shape.valueAt(row, name) == null) {
        String other = rowOfEvent(row) == row ? "" : ", and change events need --changelog upserts";
        throw new Refusal(
            "the rows have no field \"%s\"; --key names their key%s".formatted(name, other));
      }
    }
    return row;
  }

  /** For a changelog, sinkproof takes the rows out of events of Debezium, Canal and Maxwell. */
  private static Map<String, Object> rowOfEvent(Map<String, Object> sample) {
    Object event = Shape.valueAt(sample, "payload.op") != null ? sample.get("payload") : sample;
    boolean isOfCanal = sample.containsKey("type") && sample.containsKey("table");
    Object row =
        Shape.valueAt(event, "op") != null
            ? Shape.valueAt(event, Shape.AFTER)
            : isOfCanal ? sample.get("data") : null;
    Object first = row instanceof List<?> rows && !rows.isEmpty() ? rows.get(0) : row;
    return first instanceof Map ? Rule.object(first) : sample;
  }
}
