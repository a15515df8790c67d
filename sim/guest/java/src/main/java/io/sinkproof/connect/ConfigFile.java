package io.sinkproof.connect;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.io.JsonEOFException;
import io.sinkproof.jvm.Json;
import io.sinkproof.jvm.Refusal;
import io.sinkproof.jvm.UserFiles;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.Tag;

/** Reads the settings of a connector or a worker: JSON, properties, or YAML, also Strimzi's. */
final class ConfigFile {
  private static final Pattern NAME = Pattern.compile("(?i).*\\.(json|properties|ya?ml)");
  private static final int MEBIBYTES_MAX = 1;

  /** Kubernetes turns YAML into JSON, which has no dates, so a connector gets what was typed. */
  private static final class DatesAsText extends SafeConstructor {
    DatesAsText() {
      super(new LoaderOptions());
      yamlConstructors.put(Tag.TIMESTAMP, new ConstructYamlStr());
    }
  }

  /** A connector's settings, and Strimzi's autoRestart if that is enabled. */
  record Connector(Map<String, String> settings, Optional<Map<String, String>> autoRestart) {}

  private ConfigFile() {}

  static boolean isNamed(String name) {
    return NAME.matcher(name).matches();
  }

  static Connector ofConnector(String file) throws Refusal {
    return parseConnector(file, read(file));
  }

  static Connector parseConnector(String file, String text) throws Refusal {
    Map<?, ?> body = parse(file, text, "KafkaConnector");
    Map<String, String> settings;
    if (body.get("spec") instanceof Map<?, ?> spec) {
      settings = flat(file, object(file, spec, "config"));
      putIfGiven(settings, "name", object(file, body, "metadata").get("name"));
      putIfGiven(settings, "connector.class", spec.get("class"));
      putIfGiven(settings, "tasks.max", spec.get("tasksMax"));
    } else {
      String inner = body.containsKey("configs") ? "configs" : "config"; // Google's API; Kafka's.
      settings = flat(file, body.get(inner) instanceof Map<?, ?> config ? config : body);
      putIfGiven(settings, "name", body.get("name"));
    }
    if (settings.getOrDefault("connector.class", "").isBlank()) {
      throw new Refusal(file + ": it has no connector.class");
    }
    settings.putIfAbsent("name", "connector"); // PUT has the name in its path.
    return new Connector(settings, autoRestart(file, body));
  }

  /** Where Strimzi's section is present, "enabled" defaults to true. */
  private static Optional<Map<String, String>> autoRestart(String file, Map<?, ?> body)
      throws Refusal {
    if (!(body.get("spec") instanceof Map<?, ?> spec) || spec.get("autoRestart") == null) {
      return Optional.empty();
    }
    Map<String, String> section = flat(file, object(file, spec, "autoRestart"));
    String enabled = section.getOrDefault("enabled", "true");
    if (!enabled.matches("true|false")) {
      throw new Refusal(file + ": autoRestart.enabled: allowed: true or false");
    }
    return Optional.of(section)
        .filter(it -> enabled.equals("true") && !"0".equals(it.get("maxRestarts")));
  }

  static Map<String, String> ofWorker(String file) throws Refusal {
    Map<?, ?> body = parse(file, read(file), "KafkaConnect");
    return flat(
        file, body.get("spec") instanceof Map<?, ?> spec ? object(file, spec, "config") : body);
  }

  static Map<String, String> ofVariables(String file) throws Refusal {
    return properties(file, read(file));
  }

  private static Map<?, ?> parse(String file, String text, String kind) throws Refusal {
    if (file.matches("(?i).*\\.ya?ml")) {
      if (text.isBlank()) {
        throw new Refusal(file + ": it is empty");
      }
      return resource(file, text, kind);
    }
    return file.matches("(?i).*\\.json") ? json(file, text) : properties(file, text);
  }

  private static String read(String file) throws Refusal {
    try {
      return UserFiles.decode(file + ": ", UserFiles.read(Path.of(file), MEBIBYTES_MAX));
    } catch (IOException e) {
      String why = e instanceof NoSuchFileException ? "it does not exist" : e.getMessage();
      throw new Refusal(file + ": cannot be read: " + why);
    }
  }

  /** A parser's message quotes the file, and so perhaps a password. Only its place is shown. */
  private static Map<String, Object> json(String file, String text) throws Refusal {
    try {
      return Json.parseObject(text);
    } catch (IllegalArgumentException e) {
      if (e.getCause() instanceof JsonProcessingException cause && cause.getLocation() != null) {
        throw new Refusal(
            "%s: invalid JSON at line: %d, column: %d; %s"
                .formatted(
                    file,
                    cause.getLocation().getLineNr(),
                    cause.getLocation().getColumnNr(),
                    cause instanceof JsonEOFException
                        ? "the file ends too soon"
                        : "look for a comment, or a missing or extra comma or quote"));
      }
      throw new Refusal(file + ": it is not one JSON object");
    }
  }

  private static Map<String, String> properties(String file, String text) throws Refusal {
    Properties properties = new Properties();
    try {
      properties.load(new StringReader(text));
    } catch (IOException | IllegalArgumentException e) {
      throw new Refusal(file + ": it is no properties file: " + e.getMessage());
    }
    return flat(file, properties);
  }

  /** Returns the resource of this kind, or else the settings that stand at the top level. */
  private static Map<?, ?> resource(String file, String text, String kind) throws Refusal {
    List<Map<?, ?>> found = new ArrayList<>();
    try {
      for (Object document : new Yaml(new DatesAsText()).loadAll(text)) {
        if (document instanceof Map<?, ?> resource) {
          found.add(resource);
        }
      }
    } catch (MarkedYAMLException e) {
      Mark mark = e.getProblemMark() != null ? e.getProblemMark() : e.getContextMark();
      throw new Refusal(
          "%s: invalid YAML at line: %d, column: %d; check the indentation and quotes"
              .formatted(file, mark.getLine() + 1, mark.getColumn() + 1));
    } catch (YAMLException | ClassCastException | IllegalArgumentException e) {
      throw new Refusal(file + ": invalid YAML: a control character, a wrong tag or deep nesting");
    }
    if (found.size() != 1 || found.get(0).containsKey("kind")) {
      found.removeIf(resource -> !kind.equals(resource.get("kind")));
    }
    if (found.size() != 1) {
      throw new Refusal(
          "%s: it has %d resources of the kind %s; allowed: one"
              .formatted(file, found.size(), kind));
    }
    return found.get(0);
  }

  private static Map<?, ?> object(String file, Map<?, ?> parent, String key) throws Refusal {
    Object value = parent.get(key);
    if (value != null && !(value instanceof Map)) {
      throw new Refusal("%s: \"%s\" is not an object".formatted(file, key));
    }
    return value == null ? Map.of() : (Map<?, ?>) value;
  }

  private static Map<String, String> flat(String file, Map<?, ?> object) throws Refusal {
    Map<String, String> settings = new TreeMap<>();
    for (Map.Entry<?, ?> entry : object.entrySet()) {
      if (entry.getValue() instanceof Map || entry.getValue() instanceof List) {
        throw new Refusal(
            "%s: \"%s\" is a list or an object; allowed: a text, a number, true or false"
                .formatted(file, entry.getKey()));
      }
      putIfGiven(settings, String.valueOf(entry.getKey()), entry.getValue());
    }
    return settings;
  }

  private static void putIfGiven(Map<String, String> settings, String key, Object value) {
    if (value != null) {
      settings.put(key, value.toString());
    }
  }
}
