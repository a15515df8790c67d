package io.sinkproof.flink;

import io.sinkproof.jvm.Routes;
import java.util.List;
import java.util.Map;
import java.util.Properties;

/** The command {@code load}, which gives a JVM that several checks share its next subject. */
final class Loads {
  private final Properties original = (Properties) System.getProperties().clone();
  private Map<String, Object> last;
  private String subject;

  /** Takes the subject of the command line, which holds until the first load. */
  Loads(String subject) {
    this.subject = subject;
  }

  static boolean areAwaited() {
    return System.getProperty("sinkproof.spare") != null;
  }

  String subject() {
    return subject;
  }

  /** Returns false if it is of the same check as the last one. */
  boolean take(Map<String, Object> load) {
    Routes.forget();
    if (load.equals(last)) {
      return false;
    }
    last = load;
    // The properties that one check's class has set must not change the next check.
    System.getProperties().clear();
    System.getProperties().putAll(original);
    List<?> words = (List<?>) load.get("words");
    subject = (String) words.get(0);
    for (Object flag : words.subList(1, words.size())) {
      String[] parts = ((String) flag).substring("-D".length()).split("=", 2);
      System.setProperty(parts[0], parts.length == 2 ? parts[1] : "");
    }
    return true;
  }
}
