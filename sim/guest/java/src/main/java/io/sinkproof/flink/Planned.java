package io.sinkproof.flink;

import io.sinkproof.Setup;
import io.sinkproof.StreamUnderTest;
import io.sinkproof.jvm.Refusal;
import java.util.Map;
import org.apache.flink.streaming.api.datastream.DataStream;

/**
 * Operators that come from Flink's planner instead of a class of the user's. Their plan may be kept
 * for later attempts and runs, so {@link #attach} has no other effect.
 *
 * @param <T> the record type
 */
public interface Planned<T> extends StreamUnderTest<T> {
  /** The protocol's limit for {@link #name}. */
  int NAME_LENGTH_MAX = 64;

  /** Returns the name for reports. */
  String name();

  /** Called for each attempt of a slot, on the thread that starts its tasks. */
  void enter(Setup setup) throws Refusal;

  /** Adds to the protocol's first line what a contract cannot say. */
  default void describe(Map<String, Object> hello) throws Refusal {}

  /** Returns whether an upgrade compares the ids that these operators have in their whole job. */
  default boolean hasWholeJob() {
    return false;
  }

  /** Returns whether a second copy of these operators may write to the same destination. */
  default boolean mayBeAttachedTwice() {
    return false;
  }

  /** Adds that copy, or the operators that write to the contract's second destination. */
  default void attachSecond(DataStream<T> records, Setup setup) throws Exception {
    attach(records, setup);
  }

  /** Called before each run. */
  default void forgetRun() {}

  /** Returns whether the plan depends on an option of the contract. */
  default boolean shapesPlan(String option) {
    return true;
  }

  /** If planning sends requests: returns whether all attempts of a submission share a plan. */
  default boolean plansAtSubmission(Setup setup) {
    return false;
  }

  /** Returns whether the plan depends on the endpoint. */
  boolean usesEndpoint() throws Refusal;

  /** Returns false if the modes that it takes are known, which saves a plan for each. */
  boolean mayRefuseModes();

  /** Returns whether it cannot be planned in batch mode. */
  boolean needsStreaming();

  /** Returns whether it can be planned only in batch mode. */
  default boolean needsBatch() {
    return false;
  }
}
