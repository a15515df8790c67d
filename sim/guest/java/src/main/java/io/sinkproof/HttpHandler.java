package io.sinkproof;

import java.util.List;
import java.util.Map;

/**
 * An HTTP service without a server, for {@link Service#CUSTOM}. Implement it in the same class as
 * {@link SinkUnderTest} or {@link StreamUnderTest}.
 *
 * <p>Each run has a new instance, in a process of its own. An exception ends the check with status
 * 4.
 */
public interface HttpHandler {
  /** The target is the path and the query. The names of headers are in lower case. */
  record Request(String method, String target, Map<String, String> headers, byte[] body) {}

  /** Content-Length is added. */
  record Response(int status, byte[] body, Map<String, String> headers) {
    /** A response without a body. */
    public Response(int status) {
      this(status, new byte[0], Map.of());
    }
  }

  /** Carries out a request as the real service would. */
  Response handle(Request request) throws Exception;

  /** Returns all rows that are stored now, each as a JSON object, in any order. */
  List<String> read(String destination) throws Exception;
}
