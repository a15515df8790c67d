package io.sinkproof.connect;

import io.sinkproof.jvm.Refusal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** Derives the contract of a connector's file from what becomes of its sample row. */
record FileContract(
    Flags flags,
    Input input,
    Transforms transforms,
    List<Route> routes,
    Consumer<String> cautions) {
  /** A load that failed is found in one round, made again in the next, and seen in the third. */
  private static final int LOAD_ROUNDS = 3;

  private static final long LOAD_MILLIS = 600_000;

  /**
   * The way of one topic's rows. {@code fields} is the result of {@link Transforms#traceFields}.
   */
  record Route(String topic, Rule rule, Arrival arrival, Map<String, String> fields) {}

  /** Returns whether a topic with this rule can have the records that are made for another. */
  static boolean takesRecordsOf(Rule rule, Rule other) throws Refusal {
    boolean takes = true;
    for (String key : List.of("wrapper", "changelog", "key_prefix")) {
      takes &= rule.list(key).equals(other.list(key));
    }
    for (String key : List.of("key_fields", "key_form", "only_fields")) {
      takes &= rule.list(key).isEmpty() || rule.list(key).equals(other.list(key));
    }
    return takes;
  }

  Subject.Plan plan() throws Refusal {
    Rule rule = routes.get(0).rule();
    Map<String, Object> contract = new LinkedHashMap<>();
    contract.put("service", rule.text("service").get());
    contract.put("guarantee", rule.text("guarantee").orElse("at-least-once"));
    rule.text("model_rule").ifPresent(text -> contract.put("model_rule", text));
    contract.put("rows", input.rows().stream().map(Encoder::json).toList());
    boolean canPad = input.shape().sample().get(Input.PADDING) instanceof String;
    if (canPad && !rule.flag("small_rows") && !input.identity().contains(Input.PADDING)) {
      contract.put("padding", Input.PADDING);
    }
    addDestinations(contract, rule);
    addChangelog(contract, rule);
    addFields(contract, rule);
    addTypedSamples(contract, rule);
    addTolerance(contract, rule.settings());
    if (transforms.style().hasOneTimestamp()) {
      cautions.accept("all records had one timestamp, because the transforms route by it");
    }
    if (rule.settings().values().stream().anyMatch(it -> it.endsWith("HasHeaderKey"))) {
      String which = transforms.style().hasHeaders() ? "every" : "no";
      cautions.accept(which + " record had the headers that the predicates ask for");
    }
    contract.put("commits_staged", rule.has("load_seconds"));
    long linger =
        rule.text("load_seconds")
            .map(seconds -> LOAD_ROUNDS * 1000 * Long.parseLong(seconds) + LOAD_MILLIS)
            .orElse(0L);
    if (linger > 0) {
      contract.put("output_delay_ms", linger);
    }
    Topics topics = new Topics(routes.stream().map(Route::topic).toList());
    return new Subject.Plan(contract, topics, transforms.style(), linger);
  }

  /** sinkproof could not show the host a row of --records, as when that is a pipe. */
  private boolean lacksSample() {
    return flags.get("records").isPresent() && flags.get("sample-row").isEmpty();
  }

  /** A connector creates no SQL schema, so a table within one is always prepared. */
  private void addDestinations(Map<String, Object> contract, Rule rule) throws Refusal {
    List<String> destinations = new ArrayList<>();
    Set<String> schemas = new LinkedHashSet<>();
    for (Route route : routes) {
      destinations.add(route.rule().destination());
      route.rule().text("schema").ifPresent(schemas::add);
      if (!lacksSample()) {
        Tables.schema(route.rule(), route.arrival()).ifPresent(schemas::add);
      }
    }
    boolean isInSchema =
        rule.has("offset_columns") && destinations.stream().anyMatch(it -> it.contains("."));
    contract.put("destination", destinations.get(0));
    contract.put("topic_destinations", destinations);
    contract.put("creates_destination", rule.flag("creates_destination") && !isInSchema);
    contract.put("schema", String.join(" ", schemas));
  }

  private void addChangelog(Map<String, Object> contract, Rule rule) throws Refusal {
    if (rule.isChangelog()) {
      contract.put("changelog", rule.text("changelog").get());
      if (rule.flag("never_deletes")) {
        contract.put("never_deletes", true);
      } else if (!transforms.passesDeletes()) {
        contract.put("never_deletes", true);
        cautions.accept("no delete reaches the task, because the transforms drop or rewrite them");
      }
    }
  }

  private void addFields(Map<String, Object> contract, Rule rule) throws Refusal {
    Map<String, String> stored = new LinkedHashMap<>(routes.get(0).fields());
    stored.replaceAll((field, name) -> name.isEmpty() ? "" : rule.column(name));
    List<String> key = new ArrayList<>();
    for (String field : input.identity()) {
      key.add(storedKey(field, stored.getOrDefault(field, field), rule));
      stored.remove(field);
    }
    contract.put("key", String.join(",", key));
    contract.put("follows_key_flag", true);
    if (flags.get("compare").isPresent()) {
      contract.put("fields", flags.list("compare"));
      return;
    }
    boolean lacksSome = removeOpaqueFields(stored, rule);
    if (!lacksSome
        && stored.entrySet().stream().allMatch(it -> it.getKey().equals(it.getValue()))) {
      return;
    }
    if (lacksSample()) {
      throw new Refusal("to follow these --records through the transforms, give --sample-row");
    }
    List<String> changed = stored.keySet().stream().filter(it -> stored.get(it).isEmpty()).toList();
    changed.forEach(stored::remove);
    contract.put("fields", stored.entrySet().stream().map(Object::toString).toList());
    if (!changed.isEmpty()) {
      cautions.accept(
          "not compared, because the transforms change or drop them: "
              + String.join(", ", changed));
    }
  }

  /** Leaves out the fields whose encoding is up to the connector. Returns whether it found any. */
  private boolean removeOpaqueFields(Map<String, String> stored, Rule rule) throws Refusal {
    Map<String, FieldType> types = FieldType.given(flags);
    if (!types.isEmpty() && transforms.encoder().form() != Encoder.Form.STRUCT) {
      throw new Refusal("--field-types: this value.converter gives records without a schema");
    }
    boolean shiftsTimes = rule.flag("shifts_times");
    if (shiftsTimes) {
      cautions.accept("times and timestamps are not compared, because a setting names a time zone");
    }
    boolean hasTable = Tables.schema(rule, routes.get(0).arrival()).isPresent();
    Map<String, Object> sample = input.shape().sample();
    types
        .entrySet()
        .removeIf(it -> it.getValue().isComparable(sample.get(it.getKey()), hasTable, shiftsTimes));
    types.keySet().retainAll(stored.keySet());
    if (!types.isEmpty()) {
      cautions.accept(
          "not compared, because connectors encode their types in different ways: "
              + String.join(", ", types.keySet()));
    }
    return stored.keySet().removeAll(types.keySet());
  }

  private void addTypedSamples(Map<String, Object> contract, Rule rule) throws Refusal {
    if (Input.takesFurtherFields(rule, flags)
        && routes.get(0).arrival().form() == Encoder.Form.STRUCT) {
      List<String> all = new ArrayList<>(input.shape().sample().keySet());
      all.removeAll(input.identity());
      List<?> compared = (List<?>) contract.getOrDefault("fields", all);
      contract.put("typed_samples", new TypedSamples(transforms, routes, compared).describe());
    }
  }

  private String storedKey(String field, String arrived, Rule rule) throws Refusal {
    for (String given : flags.list("key")) {
      if (given.startsWith(field + "=")) {
        return given;
      }
    }
    boolean isInKey = rule.text("table_key").orElse("").equals("key");
    if (arrived.isEmpty() && !isInKey && flags.get("compare").isEmpty()) {
      throw new Refusal(
          "the transforms change or drop the key field \"%s\"; name another with --key"
              .formatted(field));
    }
    String name = rule.text("key_prefix").orElse("") + (arrived.isEmpty() ? field : arrived);
    return name.equals(field) ? field : field + "=" + name;
  }

  /** Connect's tolerance covers converters. Whether it covers rejected rows is up to the task. */
  private void addTolerance(Map<String, Object> contract, Map<String, String> settings) {
    if (!Deployment.tolerates(settings) || transforms.encoder().form() == Encoder.Form.TEXT) {
      return;
    }
    String topic = settings.getOrDefault("errors.deadletterqueue.topic.name", "").strip();
    Map<String, Object> bad = new LinkedHashMap<>(input.shape().sample());
    bad.put(Encoder.UNREADABLE, true);
    contract.put("bad_rows", List.of(Encoder.json(bad)));
    contract.put("fails_on_rejected_rows", true);
    contract.put("on_failure", topic.isEmpty() ? "drop" : "dead-letter");
    if (!topic.isEmpty()) {
      contract.put("dead_letters", topic);
    }
  }
}
