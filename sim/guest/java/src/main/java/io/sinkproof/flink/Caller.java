package io.sinkproof.flink;

import io.sinkproof.jvm.LocalSteps;
import io.sinkproof.jvm.Machine;
import io.sinkproof.jvm.Memory;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.apache.flink.api.connector.sink2.Committer;
import org.apache.flink.api.connector.sink2.Sink;
import org.apache.flink.api.connector.sink2.SinkWriter;
import org.apache.flink.util.ExceptionUtils;

/** Makes one thread's calls to the user's code, and remembers which of them threw. */
final class Caller {
  /** A failure, as the user's code threw it. */
  record Thrown(String call, Throwable failure) {}

  private static final ThreadLocal<Caller> CURRENT = new ThreadLocal<>();

  private final Reporter reporter;
  private final Committables committables;
  private final boolean namesSink;
  private volatile Thrown last;

  /** With {@code namesSink}, the calls of a Sink V2 are shown with their class, as others are. */
  Caller(Reporter reporter, Committables committables, boolean namesSink) {
    this.reporter = reporter;
    this.committables = committables;
    this.namesSink = namesSink;
  }

  /** Becomes the caller of this thread. */
  void enter() {
    CURRENT.set(this);
    LocalSteps.enter();
  }

  /** Returns the call that caused a task's failure, if one did. */
  Optional<Thrown> causeOf(Throwable failure) {
    Thrown known = last;
    return ExceptionUtils.findThrowable(failure, it -> known != null && it == known.failure())
        .map(found -> known);
  }

  /** Makes a call that traces show. */
  static <V> V announced(Object receiver, String method, Object arguments, Callable<V> call)
      throws Exception {
    Caller caller = CURRENT.get();
    if (caller != null) {
      Memory.watch(receiver instanceof Sink ? null : receiver);
      caller.committables.update();
      caller.reporter.announce(caller.name(receiver, method) + "(" + arguments + ")");
    }
    return quiet(receiver, method, call);
  }

  /** Likewise for a committer. The receiver is null while it is created. */
  static <V> V committing(Object receiver, String method, Collection<?> requests, Callable<V> call)
      throws Exception {
    Caller caller = CURRENT.get();
    if (caller == null) {
      return call.call();
    }
    int count = requests.size();
    String arguments = receiver == null ? "" : count + " committable" + (count == 1 ? "" : "s");
    caller.committables.update();
    caller.reporter.announce(
        caller.name(receiver, method) + "(" + arguments + ")",
        caller.committables.numbers(requests));
    Memory.watch(receiver);
    V result = quiet(receiver, method, () -> Machine.asCommitter(call));
    caller.committables.returned(requests);
    return result;
  }

  /** Makes a call that only a failure shows. */
  static <V> V quiet(Object receiver, String method, Callable<V> call) throws Exception {
    try {
      return call.call();
    } catch (Exception | Error e) {
      Caller caller = CURRENT.get();
      if (caller != null && caller.causeOf(e).isEmpty()) {
        caller.last = new Thrown(caller.name(receiver, method), e);
      }
      throw e;
    }
  }

  private String name(Object receiver, String method) {
    boolean isOfSink =
        receiver instanceof Sink || receiver instanceof SinkWriter || receiver instanceof Committer;
    if (receiver == null || isOfSink && !namesSink || receiver.getClass().isHidden()) {
      return method;
    }
    String name = receiver.getClass().getName();
    return name.substring(name.lastIndexOf('.') + 1) + "." + method;
  }
}
