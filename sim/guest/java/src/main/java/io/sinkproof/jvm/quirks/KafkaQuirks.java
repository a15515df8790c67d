package io.sinkproof.jvm.quirks;

import java.lang.reflect.Field;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;

/** Workarounds for kafka-clients and KafkaSink. */
public final class KafkaQuirks {
  private static final Pattern BUSY_LOOP =
      Pattern.compile("^kafka-(producer-network|admin-client)-thread");
  public static final String THREAD_NAME = "kafka-admin-client-thread";
  private static final String LOOP =
      "org.apache.kafka.clients.admin.KafkaAdminClient$AdminClientRunnable";
  private static final AtomicLong CLOSED = new AtomicLong();

  private KafkaQuirks() {}

  /**
   * Returns whether the thread draws its backoff's jitter anew in each turn of a busy loop. A
   * garbage collection changes how many turns fit into an instant, so such a thread must get one
   * value per millisecond.
   */
  public static boolean drawsInBusyLoop(Thread thread) {
    return BUSY_LOOP.matcher(thread.getName()).find();
  }

  /**
   * Closes the AdminClients that an operator has left running, as KafkaSink does with POOLING. Each
   * would reconnect for ever, and send requests in later runs, which use its port again.
   *
   * @return whether a thread of the group was that of such a client
   */
  public static boolean closeAdminClients(ThreadGroup group) {
    Thread[] threads = new Thread[group.activeCount()];
    boolean found = false;
    for (int i = group.enumerate(threads) - 1; i >= 0; i--) {
      found |= threads[i].getName().startsWith(THREAD_NAME) && close(threads[i]);
    }
    return found;
  }

  /** Returns how many it has closed so far. In production their threads would still run. */
  public static long closedAdminClients() {
    return CLOSED.get();
  }

  private static boolean close(Thread thread) {
    try {
      Object loop = taskOf(thread);
      if (loop == null || !loop.getClass().getName().equals(LOOP)) {
        return false;
      }
      Object client = read(loop.getClass(), "this$0", loop);
      client.getClass().getMethod("close", Duration.class).invoke(client, Duration.ZERO);
      CLOSED.incrementAndGet();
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
