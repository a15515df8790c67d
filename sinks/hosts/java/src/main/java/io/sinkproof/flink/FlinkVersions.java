package io.sinkproof.flink;

import io.sinkproof.jvm.Refusal;
import java.io.IOException;
import java.util.List;
import java.util.Properties;

/** The host uses Flink's internal classes, which may change with any minor release. */
final class FlinkVersions {
  private static final List<String> SUPPORTED = List.of("1.20", "2.0", "2.1", "2.2", "2.3");
  private static final String VERSION_FILE = ".flink-runtime.version.properties";
  private static final String TASK = "org/apache/flink/streaming/runtime/tasks/StreamTask.class";

  private FlinkVersions() {}

  /** Refuses a class path without Flink, or with another version of it. */
  static void requireSupported() throws IOException, Refusal {
    if (ClassLoader.getSystemResource(TASK) == null) {
      throw new Refusal(
          "the class path needs flink-streaming-java 1.20 or later, with its dependencies");
    }
    Properties build = new Properties();
    try (var file = ClassLoader.getSystemResourceAsStream(VERSION_FILE)) {
      if (file == null) {
        throw new Refusal(
            "the version of Flink is unknown, because the class path lacks %s; put flink-runtime"
                    .formatted(VERSION_FILE)
                + " or flink-dist on it, or keep that file in the jar that bundles Flink");
      }
      build.load(file);
      requireSupported(build.getProperty("project.version", ""));
    }
  }

  static void requireSupported(String version) throws Refusal {
    if (!SUPPORTED.contains(version.replaceFirst("^(\\d+\\.\\d+).*", "$1"))) {
      throw new Refusal(
          "the class path has Flink %s; supported: %s"
              .formatted(version, String.join(", ", SUPPORTED)));
    }
  }
}
