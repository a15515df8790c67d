package io.sinkproof.jars;

import java.util.List;

/**
 * A Maven dependency.
 *
 * @param exclusions each as GROUP:NAME
 */
public record Artifact(String group, String name, String version, List<String> exclusions) {
  /** Takes GROUP:NAME:VERSION, and then the exclusions, with spaces between. */
  static Artifact parse(String text) {
    List<String> words = List.of(text.split(" "));
    String[] parts = words.get(0).split(":");
    return new Artifact(parts[0], parts[1], parts[2], words.subList(1, words.size()));
  }

  @Override
  public String toString() {
    return group + ":" + name + ":" + version;
  }

  String xml() {
    StringBuilder excluded = new StringBuilder();
    for (String exclusion : exclusions) {
      String[] parts = exclusion.split(":");
      excluded.append("<exclusion>").append(idOf(parts[0], parts[1])).append("</exclusion>");
    }
    return "<dependency>%s<version>%s</version><exclusions>%s</exclusions></dependency>"
        .formatted(idOf(group, name), version, excluded);
  }

  private static String idOf(String group, String name) {
    return "<groupId>%s</groupId><artifactId>%s</artifactId>".formatted(group, name);
  }
}
