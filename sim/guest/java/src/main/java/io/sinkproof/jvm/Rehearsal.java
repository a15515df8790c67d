package io.sinkproof.jvm;

import java.io.IOException;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.lang.reflect.InvocationTargetException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Semaphore;

/**
 * Runs attempts inside a copy of the fork server, so that its later forks find the libraries linked
 * and compiled. The user's classes are in a loader that only one attempt has.
 *
 * <p>An attempt ends as if it were killed. The shim stops its threads where they wait, and closes
 * its sockets. So none of its code runs again, whatever it would do about an interrupt. The other
 * side is sim/worker/forks/rehearsal.c.
 */
final class Rehearsal {
  // The words of server_protocol.h.
  private static final int EXITED = -10;
  private static final int HAS_NO_MAIN = -11;
  private static final int SHARES_OWN_CLASS = -12;
  private static final int HAS_VIRTUAL_THREADS = -13;

  /** Null outside a rehearsal. */
  private static volatile Thread server;

  private Rehearsal() {}

  private static native boolean awaitStart();

  private static native void awaitEnd();

  private static native void abandonThreads();

  private static native void say(int word);

  /** Takes the user's classes and all classes that the first run loaded, by their paths. */
  static void run(Instrumentation jvm, Iterable<String> own, Set<String> loaded)
      throws IOException, ReflectiveOperationException, UnmodifiableClassException {
    MainMethod main = MainMethod.ofThisProcess();
    if (main == null) {
      giveUp(HAS_NO_MAIN);
    }
    if (loaded.contains("jdk/internal/misc/CarrierThread")) {
      giveUp(HAS_VIRTUAL_THREADS);
    }
    OwnClasses classes = OwnClasses.copy(own);
    SharedState state = new SharedState(loaded);
    RehearsalPatcher.install(jvm);
    server = Thread.currentThread();
    // The threads of a later attempt must not find these in their own group.
    ThreadGroup group = new ThreadGroup(server.getThreadGroup().getParent(), "main");
    while (awaitStart()) {
      StartValues.renew();
      Seeds.restartFromShim();
      Thread thread = new Thread(group, () -> attempt(main), "main");
      thread.setContextClassLoader(classes.newLoader());
      thread.start();
      awaitEnd();
      state.restore();
      List<String> shared = classes.shared(jvm);
      if (!shared.isEmpty()) {
        System.err.println("\n" + String.join(", ", shared));
        giveUp(SHARES_OWN_CLASS);
      }
    }
    // A finalizer acts for its killed attempt: it may return a connection to the JDK's pool.
    System.gc();
    abandonThreads();
    state.restore();
    server = null;
  }

  private static void attempt(MainMethod main) {
    try {
      main.call(Thread.currentThread().getContextClassLoader());
    } catch (InvocationTargetException e) {
      e.getCause().printStackTrace();
      say(EXITED);
    } catch (ReflectiveOperationException | LinkageError e) {
      e.printStackTrace();
      say(EXITED);
    }
  }

  private static void giveUp(int word) {
    say(word);
    Runtime.getRuntime().halt(0);
  }

  /** Called before a thread starts. A fork's JVM would otherwise wait for it at its end. */
  static void threadStarts(Thread thread) {
    if (server != null) {
      thread.setDaemon(true);
    }
  }

  /** Called before the JVM exits or halts. In a rehearsal, it never returns. */
  static void processEnds() {
    if (server != null && server != Thread.currentThread()) {
      say(EXITED);
      new Semaphore(0).acquireUninterruptibly();
    }
  }
}
