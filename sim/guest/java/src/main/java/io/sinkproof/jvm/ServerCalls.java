package io.sinkproof.jvm;

import io.sinkproof.DestinationServer;
import io.sinkproof.HttpHandler;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Makes the calls of a {@link DestinationServer} or an {@link HttpHandler}. */
public final class ServerCalls {
  /** Of this run. */
  private static Object instance;

  private ServerCalls() {}

  public static boolean isDeclaredBy(Class<?> type) {
    return DestinationServer.class.isAssignableFrom(type)
        || HttpHandler.class.isAssignableFrom(type);
  }

  /** Adds the server of the user's object, if it has one, to a host's first line. */
  public static void describe(Object user, Map<String, Object> hello) {
    if (user instanceof DestinationServer server) {
      String protocol = server.protocol().name().toLowerCase(Locale.ROOT);
      hello.put("server", Map.of("protocol", protocol, "command", List.copyOf(server.command())));
    } else if (user instanceof HttpHandler) {
      hello.put("server", Map.of("protocol", "http"));
    }
  }

  /** Returns rows, or an exception. */
  public static Map<String, Object> reply(Class<?> type, Command command) {
    try {
      if (command.op().equals("reset")) {
        instance = type.getConstructor().newInstance();
      }
      List<String> rows =
          instance instanceof DestinationServer server
              ? call(server, command)
              : call((HttpHandler) instance, command);
      return Map.of("rows", List.copyOf(rows));
    } catch (Exception | LinkageError | AssertionError e) {
      return Map.of("exception", Failures.summary(e));
    }
  }

  private static List<String> call(DestinationServer server, Command command) throws Exception {
    String endpoint = command.text("endpoint");
    if (command.op().equals("read")) {
      return server.read(endpoint, command.text("destination"));
    }
    if (command.op().equals("reset")) {
      server.reset(endpoint);
    } else {
      server.prepare(endpoint, command.text("destination"));
    }
    return List.of();
  }

  private static List<String> call(HttpHandler handler, Command command) throws Exception {
    return switch (command.op()) {
      case "read" -> handler.read(command.text("destination"));
      case "handle" -> List.of("{\"response\":\"" + handle(handler, command) + "\"}");
      default -> List.of();
    };
  }

  /** Returns the whole response in base64. */
  private static String handle(HttpHandler handler, Command command) throws Exception {
    Map<String, String> headers = new TreeMap<>();
    for (Object header : (List<?>) command.keys().get("headers")) {
      List<?> pair = (List<?>) header;
      String name = pair.get(0).toString().toLowerCase(Locale.ROOT);
      headers.merge(name, pair.get(1).toString(), (first, next) -> first + ", " + next);
    }
    String method = command.text("method");
    byte[] body = Base64.getDecoder().decode(command.text("body"));
    HttpHandler.Response response =
        handler.handle(new HttpHandler.Request(method, command.text("target"), headers, body));
    StringBuilder head = new StringBuilder("HTTP/1.1 " + response.status() + " \r\n");
    new TreeMap<>(response.headers())
        .forEach(
            (name, value) -> {
              if (!name.equalsIgnoreCase("content-length")) {
                head.append(name).append(": ").append(value).append("\r\n");
              }
            });
    head.append("Content-Length: ").append(response.body().length).append("\r\n\r\n");
    ByteArrayOutputStream whole = new ByteArrayOutputStream();
    whole.writeBytes(head.toString().getBytes(StandardCharsets.UTF_8));
    if (!method.equals("HEAD")) {
      whole.writeBytes(response.body());
    }
    return Base64.getEncoder().encodeToString(whole.toByteArray());
  }
}
