package io.sinkproof.flink.sql;

import io.sinkproof.Contract;
import io.sinkproof.Setup;
import io.sinkproof.jvm.Json;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
import java.net.URL;
import java.net.URLConnection;
import java.net.URLStreamHandler;
import java.net.spi.URLStreamHandlerProvider;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A schema registry inside the JVM, behind a URL scheme of its own, so that the format's own
 * client runs. It registers schemas and returns them by id, as that client expects, and accepts
 * every schema as compatible. A run may draw one fault for one of its first requests.
 */
public final class Registry extends URLStreamHandlerProvider {
  static final String SCHEME = "sinkproof-registry";
  static final String ADDRESS = SCHEME + "://registry";

  private static final String FAULT = "registry_fault";
  private static final String FAULT_AT = "registry_fault_at";
  private static final int LAST_FAULTY_REQUEST = 4;

  /** An id follows from its schema, so all processes and runs agree on it. */
  private static final Map<Integer, String> SCHEMAS = new ConcurrentHashMap<>();

  private static final AtomicInteger REQUESTS = new AtomicInteger();
  private static volatile String fault = "none";
  private static volatile int faultAt;

  @Override
  public URLStreamHandler createURLStreamHandler(String scheme) {
    if (!scheme.equals(SCHEME)) {
      return null;
    }
    return new URLStreamHandler() {
      @Override
      protected URLConnection openConnection(URL url) {
        return new Request(url);
      }
    };
  }

  /** Returns whether this option of a table holds a registry's address. */
  static boolean isAddress(String option) {
    return option.matches("(.*\\.)?(debezium-)?avro-confluent\\.(schema-registry\\.)?url");
  }

  static boolean isCredential(String option) {
    return option.matches(".*avro-confluent\\.(basic-auth|bearer-auth|ssl|properties)(\\..*)?");
  }

  static void declare(Contract contract) {
    contract.choice(FAULT, "none", "unreachable", "error", "lost-response");
    contract.count(FAULT_AT, 1, 1, LAST_FAULTY_REQUEST);
  }

  static boolean isFault(String option) {
    return option.equals(FAULT) || option.equals(FAULT_AT);
  }

  static void enter(Setup setup) {
    fault = setup.choice(FAULT);
    faultAt = setup.count(FAULT_AT);
  }

  static void forgetRun() {
    REQUESTS.set(0);
  }

  private static final class Request extends HttpURLConnection {
    private final ByteArrayOutputStream body = new ByteArrayOutputStream();
    private Map<String, Object> reply;

    Request(URL url) {
      super(url);
    }

    @Override
    public OutputStream getOutputStream() {
      return body;
    }

    @Override
    public int getResponseCode() throws IOException {
      if (reply != null) {
        return responseCode;
      }
      String drawn = REQUESTS.incrementAndGet() == faultAt ? fault : "none";
      if (drawn.equals("unreachable")) {
        throw new ConnectException("Connection refused by the schema registry (injected)");
      }
      if (drawn.equals("error")) {
        return refuse(50001, "Error in the backend data store (injected)");
      }
      int status = answer(url.getPath());
      if (drawn.equals("lost-response")) {
        throw new SocketTimeoutException("Read from the schema registry timed out (injected)");
      }
      return status;
    }

    private int answer(String path) {
      responseCode = HTTP_OK;
      if (method.equals("POST") && path.startsWith("/subjects/")) {
        var schema = (String) Json.parseObject(body.toString(StandardCharsets.UTF_8)).get("schema");
        int id = schema.hashCode() >>> 1;
        SCHEMAS.put(id, schema);
        reply = Map.of("id", id, "version", 1, "schema", schema);
      } else if (path.matches("/schemas/ids/\\d{1,10}")) {
        String schema = SCHEMAS.get((int) Long.parseLong(path.replaceAll("\\D", "")));
        reply = schema == null ? null : Map.of("schema", schema);
      }
      return reply == null ? refuse(40403, "Schema not found") : responseCode;
    }

    /** The first three digits of an error code are its HTTP status. */
    private int refuse(int code, String message) {
      reply = Map.of("error_code", code, "message", message);
      responseCode = code / 100;
      return responseCode;
    }

    @Override
    public InputStream getInputStream() throws IOException {
      getResponseCode();
      return getErrorStream();
    }

    @Override
    public InputStream getErrorStream() {
      return new ByteArrayInputStream(Json.toLine(reply));
    }

    @Override
    public void connect() {}

    @Override
    public void disconnect() {}

    @Override
    public boolean usingProxy() {
      return false;
    }
  }
}
