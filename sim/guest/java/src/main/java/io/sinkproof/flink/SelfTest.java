package io.sinkproof.flink;

import io.sinkproof.jvm.Command;
import io.sinkproof.jvm.Failures;
import io.sinkproof.jvm.Refusal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Shows that the host can drive a release of Flink that it was not tested with. A sink is
 * checkpointed, crashes, is restored in a new submission and finishes. The host must report all
 * that the oracles need.
 */
final class SelfTest {
  private static final List<String> EFFECTS =
      List.of("commit a", "commit c", "restore state 1");

  /** Among the replies. Committable 1 is the record a, and 2 is c. */
  private static final List<String> REPORTS =
      List.of(
          "calling flush(false)",
          "calling prepareCommit()",
          "calling snapshotState(1)",
          "received [1]",
          "acknowledged [1]",
          "restored [1]",
          "committer_returned [1]",
          "calling flush(true)",
          "acknowledged [2]",
          "committer_returned [2]");

  private final Job<String> job = new Job<>(new AttachedSink<>(new SelfTestSink()), "SelfTest");
  private final BlockingQueue<Map<String, Object>> replies = new LinkedBlockingQueue<>();
  private final List<String> reports = new ArrayList<>();
  private final boolean isChained;
  private Slot slot;

  private SelfTest(boolean isChained) {
    this.isChained = isChained;
  }

  /** Call it after Flink's classes are patched. */
  static void require(String version) throws Refusal {
    try {
      new SelfTest(true).run();
      new SelfTest(false).run();
    } catch (Exception | LinkageError e) {
      throw new Refusal(
          "sinkproof does not support Flink %s, on which its self-test fails: %s"
              .formatted(version, e instanceof Refusal ? e.getMessage() : Failures.summary(e)));
    }
  }

  private void run() throws Exception {
    SelfTestSink.EFFECTS.clear();
    job.hello();
    open(1, 0);
    write("a");
    checkpoint(1);
    write("b");
    stop(true);
    open(2, 1);
    write("c");
    call(Map.of("op", "end"));
    checkpoint(2);
    call(Map.of("op", "notify_complete", "checkpoint", 2L, "final", true));
    stop(false);
    List<String> effects = SelfTestSink.EFFECTS.stream().sorted().toList();
    if (!effects.equals(EFFECTS)) {
      throw new Refusal("the sink saw " + effects + " instead of " + EFFECTS);
    }
    List<String> missing = REPORTS.stream().filter(each -> !reports.contains(each)).toList();
    if (!missing.isEmpty()) {
      throw new Refusal("the host did not report " + missing);
    }
  }

  private void open(long attempt, long snapshot) throws InterruptedException, Refusal {
    Map<String, Object> keys = new HashMap<>(Map.of("op", "open", "snapshot", snapshot));
    keys.putAll(Map.of("subtask", 0L, "parallelism", 1L, "highest_parallelism", 1L, "attempt", 0L));
    keys.putAll(Map.of("deployment", attempt, "submission", attempt, "job_manager", attempt));
    keys.putAll(Map.of("job_id", "0".repeat(32), "endpoint", "127.0.0.1:1"));
    keys.putAll(Map.of("checkpoints", true, "aligns", true, "chained", isChained));
    ThreadGroup group = Thread.currentThread().getThreadGroup();
    slot = new Slot(job, new Command(keys), new UserCode(), group, replies::add);
    call(keys);
  }

  private void write(String id) throws InterruptedException, Refusal {
    call(Map.of("op", "write", "row", "{\"id\": \"" + id + "\"}"));
  }

  /** The acknowledgement may come before or after the return. */
  private void checkpoint(long id) throws InterruptedException, Refusal {
    Map<String, Object> keys =
        Map.of("op", "barrier", "checkpoint", id, "snapshot", id, "kind", "checkpoint");
    slot.submit(new Command(keys));
    await("returned", "acknowledged");
  }

  private void stop(boolean kills) throws InterruptedException, Refusal {
    slot.stop(kills, !kills);
    await("closed");
  }

  private void call(Map<String, Object> command) throws InterruptedException, Refusal {
    slot.submit(new Command(command));
    await("returned");
  }

  private void await(String... ops) throws InterruptedException, Refusal {
    for (List<String> awaited = new ArrayList<>(List.of(ops)); !awaited.isEmpty(); ) {
      Map<String, Object> reply = replies.poll(1, TimeUnit.MINUTES);
      if (reply == null) {
        throw new Refusal("a task hangs before " + awaited);
      }
      if (reply.containsKey("exception")) {
        throw new Refusal(reply.get("exception").toString());
      }
      String op = (String) reply.get("op");
      reports.add(op + " " + reply.getOrDefault("call", reply.get("committables")));
      awaited.remove(op);
      if (op.equals("calling") || op.equals("emitted")) {
        slot.submit(new Command(Map.of("op", "proceed", "answer", 0L)));
      }
    }
  }
}
