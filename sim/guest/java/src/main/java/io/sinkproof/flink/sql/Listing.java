package io.sinkproof.flink.sql;

import io.sinkproof.jvm.Json;
import io.sinkproof.jvm.Refusal;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The process that tells sinkproof which sinks a job has. It starts without Flink. */
public final class Listing {
  private Listing() {}

  /** Takes the job's name, and prints one line of JSON. */
  public static void main(String[] args) throws IOException {
    System.out.write(Json.toLine(of(args[0], Flags.of(System.getProperties()))));
    System.out.flush();
  }

  static Map<String, Object> of(String job, Flags flags) {
    try {
      Sinks sinks = Sinks.read(job, flags);
      List<Object> all = new ArrayList<>();
      sinks.named(flags.table()).forEach((name, target) -> all.add(entry(name, target, flags)));
      return Map.of(
          "sinks", all, "problems", sinks.problems().stream().map(Refusal::getMessage).toList());
    } catch (Refusal e) {
      return Map.of("sinks", List.of(), "problems", List.of(e.getMessage()));
    }
  }

  private static Map<String, Object> entry(String name, Target target, Flags flags) {
    Map<String, Object> entry = new LinkedHashMap<>();
    entry.put("table", name);
    entry.put("place", target.place().place());
    entry.put("connector", target.connector());
    entry.put("discards", target.isDiscarding());
    Map<String, String> options = flags.changed(Target.values(target.options()));
    entry.put("tls", Rule.mayNeedTls(target.connector(), options));
    try {
      target.requireDestination(flags);
    } catch (Refusal e) {
      entry.put("problem", e.getMessage());
    }
    return entry;
  }
}
