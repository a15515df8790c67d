package io.sinkproof.jvm;

import io.sinkproof.jvm.quirks.SpannerQuirks;
import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.RunnableScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.function.Predicate;

/**
 * Ends the periodic tasks that the sink's own code has left behind, as the end of its process
 * would. Otherwise they would run in every later run. Their threads stay, and count as a leak. A
 * library's task may serve later clients too, so it ends only if its client is known to be closed,
 * or if {@link LeakedThreads} finds that such tasks pile up.
 */
final class LeakedTasks {
  private static final LeakedThreads OF_LIBRARIES = new LeakedThreads(FrozenThreads::freeze);

  /** The readable fields that a class has from the JDK, by name. */
  private static final ClassValue<Map<String, Field>> FIELDS =
      new ClassValue<>() {
        @Override
        protected Map<String, Field> computeValue(Class<?> type) {
          Class<?> parent = type.getSuperclass();
          Map<String, Field> fields = new HashMap<>(parent == null ? Map.of() : get(parent));
          if (type.getClassLoader() == null) {
            Arrays.stream(type.getDeclaredFields())
                .filter(Field::trySetAccessible)
                .forEach(field -> fields.put(field.getName(), field));
          }
          return fields;
        }
      };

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
    OF_LIBRARIES.silence(Arrays.asList(threads).subList(0, count));
  }

  /** Returns the thread's pool if it has one, and otherwise anything. */
  static Object poolOf(Thread thread) {
    return field(targetOf(thread), "this$0");
  }

  static Object targetOf(Thread thread) {
    Object holder = field(thread, "holder"); // Since Java 19.
    return holder == null ? field(thread, "target") : field(holder, "task");
  }

  /** Returns what was given to a pool, or null. */
  static Object taskOf(Runnable queued) {
    return field(field(queued, "callable"), "task");
  }

  private static boolean cancelIf(Predicate<Class<?>> isOwn, Runnable queued) {
    Object task = taskOf(queued);
    return queued instanceof RunnableScheduledFuture<?> future
        && future.isPeriodic()
        && task != null
        && (isOwn.test(task.getClass().getNestHost()) || SpannerQuirks.maintainsClosedClient(task))
        && future.cancel(false);
  }

  /** Returns null if the object is null or has no such field that can be read. */
  private static Object field(Object owner, String name) {
    Field field = owner == null ? null : FIELDS.get(owner.getClass()).get(name);
    try {
      return field == null ? null : field.get(owner);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }
}
