package io.sinkproof.jars;

import static java.util.stream.Collectors.joining;

import io.sinkproof.jvm.Refusal;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Has the user's Maven resolve artifacts, so its mirrors, proxies and credentials apply. The jars
 * stay in Maven's local repository, and the cache keeps only their list.
 */
record Maven(String program, Path cache) {
  private static final String GOAL =
      "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath";

  private static final String POM =
      """
      <project xmlns="http://maven.apache.org/POM/4.0.0">
      <modelVersion>4.0.0</modelVersion>
      <groupId>io.sinkproof</groupId><artifactId>job</artifactId><version>1</version>
      <packaging>pom</packaging>
      <dependencies>
      %s
      </dependencies>
      </project>
      """;

  static Maven of(Map<String, String> variables) {
    String caches = variables.getOrDefault("XDG_CACHE_HOME", "");
    String home = variables.getOrDefault("HOME", System.getProperty("user.home"));
    return new Maven(
        "mvn", Path.of(caches.isEmpty() ? home + "/.cache" : caches, "sinkproof", "jars"));
  }

  /** Returns the jars of the artifacts and of their dependencies. */
  List<Path> resolve(Collection<Artifact> artifacts) throws Refusal {
    String pom = POM.formatted(artifacts.stream().map(Artifact::xml).collect(joining("\n")));
    UUID digest = UUID.nameUUIDFromBytes(pom.getBytes(StandardCharsets.UTF_8));
    Path list = cache.toAbsolutePath().resolve(digest + ".classpath");
    try {
      if (!Files.exists(list) || !read(list).stream().allMatch(Files::isRegularFile)) {
        fetch(pom, list);
      }
      return read(list);
    } catch (IOException e) {
      throw new Refusal(
          "the cache %s cannot be used (%s); XDG_CACHE_HOME names another".formatted(cache, e));
    }
  }

  private static List<Path> read(Path list) throws IOException {
    return Stream.of(Files.readString(list).strip().split(":")).map(Path::of).toList();
  }

  /** The list appears whole or not at all, since other checks may be reading it. */
  private void fetch(String pom, Path list) throws IOException, Refusal {
    Path folder = Files.createTempDirectory(Files.createDirectories(list.getParent()), "fetch");
    Path project = Files.writeString(folder.resolve("pom.xml"), pom);
    Path found = folder.resolve("classpath");
    System.err.println("sinkproof: fetching jars with Maven; later checks will reuse them");
    try {
      run(program, "-B", "-q", "-f", project.toString(), GOAL, "-Dmdep.outputFile=" + found);
      Files.move(found, list, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      for (Path path : List.of(project, found, folder)) {
        Files.deleteIfExists(path);
      }
    }
  }

  private static void run(String... words) throws IOException, Refusal {
    ProcessBuilder builder = new ProcessBuilder(words).redirectErrorStream(true);
    builder.environment().putIfAbsent("MAVEN_OPTS", "-XX:TieredStopAtLevel=1");
    Process process;
    try {
      process = builder.start();
    } catch (IOException e) {
      throw new Refusal("there is no mvn on PATH; install Maven, or give all jars in --classpath");
    }
    process.getOutputStream().close();
    String log = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.onExit().join().exitValue() != 0) {
      throw new Refusal("Maven failed: " + causeIn(log));
    }
  }

  /** Leaves out Maven's advice on its own flags, and any password in a repository's URL. */
  private static String causeIn(String log) {
    return log.replaceAll("\\e\\[\\d*m|\\[ERROR]", "")
        .replaceFirst("(?s)-> \\[Help 1].*", "")
        .replaceFirst("(?s).*io\\.sinkproof:job:pom:1:?", "")
        .replaceAll("://[^/\\s]*@", "://")
        .replaceAll("\\s+", " ")
        .strip();
  }
}
