package io.sinkproof.connect;

import io.sinkproof.jvm.SinkApi;
import java.util.List;

/** How to recognize the sinks of Kafka Connect. */
public final class ConnectSinks {
  public static final SinkApi API =
      new SinkApi(List.of("org/apache/kafka/connect/sink/"), List.of("org/apache/kafka/"));

  private ConnectSinks() {}
}
