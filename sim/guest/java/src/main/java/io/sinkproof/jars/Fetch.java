package io.sinkproof.jars;

import io.sinkproof.flink.sql.SinkOptions;
import io.sinkproof.flink.sql.SqlFile;
import io.sinkproof.jvm.Json;
import io.sinkproof.jvm.Refusal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The process behind --flink and --kafka. It runs before the sink's, and may use the network. */
public final class Fetch {
  private final Maven maven;
  private final OwnJars own;
  private final Set<Artifact> artifacts = new LinkedHashSet<>();
  private final Set<String> versions = new LinkedHashSet<>();
  private final Set<String> notes = new LinkedHashSet<>();

  Fetch(Maven maven, OwnJars own) {
    this.maven = maven;
    this.own = own;
  }

  /** Takes flink, job or kafka, a version, the user's class path and the job. Prints JSON. */
  public static void main(String[] args) throws IOException {
    Map<String, Object> result;
    try {
      Fetch fetch = new Fetch(Maven.of(System.getenv()), OwnJars.of(args[2]));
      result =
          args[0].equals("kafka")
              ? fetch.forKafka(args[1])
              : fetch.forFlink(
                  args[0].equals("job") ? Catalog.ofWholeJob(args[1]) : Catalog.of(args[1]),
                  tablesOf(args[0], args[3]));
    } catch (Refusal e) {
      result = Map.of("problem", e.getMessage());
    }
    System.out.write(Json.toLine(result));
    System.out.flush();
  }

  /** A whole job also gets what a distribution has in lib, which jars.json lists as "cluster". */
  private static List<Map<String, String>> tablesOf(String engine, String job) throws Refusal {
    if (engine.equals("flink")) {
      return SinkOptions.of(job);
    }
    List<Map<String, String>> tables = new ArrayList<>(List.of(Map.of("sinkproof", "cluster")));
    tables.addAll(SqlFile.isJob(job) ? SinkOptions.ofAllTables(job) : List.of());
    return tables;
  }

  Map<String, Object> forKafka(String version) throws Refusal {
    if (!version.matches("\\d{1,3}\\.\\d{1,3}(\\.\\d{1,3}(-[\\w.-]{1,40})?)?")) {
      throw new Refusal("allowed: a version of Kafka, such as 4.2.0");
    }
    String full = version.matches("\\d+\\.\\d+") ? version + ".0" : version;
    artifacts.add(Artifact.parse("org.apache.kafka:connect-runtime:" + full));
    versions.add("Kafka " + full);
    return resolve(full);
  }

  /** Takes the options of each sink table. */
  Map<String, Object> forFlink(Catalog catalog, List<Map<String, String>> tables) throws Refusal {
    versions.add("Flink " + catalog.flink());
    for (Catalog.Part part : catalog.partsFor(tables)) {
      if (own.have(part)) {
        versions.add(part.name() + " from your class path");
      } else if (part.artifacts().isEmpty()) {
        notes.add(
            "no release of %s is known for Flink %s; %s"
                .formatted(part.name(), catalog.flink(), catalog.adviceFor(part)));
      } else {
        artifacts.addAll(part.artifacts());
        part.artifacts().stream()
            .filter(it -> !part.provider().isEmpty())
            .forEach(it -> versions.add(it.name() + " " + it.version()));
      }
    }
    return resolve(catalog.flink());
  }

  private Map<String, Object> resolve(String version) throws Refusal {
    List<String> kept = new ArrayList<>();
    for (Path jar : maven.resolve(artifacts)) {
      Path replacement = own.replacementOf(jar).map(Path::getFileName).orElse(null);
      if (replacement == null) {
        kept.add(jar.toString());
      } else if (!replacement.equals(jar.getFileName())) {
        versions.add(replacement + " in place of " + jar.getFileName());
      }
    }
    return Map.of(
        "version", version,
        "classpath", String.join(":", kept),
        "versions", String.join(", ", versions),
        "notes", List.copyOf(notes));
  }
}
