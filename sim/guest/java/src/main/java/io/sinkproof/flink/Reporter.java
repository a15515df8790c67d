package io.sinkproof.flink;

import io.sinkproof.files.CurrentOperator;
import io.sinkproof.jvm.Failures;
import io.sinkproof.jvm.Refusal;
import io.sinkproof.jvm.Unsupported;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.flink.util.ExceptionUtils;

/** A slot's replies to sinkproof. It falls silent when the slot fails or is stopped. */
final class Reporter {
  /** Those of SinkUnderTest and StreamUnderTest that an attempt calls. */
  private static final List<String> TEST_METHODS = List.of("sink", "attach", "record");

  private final Consumer<Map<String, Object>> replies;
  private final Queue<CompletableFuture<Long>> questions = new ArrayDeque<>();
  private volatile boolean isConnected = true;

  Reporter(Consumer<Map<String, Object>> replies) {
    this.replies = replies;
  }

  /** Returns whether the slot's tasks still reach sinkproof and the other tasks. */
  boolean isConnected() {
    return isConnected;
  }

  void tell(Map<String, Object> reply) {
    if (isConnected) {
      replies.accept(reply);
    }
  }

  void note(String text) {
    tell(Map.of("op", "note", "text", text));
  }

  void returned() {
    tell(Map.of("op", "returned"));
  }

  /** Waits until sinkproof has noted a call, so that the journal has its requests after it. */
  void announce(String call) {
    ask(Map.of("op", "calling", "call", call, "sender", CurrentOperator.name()));
  }

  /** Likewise for a committer's call. */
  void announce(String call, List<Long> committables) {
    ask(
        Map.of(
            "op", "calling",
            "call", call,
            "sender", CurrentOperator.name(),
            "committer", true,
            "committables", committables));
  }

  /** Returns how many milliseconds the new items of a channel take. */
  long askDelay() {
    return ask(Map.of("op", "emitted"));
  }

  /** Returns whether a coordinator's event is lost. sinkproof then restarts the job. */
  boolean askIsLost() {
    return ask(Map.of("op", "event")) != 0;
  }

  /** Returns the port of an endpoint for a new JobManager, and has the last one cut off. */
  long askPort() {
    return ask(Map.of("op", "coordinates"));
  }

  /** Takes the answer to the oldest question. */
  synchronized void proceed(long answer) {
    if (!questions.isEmpty()) {
      questions.remove().complete(answer);
    }
  }

  /** Reports the first failure. A gap in sinkproof is reported so that it ends the check. */
  synchronized void fail(String call, Throwable failure) {
    if (!isConnected) {
      return;
    }
    isConnected = false;
    Optional<Throwable> gap =
        ExceptionUtils.findThrowable(
            failure, cause -> cause instanceof Unsupported || cause instanceof Refusal);
    Map<String, Object> reply = Failures.describe(failure);
    reply.put("op", "failed");
    reply.put("call", call);
    reply.put("origin", gap.isPresent() ? "host" : TEST_METHODS.contains(call) ? "test" : "sink");
    gap.ifPresent(cause -> reply.put("exception", cause.getMessage()));
    replies.accept(reply);
  }

  void disconnect() {
    isConnected = false;
  }

  /** Lets the tasks go on that wait for an answer. */
  synchronized void release() {
    questions.forEach(question -> question.complete(0L));
    questions.clear();
  }

  private long ask(Map<String, Object> question) {
    CompletableFuture<Long> answer = new CompletableFuture<>();
    synchronized (this) {
      if (!isConnected) {
        return 0;
      }
      questions.add(answer);
      replies.accept(question);
    }
    return answer.join();
  }
}
