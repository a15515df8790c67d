package io.sinkproof.flink.job;

import io.sinkproof.jvm.Json;
import io.sinkproof.jvm.Refusal;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.stream.Stream;

/** The process that makes a job's class path, and finds its main class. It loads none of them. */
public final class JobJars {
  private static final String CLUSTER = "org/apache/flink/runtime/minicluster/MiniCluster.class";
  private static final String BEAM = "org/apache/beam/sdk/Pipeline.class";

  private JobJars() {}

  /** Takes the class path, the value of --class or "", and the jar or script. Prints JSON. */
  public static void main(String[] args) throws IOException {
    Map<String, Object> result;
    try {
      result = of(args[0], args[1], args[2]);
    } catch (Refusal e) {
      result = Map.of("problem", e.getMessage());
    }
    System.out.write(Json.toLine(result));
    System.out.flush();
  }

  static Map<String, Object> of(String classPath, String named, String job)
      throws IOException, Refusal {
    List<Path> jars = expand(classPath);
    String main = named;
    if (job.endsWith(".jar")) {
      main = named.isEmpty() ? mainOf(job) : named;
      Path jar = Path.of(job).toAbsolutePath();
      // A cluster prefers the classes of the job's jar, except Flink's own.
      jars.add(has(List.of(jar), CLUSTER) ? jars.size() : 0, jar);
    }
    if (!main.isEmpty() && !has(jars, main.replace('.', '/') + ".class")) {
      throw new Refusal("there is no class " + main);
    }
    if (has(jars, BEAM)) {
      throw new Refusal("it has Apache Beam, whose pipelines sinkproof does not run");
    }
    if (!has(jars, CLUSTER)) {
      throw new Refusal(
          "a job needs Flink's jars: add --flink VERSION, as in --flink 2.2, to fetch them with"
              + " Maven; or give --flink-home DIR, or --classpath 'lib/*'");
    }
    // The host's own jar is on the class path as an agent.
    List<String> names = jars.stream().map(Path::toString).toList();
    return Map.of("classpath", String.join(File.pathSeparator, names), "class", main);
  }

  private static String mainOf(String job) throws Refusal {
    try (JarFile jar = new JarFile(job)) {
      Attributes manifest =
          jar.getManifest() == null ? new Attributes() : jar.getManifest().getMainAttributes();
      for (String name : List.of("program-class", "Main-Class")) {
        if (manifest.getValue(name) != null) {
          return manifest.getValue(name).strip();
        }
      }
      throw new Refusal("its manifest names no main class; give one with --class");
    } catch (IOException e) {
      throw new Refusal("it cannot be read as a jar: " + e.getMessage());
    }
  }

  private static List<Path> expand(String classPath) throws IOException {
    List<Path> jars = new ArrayList<>();
    for (String entry : classPath.split(File.pathSeparator)) {
      Path path = Path.of(entry).toAbsolutePath();
      if (entry.endsWith("*") && Files.isDirectory(path.getParent())) {
        try (Stream<Path> all = Files.list(path.getParent())) {
          all.filter(it -> it.toString().endsWith(".jar")).sorted().forEach(jars::add);
        }
      } else if (!entry.isEmpty()) {
        jars.add(path);
      }
    }
    return jars;
  }

  private static boolean has(List<Path> jars, String resource) throws IOException {
    URL[] urls = new URL[jars.size()];
    for (int i = 0; i < urls.length; i++) {
      urls[i] = jars.get(i).toUri().toURL();
    }
    try (URLClassLoader loader = new URLClassLoader(urls, null)) {
      return loader.findResource(resource) != null;
    }
  }
}
