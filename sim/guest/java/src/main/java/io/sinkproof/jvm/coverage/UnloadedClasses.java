package io.sinkproof.jvm.coverage;

import java.io.IOException;
import java.net.URL;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.objectweb.asm.ClassReader;

/** Finds the sink's classes that its running code refers to, but that have not run. */
final class UnloadedClasses {
  private static final int CLASS_TAG = 7;

  /** A table's factory also refers to the code that reads the table. */
  private static final String READING = "(?i).*(source|lookup)[^/]*(/.*)?";

  private UnloadedClasses() {}

  /**
   * Follows references within the jars and folders of the classes that have run.
   *
   * @param projectOf gives the package of a class's project; a jar may bundle others
   */
  static Set<String> of(Collection<String> loaded, UnaryOperator<String> projectOf)
      throws IOException {
    Set<String> projects = new HashSet<>();
    Set<String> places = new HashSet<>();
    for (String name : loaded) {
      projects.add(projectOf.apply(name));
      places.add(placeOf(name));
    }
    Set<String> seen = new HashSet<>(loaded);
    Set<String> found = new TreeSet<>();
    for (Deque<String> open = new ArrayDeque<>(loaded); !open.isEmpty(); ) {
      for (String name : referencesOf(open.pop())) {
        String project = projectOf.apply(name);
        if (seen.add(name)
            && projects.contains(project)
            && !name.substring(project.length()).matches(READING)
            && ClassFiles.find(name) != null
            && places.contains(placeOf(name))) {
          found.add(name);
          open.add(name);
        }
      }
    }
    return found;
  }

  private static String placeOf(String className) {
    String file = String.valueOf(ClassFiles.find(className));
    return file.substring(0, Math.max(0, file.length() - (className + ".class").length()));
  }

  private static Set<String> referencesOf(String className) throws IOException {
    Set<String> names = new HashSet<>();
    URL file = ClassFiles.find(className);
    if (file == null) {
      return names;
    }
    ClassReader reader = new ClassReader(ClassFiles.read(file));
    char[] buffer = new char[reader.getMaxStringLength()];
    for (int i = 1; i < reader.getItemCount(); i++) {
      int at = reader.getItem(i);
      if (at > 0 && reader.readByte(at - 1) == CLASS_TAG) {
        names.add(reader.readUTF8(at, buffer));
      }
    }
    return names;
  }
}
