package io.sinkproof.flink;

import static io.sinkproof.flink.ScriptedSink.EVENTS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import org.apache.flink.api.connector.sink2.WriterInitContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SlotTest {
  private static final String ROW = "{\"id\": \"a\"}";
  private static final Semaphore ENTERED = new Semaphore(0);
  private static volatile WriterInitContext seen;

  private static Driver writer(ScriptedSink.Script script) throws Exception {
    Driver driver = new Driver(new ScriptedSink(script));
    assertEquals("returned", driver.open().get("op"));
    return driver;
  }

  @AfterEach
  void noThreadOutlivesItsOperator() throws InterruptedException {
    for (Thread thread : Thread.getAllStackTraces().keySet()) {
      if (thread.getName().contains("Sink: ")) {
        thread.join(20_000);
        assertFalse(thread.isAlive(), thread.getName());
      }
    }
  }

  @Test
  void theContextDescribesTheTask() throws Exception {
    Driver driver = new Driver(new ScriptedSink(init -> seen = init));
    driver.open("subtask", 1, "parallelism", 3, "chained", false);
    driver.write("a");
    assertEquals("Sink: Writer (2/3)#2", seen.getTaskInfo().getTaskNameWithSubtasks());
    assertEquals(128, seen.getTaskInfo().getMaxNumberOfParallelSubtasks());
    assertEquals("ab".repeat(16), seen.getJobInfo().getJobId().toHexString());
    assertEquals("StringSerializer", seen.createInputSerializer().getClass().getSimpleName());
    seen.metricGroup().getNumRecordsSendCounter().inc(3);
    assertEquals(3, seen.metricGroup().getNumRecordsSendCounter().getCount());
    driver.close();
  }

  @Test
  void anIdleTaskHasNoTimerAndNoOtherThread() throws Exception {
    Driver driver = writer(init -> {});
    driver.checkpoint(1);
    List<Thread> threads =
        Thread.getAllStackTraces().keySet().stream()
            .filter(it -> it.getName().matches(".*(Sink: |AsyncOperations|unspilling|Reaper).*"))
            .toList();
    assertEquals(1, threads.size(), threads.toString());
    while (threads.get(0).getState() != Thread.State.WAITING) {
      assertFalse(threads.get(0).getState() == Thread.State.TIMED_WAITING);
    }
    driver.close();
  }

  @Test
  void aFailureNamesItsCallAndRootCause() throws Exception {
    Driver driver =
        writer(
            init -> {
              throw new IOException("outer", new IllegalStateException("inner"));
            });
    Map<String, Object> failed = driver.expect("failed", "write", "row", ROW);
    assertEquals("write", failed.get("call"));
    assertEquals(
        "java.io.IOException: outer; caused by java.lang.IllegalStateException: inner",
        failed.get("exception"));
    assertTrue(((String) failed.get("stack")).contains("SlotTest"));
    assertEquals(List.of(), EVENTS);
    driver.close();
    assertEquals(List.of("close"), EVENTS);
  }

  @Test
  void aBadRowIsNotBlamedOnTheWriter() throws Exception {
    Driver driver = writer(init -> {});
    assertEquals("record", driver.expect("failed", "write", "row", "{}").get("call"));
    driver.close();
  }

  @Test
  void aTimerThatThrowsFailsTheOperatorEvenInYield() throws Exception {
    Driver driver =
        writer(
            init -> {
              init.getProcessingTimeService().registerTimer(0, time -> List.of().get(0));
              init.getMailboxExecutor().yield();
            });
    assertEquals("onProcessingTime", driver.expect("failed", "write", "row", ROW).get("call"));
    driver.close();
  }

  @Test
  void closeAndKillInterruptACallAndClearTheInterrupt() throws Exception {
    for (String op : List.of("close", "kill")) {
      Driver driver =
          writer(
              init -> {
                ENTERED.release();
                try {
                  init.getMailboxExecutor().yield();
                } catch (InterruptedException e) {
                  Thread.currentThread().interrupt();
                }
              });
      driver.send("write", "row", ROW);
      ENTERED.acquire();
      driver.expect("closed", op);
      driver.send("kill");
      assertEquals(List.of("close"), EVENTS);
    }
  }

  @Test
  void closeReportsItsExceptionAndRunsReleaseHooksOnce() throws Exception {
    Driver driver =
        writer(
            init ->
                init.getUserCodeClassLoader()
                    .registerReleaseHookIfAbsent("hook", () -> EVENTS.add("released")));
    driver.write("a");
    driver.write("unclosable");
    driver.call("end");
    driver.checkpoint(1);
    driver.call("notify_complete", "checkpoint", 1, "final", true);
    EVENTS.clear();
    assertEquals("java.io.IOException: cannot close", driver.close().get("exception"));
    assertEquals(List.of("close", "released"), EVENTS);
  }

  @Test
  void committablesKeepTheirNumbersThroughRetriesAndRestores() throws Exception {
    Driver driver = writer(init -> {});
    for (String id : List.of("plain", "already", "known", "update")) {
      driver.write(id);
    }
    Map<String, Object> acknowledged = driver.checkpoint(1);
    assertEquals(List.of(1L, 2L, 3L, 4L), acknowledged.get("committables"));
    assertEquals(false, acknowledged.get("state"));
    driver.close();
    driver.open("deployment", 2, "snapshot", 1);
    assertEquals(List.of(1L), driver.report("restored").get("committables"));
    assertEquals(
        List.of("committed", "already_committed", "failed", "retry_later"),
        driver.report("committer_returned").get("signals"));
    assertEquals(List.of(4L), driver.report("committer_returned").get("committables"));
    assertEquals(List.of(), driver.checkpoint(2).get("committables"));
    driver.close();
  }

  @Test
  void aCheckpointThatIsAbortedBeforeItsBarrierIsSkipped() throws Exception {
    Driver driver = new Driver(new ScriptedSink());
    driver.open("chained", false);
    driver.call("notify_aborted", "checkpoint", 1);
    driver.call("barrier", "checkpoint", 1, "snapshot", 1, "kind", "checkpoint");
    assertEquals(2L, driver.checkpoint(2).get("snapshot"));
    assertEquals(List.of("flush"), EVENTS);
    driver.close();
  }

  @Test
  void anUnknownReasonFailsTheCommitter() throws Exception {
    Driver driver = writer(init -> {});
    driver.write("unknown");
    driver.checkpoint(1);
    assertEquals("commit", driver.expect("failed", "notify_complete", "checkpoint", 1).get("call"));
    driver.close();
  }
}
