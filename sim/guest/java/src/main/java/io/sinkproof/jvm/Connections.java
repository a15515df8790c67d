package io.sinkproof.jvm;

import java.net.InetSocketAddress;
import java.util.function.IntConsumer;

/** Tells the host of each TCP connection that the JDK opens, on the thread that opens it. */
public final class Connections {
  private static volatile IntConsumer listener = port -> {};

  private Connections() {}

  /** The listener gets the local port. */
  public static void listen(IntConsumer newListener) {
    listener = newListener;
  }

  /** Netty's threads serve all operators, so they say nothing about whose a connection is. */
  static void opened(InetSocketAddress local) {
    if (!Thread.currentThread().getClass().getName().contains(".netty.")) {
      listener.accept(local.getPort());
    }
  }
}
