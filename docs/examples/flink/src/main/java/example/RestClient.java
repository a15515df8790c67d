package example;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;

/** Posts JSON to one of Google's REST APIs. */
record RestClient(String base) {
  static final Gson JSON = new Gson();
  private static final int ATTEMPTS = 12;
  private static final int TIMEOUT_MILLIS = 20_000;

  /** The status is OK, an error such as NOT_FOUND, or UNAVAILABLE if no response came. */
  record Response(String status, JsonObject body) {}

  Response post(String path, Object body) throws IOException {
    byte[] data = JSON.toJson(body).getBytes(UTF_8);
    var connection = (HttpURLConnection) URI.create(base + path).toURL().openConnection();
    try {
      connection.setReadTimeout(TIMEOUT_MILLIS);
      connection.setRequestProperty("Content-Type", "application/json");
      connection.setRequestProperty("Connection", "close");
      connection.setDoOutput(true);
      connection.setFixedLengthStreamingMode(data.length);
      connection.getOutputStream().write(data);
      return read(connection);
    } catch (IOException | JsonParseException e) {
      return new Response("UNAVAILABLE", new JsonObject());
    } finally {
      connection.disconnect();
    }
  }

  private static Response read(HttpURLConnection connection) throws IOException {
    boolean ok = connection.getResponseCode() == HttpURLConnection.HTTP_OK;
    InputStream stream = ok ? connection.getInputStream() : connection.getErrorStream();
    if (stream == null) {
      throw new IOException("the response has no body");
    }
    JsonObject body = JSON.fromJson(new String(stream.readAllBytes(), UTF_8), JsonObject.class);
    return new Response(ok ? "OK" : body.getAsJsonObject("error").get("status").getAsString(), body);
  }

  /** Waits after a failed attempt, which counts from 1, or fails the task after the last one. */
  static void backOff(int attempt, Response response) throws IOException, InterruptedException {
    if (attempt == ATTEMPTS) {
      throw new IOException("gave up after " + response);
    }
    Thread.sleep(Math.min(50L << attempt, 30_000));
  }
}
