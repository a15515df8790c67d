package io.sinkproof.host;

import static io.sinkproof.host.ScriptedSink.EVENTS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import org.apache.flink.api.common.operators.MailboxExecutor;
import org.apache.flink.api.common.operators.MailboxExecutor.MailOptions;
import org.apache.flink.api.connector.sink2.WriterInitContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class OperatorTest {
  private static final String ROW = "{\"id\": \"a\"}";
  private static final Semaphore ENTERED = new Semaphore(0);
  private static volatile WriterInitContext seen;

  private static Driver writer(ScriptedSink.Script script) throws InterruptedException {
    Driver driver = new Driver(new ScriptedSink(script));
    assertEquals("returned", driver.open("writer").get("op"));
    return driver;
  }

  private static Driver committer() throws InterruptedException {
    Driver driver = new Driver(new ScriptedSink());
    driver.open("committer");
    return driver;
  }

  private static List<?> committables(String... names) throws InterruptedException {
    Driver driver = writer(init -> {});
    for (String name : names) {
      driver.write(name);
    }
    List<?> data = (List<?>) driver.call("prepare_commit").get("data");
    driver.close();
    return data;
  }

  private static void post(WriterInitContext init, MailOptions options, String event) {
    init.getMailboxExecutor().execute(options, () -> EVENTS.add(event), event);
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
    driver.open("writer", "restored", 12);
    driver.write("a");
    assertEquals("Sink: Writer (2/3)#2", seen.getTaskInfo().getTaskNameWithSubtasks());
    assertEquals(128, seen.getTaskInfo().getMaxNumberOfParallelSubtasks());
    assertEquals("ab".repeat(16), seen.getJobInfo().getJobId().toHexString());
    assertEquals(12, seen.getRestoredCheckpointId().getAsLong());
    assertEquals("StringSerializer", seen.createInputSerializer().getClass().getSimpleName());
    seen.metricGroup().getNumRecordsSendCounter().inc(3);
    assertEquals(3, seen.metricGroup().getNumRecordsSendCounter().getCount());
    driver.close();
  }

  @Test
  void aBatchTaskIsNeverRestored() throws Exception {
    Driver driver = new Driver(new ScriptedSink(init -> seen = init));
    driver.open("writer", "restored", 1, "batch", true);
    driver.write("a");
    assertTrue(seen.getRestoredCheckpointId().isEmpty());
    driver.close();
  }

  @Test
  void mailsRunBeforeTheNextCallUnlessItContinues() throws Exception {
    Driver driver = writer(init -> post(init, MailOptions.options(), "mail"));
    driver.call("write", "row", ROW, "continues", true);
    driver.call("flush");
    driver.write("b");
    driver.call("flush");
    driver.close();
    assertEquals(List.of("flush", "mail", "mail", "flush", "close"), EVENTS);
  }

  @Test
  void yieldSkipsDeferrableMails() throws Exception {
    Driver driver =
        writer(
            init -> {
              post(init, MailOptions.deferrable(), "deferred");
              post(init, MailOptions.options(), "ordinary");
              init.getMailboxExecutor().yield();
              EVENTS.add("more: " + init.getMailboxExecutor().tryYield());
            });
    driver.write("a");
    driver.call("flush");
    driver.close();
    assertEquals(List.of("ordinary", "more: false", "deferred", "flush", "close"), EVENTS);
  }

  @Test
  void timersFireInOrderDuringYieldUnlessCanceled() throws Exception {
    Driver driver =
        writer(
            init -> {
              var timers = init.getProcessingTimeService();
              long now = timers.getCurrentProcessingTime();
              timers.registerTimer(now + 3_600_000, time -> EVENTS.add("canceled")).cancel(false);
              timers.registerTimer(Long.MAX_VALUE, time -> EVENTS.add("never"));
              timers.registerTimer(now - 5, time -> EVENTS.add("at " + (time - now)));
              timers.registerTimer(
                  now + 20, time -> EVENTS.add("after: " + (System.currentTimeMillis() > time)));
              init.getMailboxExecutor().yield();
              init.getMailboxExecutor().yield();
            });
    driver.write("a");
    driver.close();
    assertEquals(List.of("at -5", "after: true", "close"), EVENTS);
  }

  @Test
  void aFinishedTaskIgnoresTimersAndRejectsMails() throws Exception {
    Driver driver = writer(init -> seen = init);
    driver.write("a");
    driver.call("flush", "end_of_input", true);
    driver.call("prepare_commit");
    seen.getProcessingTimeService().registerTimer(0, time -> EVENTS.add("timer"));
    driver.call("snapshot_state", "checkpoint", 1);
    driver.close();
    assertEquals(List.of("flush", "close"), EVENTS);
    assertThrows(RejectedExecutionException.class, () -> post(seen, MailOptions.options(), "late"));
  }

  @Test
  void onlyTheOperatorsThreadMayYield() throws Exception {
    Driver driver = writer(init -> seen = init);
    driver.write("a");
    MailboxExecutor mailbox = seen.getMailboxExecutor();
    assertThrows(IllegalStateException.class, mailbox::tryYield);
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
    assertTrue(((String) failed.get("stack")).contains("OperatorTest"));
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
    assertEquals("java.io.IOException: cannot close", driver.close().get("exception"));
    assertEquals(List.of("close", "released"), EVENTS);
  }

  @Test
  void retriesKeepTheirCountAndReplacement() throws Exception {
    List<?> data = committables("plain", "already", "known", "retry", "update");
    Driver driver = committer();
    assertEquals(
        List.of("committed", "already_committed", "failed", "retry_later", "retry_later"),
        driver.call("commit", "data", data).get("signals"));
    EVENTS.clear();
    assertEquals(
        List.of("retry_later", "committed"),
        driver.call("commit", "data", data.subList(3, 5)).get("signals"));
    driver.call("commit", "data", List.of());
    assertEquals(List.of("commit", "retry 1", "updated 1", "done"), EVENTS);
    driver.close();
  }

  @Test
  void anUnknownReasonFailsTheCommitter() throws Exception {
    List<?> data = committables("unknown");
    Driver driver = committer();
    assertEquals("commit", driver.expect("failed", "commit", "data", data).get("call"));
    driver.close();
  }
}
