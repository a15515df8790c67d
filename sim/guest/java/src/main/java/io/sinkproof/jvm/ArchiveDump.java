package io.sinkproof.jvm;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.File;
import java.io.IOException;
import java.net.JarURLConnection;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Writes the archive that {@link ClassArchive} has described. start_cache.c starts this process,
 * which runs none of the worker's code.
 *
 * <p>For an agent, JDK 17 reads the class file of each archived class again, by its plain name. It
 * crashes if there is no such file, and a transformer patches the wrong code if the class came from
 * another one. So the archive must have no class that the JDK generates for method handles, and
 * none from {@code META-INF/versions} of a multi-release jar.
 */
public final class ArchiveDump {
  private static final Pattern VERSIONED =
      Pattern.compile("META-INF/versions/(\\d{1,4})/(.+)\\.class");
  private static final String GENERATED = "[SPECIES_RESOLVE]";

  private ArchiveDump() {}

  /** Takes the stem of the first run's files, and the file of flags that gets a usable archive. */
  public static void main(String[] args) throws IOException, InterruptedException {
    String stem = args[0];
    String jars = Files.readString(Path.of(stem + ".jars"));
    Set<String> versioned = versionedClasses(jars);
    List<String> wanted = new ArrayList<>();
    for (String line : Files.readAllLines(Path.of(stem + ".classes"), ISO_8859_1)) {
      if (!line.contains(GENERATED)
          && Arrays.stream(line.split(" ")).noneMatch(versioned::contains)) {
        wanted.add(line);
      }
    }
    Files.write(Path.of(stem + ".wanted"), wanted, ISO_8859_1);
    if (dump(stem, jars) && !hasLoadedAny(stem, versioned)) {
      String flag = "\"-XX:SharedArchiveFile=" + stem + ".jsa\"";
      Files.write(Path.of(args[1]), List.of(flag), StandardOpenOption.APPEND);
    }
  }

  /** That JVM has no agent, so the archive gets no patched class. */
  private static boolean dump(String stem, String jars) throws IOException, InterruptedException {
    ClassArchive.writeFlags(
        stem + ".dump",
        "-XX:SharedArchiveFile=" + stem + ".jsa",
        "-XX:SharedClassListFile=" + stem + ".wanted",
        "-Djava.class.path=" + jars);
    ProcessBuilder java =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Xshare:dump",
            "-XX:+UseSerialGC",
            "-XX:-UsePerfData",
            "-Xlog:class+load:stdout:none",
            "-XX:VMOptionsFile=" + stem + ".dump");
    return java.inheritIO().redirectOutput(new File(stem + ".loaded")).start().waitFor() == 0;
  }

  /** The archive also gets the supertypes of the wanted classes, and those that verifying loads. */
  private static boolean hasLoadedAny(String stem, Set<String> names) throws IOException {
    return Files.readAllLines(Path.of(stem + ".loaded"), ISO_8859_1).stream()
        .anyMatch(line -> names.contains(line.split(" ", 2)[0].replace('.', '/')));
  }

  /** A class loader also finds the jars that manifests name. */
  private static Set<String> versionedClasses(String jars) throws IOException {
    List<URL> places = new ArrayList<>();
    for (String jar : jars.isEmpty() ? new String[0] : jars.split(File.pathSeparator)) {
      places.add(Path.of(jar).toUri().toURL());
    }
    Set<String> names = new HashSet<>();
    try (URLClassLoader loader = new URLClassLoader(places.toArray(URL[]::new), null)) {
      for (URL manifest : Collections.list(loader.findResources(JarFile.MANIFEST_NAME))) {
        if (manifest.openConnection() instanceof JarURLConnection connection) {
          addVersioned(connection.getJarFile(), names);
        }
      }
    }
    return names;
  }

  private static void addVersioned(JarFile jar, Set<String> names) {
    for (JarEntry entry : jar.isMultiRelease() ? jar.stream().toList() : List.<JarEntry>of()) {
      Matcher path = VERSIONED.matcher(entry.getName());
      if (path.matches() && Integer.parseInt(path.group(1)) <= Runtime.version().feature()) {
        names.add(path.group(2));
      }
    }
  }
}
