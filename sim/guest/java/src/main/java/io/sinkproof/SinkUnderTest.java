package io.sinkproof;

import java.util.List;
import org.apache.flink.api.connector.sink2.Sink;

/**
 * Tells {@code sinkproof check} how to run a sink. An implementation is a public class with a
 * public constructor that takes no arguments.
 *
 * @param <T> the sink's record type
 */
public interface SinkUnderTest<T> {
  /** Says where the sink writes and what it guarantees. */
  Contract contract();

  /**
   * Builds the sink, without sending a request. Each attempt of a subtask has its own
   * endpoint, so this is called for each. The result is serialized and deserialized, as in Flink.
   */
  Sink<T> sink(Setup setup) throws Exception;

  /**
   * Builds another instance, with the settings that you would give a second such sink in the same
   * job, such as another prefix for transactional ids. Some runs add it to the job. It gets
   * records only if the contract has a {@link Contract#secondDestination}.
   *
   * @return null, the default, if there is none
   */
  default Sink<T> secondSink(Setup setup) throws Exception {
    return null;
  }

  /** Turns an input row into a record. */
  T record(Row row) throws Exception;

  /**
   * Returns the rows in a stored message, task body or file, each as a JSON object. Override it for
   * a format that sinkproof does not read by itself, such as protobuf. It runs in a process of its
   * own. An exception means that the payload cannot be judged.
   */
  default List<String> decode(byte[] payload) throws Exception {
    throw new UnsupportedOperationException("decode");
  }
}
