package io.sinkproof.flink;

import io.sinkproof.Contract;
import io.sinkproof.Row;
import io.sinkproof.Setup;
import io.sinkproof.StreamUnderTest;
import io.sinkproof.conformance.Cluster;
import io.sinkproof.conformance.Schedule;
import java.util.stream.Stream;
import org.apache.flink.api.common.typeinfo.TypeInformation;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.streaming.api.datastream.DataStream;

/** Follows a {@link Schedule} with the commands that sinkproof's engine gives to the host. */
public final class HostCluster implements Cluster, StreamUnderTest<String> {
  private Submission submission;
  private Job<String> job;
  private Driver[] slots;
  private int[] attempts;
  private int deployment;
  private int submissions;
  private int checkpoint;
  private int completed;
  private int lastWritten;
  private boolean hasRegions;

  /** Takes the number of seeds. */
  public static void main(String[] args) {
    Schedule.print(new HostCluster(), Integer.parseInt(args[0]));
  }

  @Override
  public Contract contract() {
    return new Driver.User(null).contract();
  }

  @Override
  public TypeInformation<String> type() {
    return Types.STRING;
  }

  @Override
  public void attach(DataStream<String> records, Setup setup) {
    submission.attach(records);
  }

  @Override
  public String record(Row row) {
    return row.text("id");
  }

  @Override
  public void submit(Submission next, boolean resumes) throws Exception {
    submission = next;
    submissions++;
    if (!resumes) {
      job = Driver.job(this);
      checkpoint = 0;
      completed = 0;
    }
    slots = new Driver[next.parallelism()];
    attempts = new int[slots.length];
    open(0, slots.length);
  }

  @Override
  public void write(int subtask, String record, Long timestamp) throws InterruptedException {
    lastWritten = subtask;
    slots[subtask].send("write", "row", "{\"id\": \"" + record + "\"}", "timestamp", timestamp);
    slots[subtask].reply();
  }

  @Override
  public void snapshot(String kind, long watermark) throws InterruptedException {
    snapshot(kind, watermark, kind.equals("stop"));
  }

  private void snapshot(String kind, long watermark, boolean isFinal) throws InterruptedException {
    int id = ++checkpoint;
    all("barrier", "checkpoint", id, "snapshot", id, "kind", kind, "watermark", watermark);
    for (Driver slot : slots) {
      slot.report("acknowledged");
    }
    if (!kind.equals("savepoint")) {
      completed = id;
      all("notify_complete", "checkpoint", id, "final", isFinal);
    }
    if (isFinal) {
      close(0, slots.length, true);
    }
  }

  @Override
  public void recover() throws InterruptedException {
    int first = hasRegions ? lastWritten : 0;
    int end = hasRegions ? lastWritten + 1 : slots.length;
    close(first, end, false);
    open(first, end);
  }

  @Override
  public void finish() throws InterruptedException {
    all("end");
    if (!submission.batch()) {
      snapshot("checkpoint", 0, true);
      return;
    }
    completed = 1;
    if (!all("notify_complete")) {
      recover();
      all("end");
      all("notify_complete");
    }
    close(0, slots.length, true);
  }

  private void open(int first, int end) throws InterruptedException {
    deployment++;
    for (int i = first; i < end; i++) {
      slots[i] = new Driver(job);
      slots[i].open(
          "subtask", i,
          "parallelism", slots.length,
          "attempt", attempts[i]++,
          "deployment", deployment,
          "submission", submissions,
          "job_manager", submissions,
          "snapshot", completed,
          "batch", submission.batch(),
          "checkpoints", !submission.batch(),
          "chained", submission.chained());
      hasRegions = slots[i].reports.stream().anyMatch(it -> it.get("op").equals("isolated"));
    }
  }

  private void close(int first, int end, boolean endsJob) throws InterruptedException {
    for (int i = first; i < end; i++) {
      slots[i].send("close", "ends_job", endsJob);
      if (slots[i].reply().get("op").equals("failed")) {
        slots[i].reply();
      }
    }
  }

  /** Returns whether the command returned in every slot. */
  private boolean all(String op, Object... keys) throws InterruptedException {
    Stream.of(slots).forEach(slot -> slot.send(op, keys));
    boolean returned = true;
    for (Driver slot : slots) {
      returned &= slot.reply().get("op").equals("returned");
    }
    return returned;
  }
}
