package io.sinkproof.jvm.coverage;

import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Finds the source file of a class in the usual layouts of Maven and Gradle. */
public final class Sources {
  private static final List<String> ROOTS =
      List.of("", "src/main/java", "src/test/java", "src/main/scala", "src/main/kotlin", "src");

  private Sources() {}

  /** Returns the file's path if there is one, and otherwise its package and name. */
  public static String of(String className, String fileName) {
    String name = className.substring(0, className.lastIndexOf('/') + 1) + fileName;
    Path here = Path.of("").toAbsolutePath();
    List<Path> projects = new ArrayList<>();
    URL place = ClassFiles.find(className);
    if (place != null && place.getProtocol().equals("file")) {
      Path file = Path.of(URI.create(place.toString()));
      for (Path folder = file.getParent(); folder != null; folder = folder.getParent()) {
        projects.add(folder);
      }
    }
    projects.add(here);
    for (Path project : projects) {
      for (String root : ROOTS) {
        Path file = project.resolve(root).resolve(name);
        if (Files.isRegularFile(file)) {
          return (file.startsWith(here) ? here.relativize(file) : file).toString();
        }
      }
    }
    return name;
  }
}
