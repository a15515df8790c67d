package io.sinkproof.junit;

import io.sinkproof.jvm.Json;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.function.Executable;

/**
 * Runs {@code sinkproof serve} for the tests of one class, and empties it before each. Register it
 * in a static field with {@code @RegisterExtension}. The tests must not run in parallel.
 */
public final class SinkproofServer
    implements BeforeAllCallback, BeforeEachCallback, AfterAllCallback {
  private static final String CONTROL = "export SINKPROOF_CONTROL=";
  private static final Pattern LISTENING = Pattern.compile("# Listening on (\\S+:\\d+)\\b.*");

  private final List<String> arguments = new ArrayList<>(List.of("serve"));
  private final List<Map<String, Object>> destinations = new ArrayList<>();
  private Process process;
  private String endpoint;
  private String control;
  private int openClasses;

  /** Takes the flags of {@code serve}, such as {@code "--guarantee", "at-least-once"}. */
  public SinkproofServer(String... flags) {
    arguments.addAll(List.of(flags));
  }

  /** Creates a topic or queue before each test. */
  public SinkproofServer create(String name) {
    destinations.add(Map.of("name", name));
    return this;
  }

  /** Creates a table or database before each test: from a JSON schema, column families or DDL. */
  public SinkproofServer create(String name, String schema) {
    destinations.add(Map.of("name", name, "schema", schema));
    return this;
  }

  /** Returns {@code HOST:PORT}, which stays the same for all tests of the class. */
  public String endpoint() {
    if (endpoint == null) {
      throw new IllegalStateException("register SinkproofServer in a static field");
    }
    return endpoint;
  }

  /**
   * Empties the services, runs the writer under the faults of a seed, and asserts that the rows
   * were delivered. The writer may throw only after a fault that clients need not survive.
   *
   * @param rows the records that the writer is to deliver, as JSON objects
   */
  public void assertDelivers(long seed, List<String> rows, Executable writer) {
    reset(Map.of("seed", seed));
    post("expect", String.join("\n", rows).getBytes(StandardCharsets.UTF_8));
    Throwable failure = null;
    try {
      writer.execute();
    } catch (AssertionError e) {
      throw e;
    } catch (Throwable e) {
      failure = e;
    }
    Map<String, Object> verdict =
        control("verdict", failure == null ? Map.of() : Map.of("error", failure.toString()));
    if (!Boolean.TRUE.equals(verdict.get("acceptable"))) {
      throw new AssertionError(
          "seed %d: %s\n%s".formatted(seed, verdict.get("message"), verdict.get("report")),
          failure);
    }
  }

  /**
   * Posts to a control route, such as {@code faults} or {@code advance}, and returns the answer.
   */
  public Map<String, Object> control(String route, Map<String, ?> body) {
    return post(route, Json.toLine(new LinkedHashMap<>(body)));
  }

  @Override
  public void beforeAll(ExtensionContext context) throws IOException {
    if (openClasses++ > 0) {
      return; // A nested class shares the server.
    }
    process = Sinkproof.start(Sinkproof.command(arguments));
    BufferedReader output = process.inputReader(StandardCharsets.UTF_8);
    StringBuilder log = new StringBuilder();
    for (String line = output.readLine(); line != null; line = output.readLine()) {
      control = line.startsWith(CONTROL) ? line.substring(CONTROL.length()) : control;
      Matcher listening = LISTENING.matcher(line);
      if (listening.matches()) {
        endpoint = listening.group(1);
        forward(output);
        return;
      }
      log.append(line).append('\n');
    }
    throw new IllegalStateException("sinkproof serve did not start\n" + log);
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    reset(Map.of());
  }

  @Override
  public void afterAll(ExtensionContext context) throws InterruptedException {
    if (--openClasses == 0 && process != null) {
      endpoint = null;
      process.destroyForcibly().waitFor();
    }
  }

  private void reset(Map<String, ?> settings) {
    control("reset", settings);
    destinations.forEach(destination -> control("create", destination));
  }

  /** The server would block on a full pipe. */
  private static void forward(BufferedReader output) {
    Thread thread =
        new Thread(
            () -> {
              try (output) {
                output.lines().filter(line -> !line.startsWith("#")).forEach(System.err::println);
              } catch (IOException | UncheckedIOException e) {
                return; // The server has been stopped.
              }
            },
            "sinkproof serve output");
    thread.setDaemon(true);
    thread.start();
  }

  private Map<String, Object> post(String route, byte[] body) {
    try {
      String address = Objects.requireNonNullElse(control, endpoint());
      URI uri = URI.create("http://" + address + "/sinkproof/" + route);
      HttpURLConnection http = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
      http.setDoOutput(true);
      http.setRequestProperty("Content-Type", "application/json");
      try (OutputStream request = http.getOutputStream()) {
        request.write(body);
      }
      boolean accepted = http.getResponseCode() == HttpURLConnection.HTTP_OK;
      try (InputStream response = accepted ? http.getInputStream() : http.getErrorStream()) {
        String text = new String(response.readAllBytes(), StandardCharsets.UTF_8);
        if (!accepted) {
          throw new IllegalArgumentException("sinkproof refused " + route + ": " + text);
        }
        return Json.parseObject(text);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("no answer from sinkproof serve to " + route, e);
    }
  }
}
