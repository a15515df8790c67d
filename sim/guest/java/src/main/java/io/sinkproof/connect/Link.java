package io.sinkproof.connect;

import io.sinkproof.jvm.Command;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A worker's replies to sinkproof. It falls silent when the worker is killed. */
final class Link {
  private static final Command CUT = new Command(Map.of("result", "fenced", "ms", 0L));

  private final Consumer<Map<String, Object>> replies;
  private final Queue<CompletableFuture<Command>> questions = new ArrayDeque<>();
  private boolean isCut;

  Link(Consumer<Map<String, Object>> replies) {
    this.replies = replies;
  }

  synchronized void tell(Map<String, Object> reply) {
    if (!isCut) {
      replies.accept(reply);
    }
  }

  void tell(String op, Collection<Offset> offsets) {
    tell(Map.of("op", op, "offsets", Offset.toJson(offsets)));
  }

  /** Waits for the command {@code proceed}, and returns it. */
  Command ask(Map<String, Object> question) {
    CompletableFuture<Command> answer = new CompletableFuture<>();
    synchronized (this) {
      if (isCut) {
        return CUT;
      }
      questions.add(answer);
      replies.accept(question);
    }
    return answer.join();
  }

  synchronized void proceed(Command answer) {
    if (!questions.isEmpty()) {
      questions.remove().complete(answer);
    }
  }

  synchronized void cut() {
    isCut = true;
    questions.forEach(question -> question.complete(CUT));
    questions.clear();
  }

  synchronized boolean isCut() {
    return isCut;
  }
}
