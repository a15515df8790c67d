package io.sinkproof.jars;

import io.sinkproof.jvm.Refusal;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The jars and folders of the user's class path.
 *
 * @param providers the table factories, JDBC drivers and file systems that they declare
 */
record OwnJars(List<Path> paths, List<String> providers) {
  private static final List<String> SERVICES =
      List.of(
          "org.apache.flink.table.factories.Factory",
          "java.sql.Driver",
          "org.apache.hadoop.fs.FileSystem");

  static OwnJars of(String classPath) throws Refusal {
    try {
      List<Path> paths = new ArrayList<>();
      for (String entry : classPath.split(":")) {
        paths.addAll(expand(entry));
      }
      return new OwnJars(paths, providersIn(paths));
    } catch (IOException e) {
      throw new Refusal("the class path cannot be read: " + e);
    }
  }

  boolean have(Catalog.Part part) {
    return providers.stream().anyMatch(name -> name.matches(part.provider()));
  }

  /** Returns the user's jar that is another version of this one. */
  Optional<Path> replacementOf(Path jar) {
    return paths.stream().filter(own -> stem(own).equals(stem(jar))).findFirst();
  }

  /** A version starts at the first number that no word follows, unlike in flink-1.17-connector. */
  private static String stem(Path jar) {
    return String.valueOf(jar.getFileName())
        .replaceFirst("(-\\d[\\w.]*)*(-jre|-android|-ccs|-SNAPSHOT)?\\.jar$", "");
  }

  private static List<Path> expand(String entry) throws IOException {
    if (!entry.endsWith("*")) {
      return entry.isEmpty() || !Files.exists(Path.of(entry)) ? List.of() : List.of(Path.of(entry));
    }
    Path folder = Path.of(entry).toAbsolutePath().getParent();
    try (Stream<Path> all = Files.isDirectory(folder) ? Files.list(folder) : Stream.empty()) {
      return all.filter(path -> path.toString().endsWith(".jar")).sorted().toList();
    }
  }

  private static List<String> providersIn(List<Path> paths) throws IOException {
    URL[] urls = new URL[paths.size()];
    for (int i = 0; i < urls.length; i++) {
      urls[i] = paths.get(i).toUri().toURL();
    }
    List<String> providers = new ArrayList<>();
    try (URLClassLoader loader = new URLClassLoader(urls, null)) {
      for (String service : SERVICES) {
        for (URL url : Collections.list(loader.getResources("META-INF/services/" + service))) {
          try (InputStream stream = url.openStream()) {
            new String(stream.readAllBytes(), StandardCharsets.UTF_8)
                .lines()
                .map(line -> line.replaceFirst("#.*", "").strip())
                .filter(line -> !line.isEmpty())
                .forEach(providers::add);
          }
        }
      }
    }
    return providers;
  }
}
