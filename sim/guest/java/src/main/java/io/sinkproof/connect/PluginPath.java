package io.sinkproof.connect;

import io.sinkproof.jvm.Refusal;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * Prepares a plugin.path that loads quickly. Kafka finds a plugin without a ServiceLoader manifest
 * only by reading every class of every plugin. This links to the plugins that the settings name
 * and adds manifests, as connect-plugin-path.sh would. Each keeps its own class loader.
 */
final class PluginPath {
  private static final String API = "org.apache.kafka.connect.";
  private static final Map<String, String> TYPE_BY_KEY =
      Map.of(
          "connector\\.class", API + "sink.SinkConnector",
          "(key|value)\\.converter", API + "storage.Converter",
          "header\\.converter", API + "storage.HeaderConverter",
          "transforms\\.[^.]+\\.type", API + "transforms.Transformation",
          "predicates\\.[^.]+\\.type", API + "transforms.predicates.Predicate");

  private record Wanted(String name, String type) {}

  private final List<Wanted> wanted = new ArrayList<>();
  private final Path links;
  private int count;

  private PluginPath(List<Map<String, String>> settings) throws IOException {
    for (Map<String, String> each : settings) {
      each.forEach(
          (key, name) ->
              TYPE_BY_KEY.forEach(
                  (pattern, type) -> {
                    if (key.matches(pattern)) {
                      wanted.add(new Wanted(name.strip(), type));
                    }
                  }));
    }
    links = Files.createTempDirectory("plugins");
  }

  /** Returns the worker's settings for finding the plugins that the given settings name. */
  static Map<String, String> prepare(List<String> folders, List<Map<String, String>> settings)
      throws IOException, Refusal {
    PluginPath path = new PluginPath(settings);
    for (String folder : folders) {
      Path top = Path.of(folder).toAbsolutePath();
      if (!Files.exists(top)) {
        throw new Refusal("--plugin-path " + folder + ": it does not exist");
      }
      try (Stream<Path> inside = Files.isDirectory(top) ? Files.list(top) : Stream.of(top)) {
        for (Path plugin : inside.sorted().toList()) {
          path.add(plugin);
        }
      }
    }
    return Map.of("plugin.path", path.links.toString(), "plugin.discovery", "service_load");
  }

  private void add(Path plugin) throws IOException {
    List<Path> files;
    try (Stream<Path> all = Files.walk(plugin, FileVisitOption.FOLLOW_LINKS)) {
      files = all.filter(Files::isRegularFile).sorted().toList();
    }
    List<Path> jars = files.stream().filter(it -> it.toString().endsWith(".jar")).toList();
    Map<String, Set<String>> manifests = new TreeMap<>();
    for (Path jar : jars) {
      try (ZipFile zip = new ZipFile(jar.toFile())) {
        zip.stream().forEach(entry -> consider(entry.getName(), manifests));
      } catch (IOException e) {
        throw new IOException(jar + ": " + e.getMessage(), e);
      }
    }
    if (jars.isEmpty()) {
      files.forEach(file -> consider(plugin.relativize(file).toString(), manifests));
    }
    if (manifests.isEmpty()) {
      return;
    }
    Path link = links.resolve("plugin-" + count++);
    if (jars.isEmpty()) {
      new ClassFolder(plugin, files).linkWithManifests(link, TYPE_BY_KEY.values());
      return;
    }
    Files.createDirectory(link);
    for (int i = 0; i < jars.size(); i++) {
      Files.createSymbolicLink(link.resolve("%04d.jar".formatted(i)), jars.get(i));
    }
    write(link.resolve("manifests.jar"), manifests);
  }

  /** A worker takes Kafka's own converters and transforms from its class path. */
  private void consider(String entry, Map<String, Set<String>> manifests) {
    if (!entry.endsWith(".class") || entry.startsWith("org/apache/kafka/")) {
      return;
    }
    String type = entry.substring(0, entry.length() - ".class".length()).replace('/', '.');
    for (Wanted each : wanted) {
      boolean isAlias = each.type().endsWith("Connector") && type.endsWith("Connector");
      if (type.equals(each.name()) || isAlias && Rule.names(each.name(), type)) {
        manifests.computeIfAbsent(each.type(), key -> new TreeSet<>()).add(type);
      }
    }
  }

  private static void write(Path jar, Map<String, Set<String>> manifests) throws IOException {
    try (OutputStream file = Files.newOutputStream(jar);
        ZipOutputStream zip = new ZipOutputStream(file)) {
      for (Map.Entry<String, Set<String>> manifest : manifests.entrySet()) {
        zip.putNextEntry(new ZipEntry("META-INF/services/" + manifest.getKey()));
        zip.write(String.join("\n", manifest.getValue()).getBytes(StandardCharsets.UTF_8));
      }
    }
  }
}
