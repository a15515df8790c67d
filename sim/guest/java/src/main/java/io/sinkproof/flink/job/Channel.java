package io.sinkproof.flink.job;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sinkproof.jvm.Json;
import java.io.BufferedReader;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;

/** Carries reports to sinkproof, and its orders. The other side is flink_job/channel.c. */
final class Channel {
  private final OutputStream reports;
  private final BufferedReader orders;

  Channel(Path folder) throws IOException {
    reports = new FileOutputStream(folder.resolve("reports").toFile(), true);
    orders =
        new BufferedReader(
            new InputStreamReader(new FileInputStream(folder.resolve("orders").toFile()), UTF_8));
  }

  void report(String event, Map<String, ?> details) {
    Map<String, Object> line = new LinkedHashMap<>(details);
    line.put("event", event);
    Operators.addNews(line);
    try {
      reports.write(Json.toLine(line));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Waits for the next order. */
  String order() throws IOException {
    return orders.readLine();
  }
}
