package io.sinkproof.conformance;

import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.streaming.api.datastream.DataStream;

/** Runs one job at a time, as a {@link Schedule} says. */
public interface Cluster {
  /** A submission. With {@code shuffles}, a coordinated and a keyed operator precede the sink. */
  record Submission(int parallelism, boolean batch, boolean chained, boolean shuffles) {
    /** Adds the recording operators. */
    public void attach(DataStream<String> records) {
      DataStream<String> input = records;
      if (shuffles && !batch) {
        input = input.transform("echo", Types.STRING, new RecordingCoordinator.Echo()).uid("echo");
      }
      if (shuffles) {
        var keyed = new RecordingOperator.Factory(RecordingOperator.Role.KEYED);
        input =
            input
                .keyBy(record -> "k".repeat(record.length() % 2) + record.hashCode() % 5)
                .transform("keyed", Types.STRING, keyed)
                .uid("keyed");
      }
      input.sinkTo(new RecordingSink()).uid("sink");
    }
  }

  /** Starts a job, without state or from the savepoint with which the last one stopped. */
  void submit(Submission job, boolean resumes) throws Exception;

  /** Has a subtask of the source emit a record. The timestamp may be null. */
  void write(int subtask, String record, Long timestamp) throws Exception;

  /** Has all sources emit a watermark, and then completes a checkpoint, savepoint or stop. */
  void snapshot(String kind, long watermark) throws Exception;

  /** Restarts the job after an operator has thrown. */
  void recover() throws Exception;

  /** Ends the input, and waits until the job has finished. */
  void finish() throws Exception;
}
