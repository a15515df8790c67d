package io.sinkproof.flink.sql;

import io.sinkproof.jvm.Refusal;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The options of a job's sink tables, from which its jars follow. It needs no jar of Flink. */
public final class SinkOptions {
  private SinkOptions() {}

  /** Also has the sinks that --table leaves out, so that a replay gets the jars of its check. */
  public static List<Map<String, String>> of(String job) throws Refusal {
    Flags flags = Flags.of(System.getProperties());
    Sinks sinks = Sinks.read(job, flags);
    return Stream.concat(sinks.written().stream(), sinks.named(flags.table()).values().stream())
        .map(target -> flags.changed(of(target)))
        .toList();
  }

  /** Returns the options of all its tables, also of those that it reads. */
  public static List<Map<String, String>> ofAllTables(String job) throws Refusal {
    Sinks sinks = Sinks.read(job, Flags.of(System.getProperties()));
    return Stream.concat(sinks.written().stream(), sinks.declared().stream())
        .map(SinkOptions::of)
        .toList();
  }

  static Map<String, String> of(Target target) {
    Map<String, String> options = Target.values(target.options());
    options.put("connector", String.valueOf(target.connector()));
    return options;
  }
}
