package io.sinkproof;

import java.util.List;

/**
 * A server that sinkproof starts, for {@link Service#CUSTOM}. Implement it in the same class as
 * {@link SinkUnderTest} or {@link StreamUnderTest}.
 *
 * <p>The methods with an endpoint run in a process of their own. That endpoint has no faults, and
 * the job stands still meanwhile. An exception ends the check with status 4.
 */
public interface DestinationServer {
  /** What the server speaks. */
  enum Protocol {
    HTTP,
    MONGODB,
    MYSQL,
    OPENSEARCH,
    POSTGRES,
    RESP
  }

  /** Returns the server's protocol. */
  Protocol protocol();

  /**
   * Returns the program and its arguments. It runs in the empty folder {@code {folder}}, and must
   * listen on {@code 127.0.0.1:{port}} once it is ready.
   */
  List<String> command();

  /** Removes all that an earlier run has left. */
  void reset(String endpoint) throws Exception;

  /** Creates what must exist before the job starts, such as an empty table. */
  default void prepare(String endpoint, String destination) throws Exception {}

  /** Returns all rows that a reader sees now, each as a JSON object, in any order. */
  List<String> read(String endpoint, String destination) throws Exception;
}
