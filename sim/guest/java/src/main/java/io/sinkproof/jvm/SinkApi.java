package io.sinkproof.jvm;

import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * How to recognize the sinks of an engine. Names are in the JVM's internal form.
 *
 * @param types starts of the names of the types that a sink implements or uses
 * @param engine packages of the engine itself, which are never the sink's own code
 */
public record SinkApi(List<String> types, List<String> engine) {
  boolean isUsedBy(byte[] classFile) {
    String constants = new String(classFile, StandardCharsets.ISO_8859_1);
    for (String type : types) {
      if (constants.contains(type)) {
        return true;
      }
    }
    return false;
  }

  boolean isOfEngine(String className) {
    for (String prefix : engine) {
      if (className.startsWith(prefix)) {
        return true;
      }
    }
    return false;
  }
}
