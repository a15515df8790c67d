package io.sinkproof.files;

import java.util.List;
import java.util.function.Supplier;
import org.apache.flink.streaming.api.operators.StreamOperator;

/** For the host: the operator that a thread works for, which reports show beside its requests. */
public final class CurrentOperator {
  /** An operator of a task's chain. Reports do not show an empty name. */
  public record Named(Class<?> type, String name) {}

  private record Origin(Thread task, Supplier<String> name) {}

  private static final StackWalker STACK =
      StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

  /** A new thread works for the operator that has created it. */
  private static final ThreadLocal<Origin> ORIGIN =
      new InheritableThreadLocal<>() {
        @Override
        protected Origin childValue(Origin parent) {
          String name = parent == null ? "" : parent.name().get();
          return name.isEmpty() ? null : new Origin(parent.task(), () -> name);
        }
      };

  private CurrentOperator() {}

  /** Call it on a task's thread. A slot has further subtasks if there are more than slots. */
  public static void enter(List<Named> chain, int subtask, boolean isFurtherSubtask) {
    if (isFurtherSubtask || chain.stream().anyMatch(operator -> !operator.name().isEmpty())) {
      Supplier<String> sender =
          () -> {
            String name = innermost(chain);
            return name.isEmpty() && !isFurtherSubtask ? "" : subtask + ":" + name;
          };
      ORIGIN.set(new Origin(Thread.currentThread(), sender));
    }
  }

  /**
   * Returns SUBTASK:NAME. Returns "" for the slot's own writer and committer, and if the operator
   * is not known, as in a shared pool that has outlived the task.
   */
  public static String name() {
    Origin origin = ORIGIN.get();
    return origin != null && origin.task().isAlive() ? origin.name().get() : "";
  }

  /** A stack has only classes, so two chained operators of one class cannot be told apart. */
  private static String innermost(List<Named> chain) {
    Class<?> type =
        STACK.walk(
            frames ->
                frames
                    .<Class<?>>map(StackWalker.StackFrame::getDeclaringClass)
                    .filter(StreamOperator.class::isAssignableFrom)
                    .findFirst()
                    .orElse(Void.class));
    List<Named> found = chain.stream().filter(each -> type.isAssignableFrom(each.type())).toList();
    return found.size() == 1 ? found.get(0).name() : "";
  }
}
