package io.sinkproof.flink.sql;

import io.sinkproof.flink.Planned;
import io.sinkproof.jvm.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The entry to this package. It loads without Flink's table jars, to say which are missing. */
public final class SqlFile {
  private static final String TABLE = "org/apache/flink/table/";

  /** Each jar, and resources of which it has one. */
  private static final String[][] JARS = {
    {"flink-table-api-java-bridge", "api/bridge/java/StreamTableEnvironment.class"},
    {"flink-table-runtime", "runtime/typeutils/InternalTypeInfo.class"},
    {
      "flink-table-planner-loader",
      "planner/loader/PlannerModule.class",
      "planner/delegation/PlannerBase.class"
    }
  };

  private SqlFile() {}

  /** Returns whether a name is that of files or folders of SQL, and not of a class. */
  public static boolean isJob(String name) {
    return Source.hasEnding(name) || Flags.isGiven(System.getProperties());
  }

  /** Reads the job's files and the flags, and returns the sink that they name. */
  public static Planned<?> load(String job) throws Refusal {
    return load(job, true);
  }

  /** Like {@link #load}, for a process that only reads what the sink has stored. */
  public static Planned<?> loadTable(String job) throws Refusal {
    return load(job, false);
  }

  private static Planned<?> load(String job, boolean plansQuery) throws Refusal {
    Flags flags = Flags.of(System.getProperties());
    Map.Entry<String, Target> sink = Sinks.read(job, flags).only(flags.table());
    sink.getValue().requireDestination(flags);
    requireJars();
    Target target = Distribution.withSettings(sink.getValue(), flags.flinkHome());
    SqlSink loaded = new SqlSink(sink.getKey(), target, flags, plansQuery);
    boolean isUpgrade = Flags.isUpgrade(System.getProperties());
    if (plansQuery && isUpgrade) {
      loaded.planWholeJobs();
    } else if (plansQuery) {
      loaded.findNeighbor();
      loaded.findSmallOptions();
      loaded.findLimits();
      loaded.findVariants();
    } else if (!isUpgrade && Lake.of(target) != null) {
      loaded.findLimits(); // This process creates the table of each run.
    }
    return loaded;
  }

  private static void requireJars() throws Refusal {
    List<String> missing = new ArrayList<>();
    for (String[] jar : JARS) {
      if (List.of(jar).subList(1, jar.length).stream()
          .allMatch(name -> ClassLoader.getSystemResource(TABLE + name) == null)) {
        missing.add(jar[0]);
      }
    }
    if (!missing.isEmpty()) {
      throw new Refusal(
          "the class path needs " + String.join(", ", missing) + ", as in Flink's lib folder");
    }
  }
}
