package io.sinkproof;

import java.util.List;
import org.apache.flink.api.common.typeinfo.TypeInformation;
import org.apache.flink.streaming.api.datastream.DataStream;

/**
 * Tells {@code sinkproof check} how to run anything that can be attached to a stream: a Sink V2
 * with any topology, a SinkFunction, or operators of your own. They run in Flink's own tasks. An
 * implementation is a public class with a public constructor that takes no arguments.
 *
 * @param <T> the type of the stream's records
 */
public interface StreamUnderTest<T> {
  /** Says where the operators write and what they guarantee. */
  Contract contract();

  /** Returns the type of the records. */
  TypeInformation<T> type();

  /**
   * Attaches the operators to the stream, without sending a request and without executing the job.
   * This is called for each attempt of each slot, which has its own endpoint, and must give the
   * same operators each time. They are serialized and deserialized, as in Flink.
   */
  void attach(DataStream<T> records, Setup setup) throws Exception;

  /** Turns an input row into a record. */
  T record(Row row) throws Exception;

  /** Returns the rows in a stored payload, like {@link SinkUnderTest#decode}. */
  default List<String> decode(byte[] payload) throws Exception {
    throw new UnsupportedOperationException("decode");
  }
}
