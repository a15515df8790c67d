package io.sinkproof.flink.job;

import io.sinkproof.flink.sql.WholeScript;
import io.sinkproof.jvm.Agent;
import io.sinkproof.jvm.Failures;
import io.sinkproof.jvm.Linkage;
import io.sinkproof.jvm.Logging;
import io.sinkproof.jvm.Refusal;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.GlobalConfiguration;
import org.apache.flink.core.execution.JobClient;
import org.apache.flink.runtime.jobgraph.JobGraph;
import org.apache.flink.streaming.api.graph.StreamGraph;

/** One attempt of a job: it calls the user's main, or runs the script, and obeys sinkproof. */
public final class Launcher {
  private static final String PREFIX = "sinkproof.job.";
  private static final String MAIN = System.getProperty(PREFIX + "main", "");

  /** Of a cluster's settings, these are about places, credentials and sizes that no run has. */
  private static final String OF_CLUSTER =
      "(high-availability|metrics|traces|events|rest|web|security|kubernetes|yarn|env|blob|io)\\b.*"
          + "|jobmanager\\.(?!execution\\.failover).*|taskmanager\\..*|scheduler-mode"
          + "|execution\\.(target|savepoint\\..*|state-recovery\\.path|job-.*)"
          + "|pipeline\\.(jars|classpaths)"
          + "|state\\.backend\\.rocksdb\\.localdir";

  /** They warn at each start of a MiniCluster. Loggers are only weakly held. */
  private static final List<Logger> QUIET =
      Stream.of("runtime.security.token", "runtime.webmonitor", "shaded.netty4.io.netty.util")
          .map(name -> Logger.getLogger("org.apache.flink." + name))
          .toList();

  private static boolean isPatched;

  private final Channel channel;
  private final Volume volume = Volume.ofThisJob();
  private final ClassLoader loader = Thread.currentThread().getContextClassLoader();
  private final Program program = new Program(MAIN, loader);
  private final Map<String, String> given = new LinkedHashMap<>();
  private final Set<String> dropped = new HashSet<>();
  private final int scale;
  private final boolean hasGoneBack;
  private Cluster cluster;

  private Launcher() throws IOException {
    channel = new Channel(Path.of(System.getenv("SINKPROOF_JOB")));
    scale = Integer.parseInt(channel.order());
    hasGoneBack = channel.order().equals("older");
  }

  /** Takes the arguments of the user's main. */
  public static void main(String[] args) throws IOException {
    // A cluster that is asked to end takes no savepoint, so nothing may be flushed.
    Runtime.getRuntime().addShutdownHook(new Thread(() -> Runtime.getRuntime().halt(1)));
    Launcher launcher = new Launcher();
    try {
      launcher.run(args);
    } catch (InvocationTargetException e) {
      launcher.fail(e.getCause());
    } catch (Exception | LinkageError e) {
      launcher.fail(e);
    }
  }

  /** Called in the fork server, before any class of the user is loaded. */
  public static void warmUp() throws Exception {
    patch();
    WarmUp.run(MAIN);
  }

  private static void patch() throws IOException, Refusal {
    if (!isPatched) {
      isPatched = true;
      Logging.install();
      QUIET.forEach(logger -> logger.setLevel(Level.SEVERE));
      JobPatcher.install(Agent.instrumentation());
    }
  }

  private static Map<String, String> givenSettings() {
    Map<String, String> all = new LinkedHashMap<>();
    Path folder = Path.of(System.getProperty(PREFIX + "home", ""), "conf");
    if (System.getProperty(PREFIX + "home") != null
        && (Files.exists(folder.resolve("config.yaml"))
            || Files.exists(folder.resolve("flink-conf.yaml")))) {
      all.putAll(GlobalConfiguration.loadConfiguration(folder.toString()).toMap());
    }
    for (String name : System.getProperties().stringPropertyNames()) {
      if (name.startsWith(PREFIX + "setting.")) {
        all.put(name.substring((PREFIX + "setting.").length()), System.getProperty(name));
      }
    }
    return all;
  }

  private Configuration settings() {
    Map<String, String> all = new LinkedHashMap<>(Map.of("parallelism.default", "2"));
    all.putAll(given);
    all.keySet().removeIf(this::isOfCluster);
    return Configuration.fromMap(all);
  }

  /** Returns whether a setting is to be left out, and remembers that. */
  private boolean isOfCluster(String key) {
    boolean is = key.matches(OF_CLUSTER);
    if (is) {
      dropped.add(key);
    }
    return is;
  }

  private void run(String[] args) throws Exception {
    patch();
    WarmUp.restoreUnpackedJars();
    given.putAll(givenSettings());
    Operators.begin();
    KafkaClusters.begin();
    Events.begin(channel, volume);
    Context.install(settings(), this::submit, program::makesLocalEnvironment);
    if (MAIN.isEmpty()) {
      WholeScript.run(System.getProperty(PREFIX + "file"), this::isOfCluster);
    } else {
      program.run(args);
    }
    if (cluster == null) {
      throw new Refusal(
          MAIN.isEmpty()
              ? "the script has no INSERT"
              : "the main method of "
                  + MAIN
                  + " returned without executing a job; arguments for it follow --");
    }
    new CountDownLatch(1).await();
  }

  private JobClient submit(StreamGraph streams, boolean hasDefaultParallelism) throws Exception {
    Graph graph = new Graph(streams, MAIN.isEmpty());
    if (graph.refusal() != null) {
      fail(new Refusal(graph.refusal()));
    }
    if (!graph.routeClusters()) {
      fail(new Refusal("it uses more than four Kafka clusters"));
    }
    program.submits(graph);
    boolean hasFolder =
        graph.hasCheckpointFolder()
            || given.keySet().stream().anyMatch(key -> key.matches(Graph.CHECKPOINT_FOLDER));
    if (cluster == null) {
      // The cluster's threads inherit this one's loader.
      Thread.currentThread().setContextClassLoader(loader);
      cluster = new Cluster(volume, loader, given);
      Thread.currentThread().setContextClassLoader(program.loader());
      cluster.onFatalError(
          error -> fail(new IllegalStateException("the TaskManager has had a fatal error", error)));

      Thread listener = new Thread(this::obey, "sinkproof-orders");
      listener.setDaemon(true);
      listener.start();
    }
    JobGraph job = cluster.prepare(streams, program.loader(), scale != 0, hasGoneBack);
    Scaling scaling = new Scaling(job, hasDefaultParallelism);
    scaling.describe(graph);
    Map<String, Object> report = graph.describe();
    InputRules.describeCluster(graph, given, dropped, hasFolder);
    report.put("can_shrink", scaling.changes(-1));
    report.put("can_grow", scaling.changes(1));
    scaling.apply(scale);
    report.put("deletes_checkpoints", Cluster.deletesCheckpoints(job));
    report.put("job", job.getJobID().getLowerPart());
    report.put("checkpoint", volume.latest(job.getJobID()).checkpoint());
    report.put("parallelism", job.getMaximumParallelism());
    channel.report("submitted", report);
    JobClient client = cluster.submit(job, program.loader());
    client
        .getJobExecutionResult()
        .whenComplete(
            (result, error) -> {
              if (error != null) {
                fail(error);
              }
              channel.report("finishes", Map.of());
            });
    return client;
  }

  private void obey() {
    try {
      for (String order = channel.order(); order != null; order = channel.order()) {
        if (order.equals("drain")) {
          channel.report("drains", Map.of());
          cluster.drain();
        } else if (order.equals("fire_timers")) {
          channel.report("fires_timers", Map.of("next_ms", Timers.fire()));
        } else if (order.equals("abort_checkpoint")) {
          Events.abortNextCheckpoint();
        } else if (order.equals("skip_notification")) {
          Events.skipNextNotification();
        } else {
          cluster.failTasks(order.equals("fail_all_tasks"));
        }
      }
    } catch (IOException | InterruptedException | RuntimeException e) {
      fail(e);
    }
  }

  /** Ends the process, as a cluster in application mode does. */
  private void fail(Throwable error) {
    String advice = Linkage.advice(error).orElse(null);
    if (error instanceof Refusal || advice != null && cluster == null) {
      String cause = advice == null ? error.getMessage() : Failures.summary(error) + "; " + advice;
      channel.report("refused", Map.of("refusal", cause));
    }
    System.err.print("Exception in thread \"main\" ");
    error.printStackTrace();
    Runtime.getRuntime().halt(1);
  }
}
