package io.sinkproof.jvm;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Path;
import java.security.ProtectionDomain;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Decides which classes are the sink's own code. They lose their static fields in a crash, can be
 * preempted, and have their lines counted. Under any class loader, they are the classes
 *
 * <ul>
 *   <li>in a directory,
 *   <li>of the same project as the class under test, in any jar, and
 *   <li>of a project that uses the engine's sink API, in the jar where it does.
 * </ul>
 *
 * <p>{@link Projects} says what a project is. The engine and sinkproof are never included. This
 * runs while classes are being loaded, so it uses no lambdas.
 */
public final class OwnCode {
  /** Reading every class of every jar would take seconds, so only these are searched. */
  private static final List<String> LIKELY_NAMES = List.of("Sink", "Committer", "OutputFormat");

  /** A jar with at most this many entries is searched whole. */
  private static final int SMALL_JAR = 40;

  private final SinkApi api;
  private final String testedProject;
  private final Map<String, Set<String>> projectsByJar = new HashMap<>();

  /** Takes the class that the user has named, or any other text if there is none. */
  public OwnCode(SinkApi api, String classUnderTest) {
    this.api = api;
    boolean isClass = !classUnderTest.contains("/") && !classUnderTest.endsWith(".sql");
    testedProject = isClass ? Projects.of(classUnderTest.replace('.', '/')) : null;
  }

  /** Takes the arguments of a ClassFileTransformer. */
  public boolean includes(ClassLoader loader, String name, ProtectionDomain domain, byte[] bytes) {
    if (name == null || isOfJdk(loader) || !mayInclude(name)) {
      return false;
    }
    boolean hasSource = domain != null && domain.getCodeSource() != null;
    URL place = hasSource ? domain.getCodeSource().getLocation() : null;
    if (place == null) {
      place = loader.getResource(name + ".class");
      if (place == null) {
        return false; // It is generated.
      }
    }
    if (place.getProtocol().equals("jrt")) {
      return false;
    }
    String path = place.getPath();
    boolean isInDirectory =
        place.getProtocol().equals("file") && (path.endsWith("/") || path.endsWith(".class"));
    String project = Projects.of(name);
    if (isInDirectory || project.equals(testedProject)) {
      return true;
    }
    String jar = place.toString().replaceFirst("^jar:(.*)!/.*", "$1");
    Set<String> projects = sinkProjects(jar);
    if (!projects.contains(project) && api.isUsedBy(bytes)) {
      projects.add(project);
    }
    return projects.contains(project);
  }

  /** Returns the projects that use the sink API in a jar. */
  public Set<String> sinkProjectsIn(Path jar) {
    return sinkProjects(jar.toUri().toString());
  }

  /** Returns false if the name alone rules a class out. */
  public boolean mayInclude(String name) {
    return !name.startsWith("java/") && !name.startsWith("io/sinkproof/") && !api.isOfEngine(name);
  }

  static boolean isOfJdk(ClassLoader loader) {
    return loader == null || loader == ClassLoader.getPlatformClassLoader();
  }

  /** A search makes the answer independent of the order in which classes are loaded. */
  private synchronized Set<String> sinkProjects(String jar) {
    Set<String> projects = projectsByJar.get(jar);
    if (projects == null) {
      projects = ConcurrentHashMap.newKeySet();
      projectsByJar.put(jar, projects);
      try {
        projects.addAll(search(new File(new URI(jar))));
      } catch (IOException | URISyntaxException | IllegalArgumentException e) {
        return projects; // It is no plain file. Its sinks are recognized as they are loaded.
      }
    }
    return projects;
  }

  private Set<String> search(File file) throws IOException {
    Set<String> projects = new HashSet<>();
    try (ZipFile jar = new ZipFile(file)) {
      for (ZipEntry entry : Collections.list(jar.entries())) {
        String name = entry.getName();
        boolean isCandidate =
            name.endsWith(".class") && (jar.size() <= SMALL_JAR || isLikely(name));
        if (isCandidate && mayInclude(name) && !projects.contains(Projects.of(name))) {
          try (InputStream in = jar.getInputStream(entry)) {
            if (api.isUsedBy(in.readAllBytes())) {
              projects.add(Projects.of(name));
            }
          }
        }
      }
    }
    return projects;
  }

  private static boolean isLikely(String name) {
    for (String part : LIKELY_NAMES) {
      if (name.indexOf(part, name.lastIndexOf('/')) >= 0) {
        return true;
      }
    }
    return false;
  }
}
