package io.sinkproof.jvm.quirks;

/** Workarounds for Netty, and for the copy of it in gRPC. */
public final class NettyQuirks {
  private NettyQuirks() {}

  /** The leak detector samples buffers at random, which would disturb the sink's draws. */
  public static void disableLeakDetection() {
    System.getProperties().putIfAbsent("io.netty.leakDetection.level", "disabled");
    System.getProperties()
        .putIfAbsent("io.grpc.netty.shaded.io.netty.leakDetection.level", "disabled");
  }
}
