package io.sinkproof.flink.job;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.flink.metrics.Counter;
import org.apache.flink.streaming.api.operators.Output;
import org.apache.flink.streaming.runtime.watermarkstatus.WatermarkStatus;

/**
 * What a job's operators do with their rows, as far as no request shows it. The public methods are
 * called by the code that {@link JobPatcher} inserts. The news goes out with the next report, so a
 * run takes no further step for it.
 */
public final class Operators {
  /** Flink cuts the name of an operator to this length for its metrics. */
  private static final int NAME_MAX = 80;

  private record Sink(String operator, String shown) {}

  private record Intake(String operator, Object id, Counter rows) {}

  private static final List<Sink> SINKS = new ArrayList<>();
  private static final List<Intake> INTAKES = new ArrayList<>();
  private static final List<Counter> LATE = new ArrayList<>();
  private static final Map<String, Object> REPORTED = new LinkedHashMap<>();

  private static long lateReported;
  private static long shortestTtl = Long.MAX_VALUE;
  private static long expiredTtl;

  private Operators() {}

  /** Forgets the jobs of the warm-up and of a rehearsal. */
  static synchronized void begin() {
    SINKS.clear();
    INTAKES.clear();
    LATE.clear();
    REPORTED.clear();
    lateReported = 0;
    shortestTtl = Long.MAX_VALUE;
    expiredTtl = 0;
    Timers.begin();
  }

  /** Takes the name of a sink's operator, and the name under which the user knows it. */
  static synchronized void addSink(String operator, String shown) {
    SINKS.add(new Sink(operator.substring(0, Math.min(operator.length(), NAME_MAX)), shown));
  }

  /** Takes a metric group, and the name and the metric that it gets. */
  public static synchronized void metricIsAdded(Object group, Object name, Object metric) {
    if (metric instanceof Counter counter) {
      if (name.equals("numLateRecordsDropped")) {
        LATE.add(counter);
      } else if (name.equals("numRecordsIn")
          && Members.field(group, "operatorName") instanceof String operator) {
        INTAKES.add(new Intake(operator, Members.field(group, "operatorID"), counter));
      }
    }
  }

  /** Takes when a value of state was written, its time to live, and the present time. */
  public static synchronized void stateIsRead(long written, long ttl, long now) {
    shortestTtl = Math.min(shortestTtl, ttl);
    if (now - written >= ttl) {
      expiredTtl = ttl;
    }
  }

  /**
   * Takes a source's task that is about to send its last watermark. Flink drops the watermarks of
   * an idle source, so it becomes active first, as it would with a later row.
   */
  public static void eventTimeEnds(Object task) {
    Object output = Members.call(Members.field(task, "operatorChain"), "getMainOperatorOutput");
    ((Output<?>) output).emitWatermarkStatus(WatermarkStatus.ACTIVE);
  }

  /** Adds to a report what has changed since the last one. */
  static synchronized void addNews(Map<String, Object> report) {
    addIfNew(report, "sink_rows", sinkRows());
    addIfNew(report, "ttl_ms", shortestTtl == Long.MAX_VALUE ? 0 : shortestTtl);
    addIfNew(report, "timer_ms", Timers.shortestDelay());
    long late = LATE.stream().mapToLong(Counter::getCount).sum();
    if (late > lateReported) {
      report.put("late_rows", late - lateReported);
      lateReported = late;
    }
    if (expiredTtl > 0) {
      report.put("expired_ttl_ms", expiredTtl);
      expiredTtl = 0;
    }
  }

  private static void addIfNew(Map<String, Object> report, String key, Object value) {
    if (!value.equals(REPORTED.put(key, value))) {
      report.put(key, value);
    }
  }

  /** Of sinks with one name, it is only known how many have got a row. */
  private static List<Map<String, Object>> sinkRows() {
    Set<Object> taken = new HashSet<>();
    List<Map<String, Object>> all = new ArrayList<>();
    for (Sink sink : SINKS) {
      boolean hasRows = false;
      for (Intake intake : INTAKES) {
        hasRows =
            hasRows
                || intake.operator().equals(sink.operator())
                    && intake.rows().getCount() > 0
                    && taken.add(intake.id());
      }
      all.add(Map.of("name", sink.shown(), "has_rows", hasRows));
    }
    return all;
  }
}
