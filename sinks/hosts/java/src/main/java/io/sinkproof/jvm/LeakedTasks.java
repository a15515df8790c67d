package io.sinkproof.jvm;

import io.sinkproof.jvm.quirks.SpannerQuirks;
import java.lang.reflect.Field;
import java.util.concurrent.RunnableScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.function.Predicate;

/**
 * Ends the periodic tasks that the sink's own code has left behind, as the end of its process
 * would. Otherwise they would run in every later run. Their threads stay, and count as a leak. A
 * library's task may serve later clients too, so it ends only if its client is known to be closed.
 */
final class LeakedTasks {
  private LeakedTasks() {}

  /** No operator may be running. */
  static void cancel(Predicate<Class<?>> isOwn) {
    ThreadGroup root = Thread.currentThread().getThreadGroup();
    while (root.getParent() != null) {
      root = root.getParent();
    }
    Thread[] threads = new Thread[root.activeCount() + 1];
    int count = root.enumerate(threads);
    for (int i = 0; i < count; i++) {
      if (threads[i].getState() == Thread.State.TIMED_WAITING
          && poolOf(threads[i]) instanceof ScheduledThreadPoolExecutor pool) {
        pool.getQueue().removeIf(queued -> cancelIf(isOwn, queued));
      }
    }
  }

  private static Object poolOf(Thread thread) {
    Object holder = field(thread, "holder"); // Since Java 19.
    return field(holder == null ? field(thread, "target") : field(holder, "task"), "this$0");
  }

  private static boolean cancelIf(Predicate<Class<?>> isOwn, Runnable queued) {
    Object task = field(field(queued, "callable"), "task");
    return queued instanceof RunnableScheduledFuture<?> future
        && future.isPeriodic()
        && task != null
        && (isOwn.test(task.getClass().getNestHost()) || SpannerQuirks.maintainsClosedClient(task))
        && future.cancel(false);
  }

  /** Returns null if the object is null or has no such field that can be read. */
  private static Object field(Object owner, String name) {
    for (Class<?> type = owner == null ? null : owner.getClass();
        type != null;
        type = type.getSuperclass()) {
      for (Field field : type.getClassLoader() == null ? type.getDeclaredFields() : new Field[0]) {
        if (field.getName().equals(name) && field.trySetAccessible()) {
          try {
            return field.get(owner);
          } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
          }
        }
      }
    }
    return null;
  }
}
