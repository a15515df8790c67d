package io.sinkproof.jvm;

import java.util.List;
import java.util.Set;

/** Tells the projects in a jar apart by their packages. Names are in the JVM's internal form. */
public final class Projects {
  /** Many projects share these, so more parts of the package are needed to name one. */
  private record Umbrella(String prefix, int parts) {}

  private static final List<Umbrella> UMBRELLAS =
      List.of(
          new Umbrella("org/apache/", 4),
          new Umbrella("com/google/", 4),
          new Umbrella("software/amazon/", 3),
          new Umbrella("com/amazonaws/", 4),
          new Umbrella("com/github/", 3),
          new Umbrella("io/github/", 3));

  /** Below these, a jar bundles other projects. */
  private static final Set<String> RELOCATIONS =
      Set.of("shaded", "shade", "shadow", "relocated", "repackaged", "thirdparty", "vendor");

  private static final int USUAL_PARTS = 2;

  private Projects() {}

  /** Returns the package that has all of a class's project, with a final slash, or "". */
  public static String of(String className) {
    int start = 0;
    int from = 0;
    for (int end = className.indexOf('/'); end >= 0; end = className.indexOf('/', from)) {
      start = RELOCATIONS.contains(className.substring(from, end)) ? end + 1 : start;
      from = end + 1;
    }
    int parts = USUAL_PARTS;
    for (Umbrella umbrella : UMBRELLAS) {
      parts = className.startsWith(umbrella.prefix(), start) ? umbrella.parts() : parts;
    }
    int end = start;
    for (; parts > 0 && className.indexOf('/', end) >= 0; parts--) {
      end = className.indexOf('/', end) + 1;
    }
    return className.substring(0, end);
  }
}
