package io.sinkproof.connect;

import io.sinkproof.Setup;
import io.sinkproof.jvm.Refusal;
import io.sinkproof.jvm.SettingChange;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.apache.kafka.common.config.ConfigDef;

/** A connector's own file. Its contract follows from its settings, its rule and the flags. */
final class FileSubject implements Subject {
  private final Flags flags;
  private final Map<String, String> settings;
  private final Set<String> unknown;
  private final List<String> overridden = new ArrayList<>();
  private final Optional<Map<String, String>> autoRestart;
  private final Rule rule;
  private final Input input;

  FileSubject(String file, Flags flags) throws Refusal {
    this(ConfigFile.ofConnector(file), flags);
  }

  FileSubject(Map<String, String> given, Flags flags) throws Refusal {
    this(new ConfigFile.Connector(given, Optional.empty()), flags);
  }

  private FileSubject(ConfigFile.Connector file, Flags flags) throws Refusal {
    this.flags = flags;
    autoRestart = file.autoRestart();
    Placeholders placeholders = placeholders(flags);
    Map<String, String> filled = flags.changed(placeholders.fill(file.settings()));
    settings = Settings.ofConnector(filled);
    rule = Rule.of(settings, flags);
    Map<String, String> wired = config();
    Map<String, String> used = Registries.replace(wired);
    unknown = new TreeSet<>(placeholders.missing());
    unknown.removeIf(key -> !used.getOrDefault(key, "").contains(Placeholders.STAND_IN));
    overridden.addAll(Settings.changed(filled, wired));
    rule.parameters(false).forEach(it -> overridden.add("the URL's " + it.split("=")[0]));
    input = Input.of(mostDemanding(Topics.of(settings, flags)), flags);
  }

  static Placeholders placeholders(Flags flags) throws Refusal {
    Map<String, String> values = new TreeMap<>();
    if (flags.get("variables").isPresent()) {
      values.putAll(ConfigFile.ofVariables(flags.get("variables").get()));
    }
    values.putAll(flags.defined());
    return new Placeholders(values);
  }

  /** Returns the changes that are worth a try after a finding. */
  List<Map<String, String>> remedies(ConfigDef definition) {
    Map<String, String> declared = new TreeMap<>();
    for (ConfigDef.ConfigKey key : definition.configKeys().values()) {
      boolean hasDefault = key.hasDefault() && key.defaultValue != null;
      declared.put(
          key.name, hasDefault ? ConfigDef.convertToString(key.defaultValue, key.type) : "");
    }
    return SettingChange.propose("connect", settings, declared).stream()
        .map(change -> change.describe(FileSubject::inWords))
        .toList();
  }

  private static String inWords(String key, String value) {
    return value.isEmpty() ? "remove " + key : "set " + key + "=" + value;
  }

  /** All topics get the same rows, so these have the key that the settings of any topic name. */
  private Rule mostDemanding(List<String> topics) throws Refusal {
    Rule first = ruleWith(Map.of("@topic", topics.get(0)));
    for (String topic : topics) {
      Rule own = ruleWith(Map.of("@topic", topic));
      if (!own.list("key_fields").isEmpty() && FileContract.takesRecordsOf(first, own)) {
        return own;
      }
    }
    return first;
  }

  private Rule ruleWith(Map<String, String> further) throws Refusal {
    Map<String, String> known = new TreeMap<>(settings);
    known.putAll(further);
    return Rule.of(known, flags);
  }

  @Override
  public String name() {
    String name = settings.get("name");
    return name.isEmpty() || name.getBytes(StandardCharsets.UTF_8).length > 64 ? "connector" : name;
  }

  @Override
  public Map<String, String> config() throws Refusal {
    return rule.wire(UNSERVED_ENDPOINT);
  }

  @Override
  public Map<String, String> config(Setup setup) throws Refusal {
    return rule.wire(setup.endpoint());
  }

  @Override
  public Shape shape() {
    return input.shape();
  }

  @Override
  public Optional<String> valueConverter() throws Refusal {
    return rule.text("value_converter");
  }

  @Override
  public boolean restartsTasks() {
    return autoRestart.isPresent();
  }

  @Override
  public String advice() {
    return unknown.isEmpty()
        ? ""
        : "; placeholders in %s have no values, which --define or --variables can give"
            .formatted(String.join(", ", unknown));
  }

  @Override
  public Plan plan(Transforms given, List<String> topics, Consumer<String> cautions)
      throws Refusal {
    Transforms transforms = given.fitted();
    List<FileContract.Route> routes = new ArrayList<>(List.of(route(transforms)));
    Rule demanding = mostDemanding(topics);
    for (String topic : knowsAllDestinations(topics) ? topics : List.<String>of()) {
      try {
        FileContract.Route route = route(transforms.on(topic));
        if (routes.size() < Topics.MAX
            && !topic.equals(transforms.topic())
            && route.fields().equals(routes.get(0).fields())
            && FileContract.takesRecordsOf(route.rule(), demanding)) {
          routes.add(route);
        }
      } catch (Refusal e) {
        cautions.accept("on the topic " + topic + ", " + e.getMessage());
      }
    }
    if (!unknown.isEmpty()) {
      cautions.accept("placeholders without values were filled in: " + String.join(", ", unknown));
    }
    autoRestart
        .map(section -> section.get("maxRestarts"))
        .map("autoRestart gives up after %s restarts, but the runs had no such limit"::formatted)
        .ifPresent(cautions);
    if (!overridden.isEmpty()) {
      cautions.accept("settings that were replaced or left out: " + String.join(", ", overridden));
    }
    return new FileContract(flags, input, transforms, routes, cautions).plan();
  }

  /** --destination may be that of the first topic alone, unless a setting has it for all. */
  private boolean knowsAllDestinations(List<String> topics) {
    String destination = flags.get("destination").orElse("${topic}");
    return destination.contains("${topic}")
        || flags.defined().containsKey("TOPIC")
        || settings.entrySet().stream()
            .filter(it -> !it.getKey().equals("name") && !it.getKey().contains(topics.get(0)))
            .anyMatch(it -> ("/" + destination).endsWith("/" + it.getValue()));
  }

  private FileContract.Route route(Transforms transforms) throws Refusal {
    Arrival arrival = transforms.arrival();
    Map<String, String> known = new TreeMap<>();
    Encoder.sourceOf(transforms.topic())
        .forEach((key, value) -> known.put("@source." + key, value));
    known.put("@topic", arrival.record().topic());
    known.put("@value", arrival.form().name());
    return new FileContract.Route(
        transforms.topic(), ruleWith(known), arrival, transforms.traceFields(input.identity()));
  }
}
