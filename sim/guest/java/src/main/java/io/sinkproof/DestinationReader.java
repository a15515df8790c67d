package io.sinkproof;

import java.util.List;

/**
 * Says how to read files or objects whose metadata decides which rows are visible, as in Iceberg.
 * Implement it in the same class as {@link SinkUnderTest} or {@link StreamUnderTest}.
 *
 * <p>Both methods run in a process of their own. Their endpoint has no faults, and the job stands
 * still meanwhile.
 */
public interface DestinationReader {
  /** Creates what must exist before the job starts, such as an empty table. */
  default void prepare(Setup setup, String destination) throws Exception {}

  /**
   * Returns all rows that a reader sees now, each as a JSON object, in any order. It is called at
   * the start, whenever something that it has read changes, and at the end. It must not write, nor
   * keep anything between calls.
   */
  List<String> read(Setup setup, String destination) throws Exception;
}
