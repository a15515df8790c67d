package io.sinkproof.flink;

import io.sinkproof.jvm.SinkApi;
import java.util.List;
import java.util.stream.Stream;

/** Tells a connector from Flink, with which it may share a jar and the start of its package. */
public final class FlinkSinks {
  public static final SinkApi API =
      new SinkApi(
          packages(
              "api/connector/sink2 api/connector/sink connector/base/sink table/connector/sink"
                  + " streaming/api/functions/sink streaming/api/functions/async"),
          packages(
              "api client configuration connector/base core runtime shaded streaming/api"
                  + " streaming/runtime streaming/util table util"));

  private FlinkSinks() {}

  private static List<String> packages(String names) {
    return Stream.of(names.split(" ")).map(name -> "org/apache/flink/" + name + "/").toList();
  }
}
