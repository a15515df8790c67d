package io.sinkproof.flink.job;

import java.lang.StackWalker.Option;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.CoreOptions;
import org.apache.flink.configuration.ReadableConfig;
import org.apache.flink.core.execution.JobClient;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.graph.StreamGraph;

/**
 * What {@code getExecutionEnvironment} returns to the user's program, as under {@code flink run}.
 * {@link JobPatcher} leads the jobs of every environment here, also of a local or remote one.
 */
@SuppressWarnings("try")
public final class Context extends StreamExecutionEnvironment {
  /** Runs a graph. */
  interface Submitter {
    /** The flag says that its parallelism is the cluster's default, which a restore may change. */
    JobClient submit(StreamGraph graph, boolean hasDefaultParallelism) throws Exception;
  }

  private static volatile Submitter submitter;
  private static volatile Runnable whenLocal;

  private boolean hasOwnParallelism;

  private Context(Configuration settings, boolean hasOwnParallelism) {
    super(settings, Thread.currentThread().getContextClassLoader());
    this.hasOwnParallelism = hasOwnParallelism;
  }

  /** Takes the settings of the cluster, which those of the program override. */
  static void install(Configuration cluster, Submitter jobs, Runnable localEnvironments) {
    submitter = jobs;
    whenLocal = localEnvironments;
    initializeContextEnvironment(
        own -> {
          Configuration all = new Configuration(cluster);
          all.addAll(own);
          all.setString("execution.attached", "true");
          return new Context(all, own.contains(CoreOptions.DEFAULT_PARALLELISM));
        });
  }

  /** Takes the place of executeAsync, with the environment and its StreamGraph. */
  public static JobClient submit(Object environment, Object graph) throws Exception {
    return submitter.submit(
        (StreamGraph) graph, environment instanceof Context own && !own.hasOwnParallelism);
  }

  /** Called before a local environment is made. */
  public static void localEnvironmentBegins() {
    whenLocal.run();
  }

  /** Flink itself calls this while it expands a sink. */
  @Override
  public StreamExecutionEnvironment setParallelism(int parallelism) {
    Class<?> caller = StackWalker.getInstance(Option.RETAIN_CLASS_REFERENCE).getCallerClass();
    hasOwnParallelism |= !caller.getName().startsWith("org.apache.flink.streaming.runtime.");
    return super.setParallelism(parallelism);
  }

  @Override
  public void configure(ReadableConfig settings, ClassLoader loader) {
    hasOwnParallelism |= settings.getOptional(CoreOptions.DEFAULT_PARALLELISM).isPresent();
    super.configure(settings, loader);
  }
}
