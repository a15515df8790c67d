package io.sinkproof.host;

import java.lang.reflect.Field;
import java.time.Duration;

/**
 * Closes the Kafka AdminClients that an operator has left running, as KafkaSink does with POOLING.
 * Each would reconnect for ever, and send requests in later runs, which use its port again.
 */
final class AdminClients {
  private static final String THREAD_NAME = "kafka-admin-client-thread";
  private static final String LOOP =
      "org.apache.kafka.clients.admin.KafkaAdminClient$AdminClientRunnable";

  private AdminClients() {}

  /** Returns whether a thread of the group was that of such a client. */
  static boolean closeAll(ThreadGroup group) {
    Thread[] threads = new Thread[group.activeCount()];
    boolean found = false;
    for (int i = group.enumerate(threads) - 1; i >= 0; i--) {
      found |= threads[i].getName().startsWith(THREAD_NAME) && close(threads[i]);
    }
    return found;
  }

  private static boolean close(Thread thread) {
    try {
      Object loop = taskOf(thread);
      if (loop == null || !loop.getClass().getName().equals(LOOP)) {
        return false;
      }
      Object client = read(loop.getClass(), "this$0", loop);
      client.getClass().getMethod("close", Duration.class).invoke(client, Duration.ZERO);
      return true;
    } catch (ReflectiveOperationException e) {
      System.err.println("cannot close " + thread.getName() + ": " + e);
      return false;
    }
  }

  private static Object taskOf(Thread thread) throws ReflectiveOperationException {
    if (Runtime.version().feature() < 19) {
      return read(Thread.class, "target", thread);
    }
    Object holder = read(Thread.class, "holder", thread);
    return read(holder.getClass(), "task", holder);
  }

  private static Object read(Class<?> type, String name, Object owner)
      throws ReflectiveOperationException {
    Field field = type.getDeclaredField(name);
    field.setAccessible(true);
    return field.get(owner);
  }
}
