package io.sinkproof.jars;

import static java.util.stream.Collectors.joining;

import io.sinkproof.jvm.Json;
import io.sinkproof.jvm.Refusal;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The artifacts that a table needs with one release of Flink. Each part of jars.json has:
 *
 * <ul>
 *   <li>when: patterns, each of which must match one of the table's options as KEY=VALUE
 *   <li>provider: a pattern for a class that its jar lists in META-INF/services
 *   <li>jars: by a pattern for Flink's minor version, the artifacts; the first match counts
 * </ul>
 *
 * @param flink a full version, such as 2.2.0
 */
public record Catalog(String flink) {
  private static final Map<String, Object> DATA = load();

  /**
   * A connector, a format, a driver or Flink itself.
   *
   * @param artifacts none if no release for this Flink is known
   */
  public record Part(String name, String provider, List<Artifact> artifacts) {}

  /** Takes the value of a flag. A minor version stands for the release that is tested. */
  static Catalog of(String version) throws Refusal {
    return of(version, (Map<?, ?>) DATA.get("releases"), "1.20");
  }

  /** A whole job runs on Flink's own cluster, so it may have an older release. */
  static Catalog ofWholeJob(String version) throws Refusal {
    Map<Object, Object> releases = new LinkedHashMap<>((Map<?, ?>) DATA.get("releases of jobs"));
    releases.putAll((Map<?, ?>) DATA.get("releases"));
    return of(version, releases, "1.17");
  }

  private static Catalog of(String version, Map<?, ?> releases, String first) throws Refusal {
    String full = releases.get(version) instanceof String known ? known : version;
    if (!full.matches("(1\\.\\d\\d|[2-9]\\.\\d{1,3})\\.\\d{1,3}(-[\\w.-]{1,40})?")
        || full.startsWith("1.") && !releases.containsKey(full.substring(0, first.length()))) {
      throw new Refusal(
          "allowed: %s, or a full version from %s.0 on"
              .formatted(
                  releases.keySet().stream().map(String::valueOf).collect(joining(", ")), first));
    }
    return new Catalog(full);
  }

  /** Takes a table's options, with 'connector' also for a table of a catalog. */
  public List<Part> partsFor(Map<String, String> options) {
    List<String> lines =
        options.entrySet().stream().map(it -> it.getKey() + "=" + it.getValue()).toList();
    List<Part> parts = new ArrayList<>();
    for (Map.Entry<?, ?> entry : ((Map<?, ?>) DATA.get("parts")).entrySet()) {
      Map<?, ?> part = (Map<?, ?>) entry.getValue();
      if (texts(part.get("when")).allMatch(it -> lines.stream().anyMatch(o -> o.matches(it)))) {
        String provider = part.get("provider") instanceof String pattern ? pattern : "";
        parts.add(
            new Part((String) entry.getKey(), provider, artifacts((Map<?, ?>) part.get("jars"))));
      }
    }
    return parts;
  }

  /** Returns each part once, and in the same order for any order of the tables. */
  List<Part> partsFor(List<Map<String, String>> tables) {
    List<?> names = List.copyOf(((Map<?, ?>) DATA.get("parts")).keySet());
    return tables.stream()
        .flatMap(options -> partsFor(options).stream())
        .distinct()
        .sorted(Comparator.comparing(part -> names.indexOf(part.name())))
        .toList();
  }

  /** Returns the connectors, formats and drivers of a table that this process does not have. */
  public List<Part> missingFor(Map<String, String> options) throws Refusal {
    OwnJars present = OwnJars.of(System.getProperty("java.class.path"));
    return partsFor(options).stream()
        .filter(part -> !part.provider().isEmpty() && !present.have(part))
        .toList();
  }

  /** Returns what to do about a part that has no release for this Flink. */
  public String adviceFor(Part missing) {
    Map<?, ?> part = (Map<?, ?>) ((Map<?, ?>) DATA.get("parts")).get(missing.name());
    String others =
        ((Map<?, ?>) DATA.get("releases"))
            .keySet().stream()
                .map(String::valueOf)
                .filter(it -> !new Catalog(it).artifacts((Map<?, ?>) part.get("jars")).isEmpty())
                .collect(joining(" or "));
    return (others.isEmpty() ? "" : "use --flink " + others + ", or ")
        + "give its jars in --classpath";
  }

  private List<Artifact> artifacts(Map<?, ?> byVersion) {
    String minor = flink.replaceFirst("^(\\d+\\.\\d+).*", "$1");
    return byVersion.entrySet().stream()
        .filter(it -> minor.matches((String) it.getKey()))
        .limit(1)
        .flatMap(it -> texts(it.getValue()))
        .map(it -> Artifact.parse(it.replace("{flink}", flink).replace("{minor}", minor)))
        .toList();
  }

  private static Stream<String> texts(Object list) {
    return ((List<?>) list).stream().map(String::valueOf);
  }

  private static Map<String, Object> load() {
    try (InputStream stream = Catalog.class.getResourceAsStream("jars.json")) {
      return Json.parseObject(new String(stream.readAllBytes(), StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
