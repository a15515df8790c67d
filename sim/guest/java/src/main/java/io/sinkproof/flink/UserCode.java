package io.sinkproof.flink;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.util.UserCodeClassLoader;

/** The job's class loader. As on a TaskManager, its release hooks run when the last task ends. */
final class UserCode implements UserCodeClassLoader {
  private final Map<String, Runnable> releaseHooks = new LinkedHashMap<>();
  private int tasks;

  @Override
  public ClassLoader asClassLoader() {
    return UserCode.class.getClassLoader();
  }

  @Override
  public synchronized void registerReleaseHookIfAbsent(String name, Runnable hook) {
    releaseHooks.putIfAbsent(name, hook);
  }

  synchronized void acquire() {
    tasks++;
  }

  void release() {
    List<Runnable> due;
    synchronized (this) {
      if (--tasks > 0) {
        return;
      }
      due = List.copyOf(releaseHooks.values());
      releaseHooks.clear();
    }
    for (Runnable hook : due) {
      try {
        hook.run();
      } catch (RuntimeException e) {
        e.printStackTrace(); // Flink only logs it.
      }
    }
  }
}
