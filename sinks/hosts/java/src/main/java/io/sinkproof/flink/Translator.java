package io.sinkproof.flink;

import io.sinkproof.Setup;
import io.sinkproof.StreamUnderTest;
import io.sinkproof.jvm.Refusal;
import java.io.NotSerializableException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.apache.flink.api.common.RuntimeExecutionMode;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.functions.MapFunction;
import org.apache.flink.api.common.typeinfo.TypeInformation;
import org.apache.flink.api.connector.source.Source;
import org.apache.flink.api.connector.source.lib.NumberSequenceSource;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.ExecutionOptions;
import org.apache.flink.configuration.PipelineOptions;
import org.apache.flink.runtime.jobgraph.JobGraph;
import org.apache.flink.runtime.jobgraph.JobVertex;
import org.apache.flink.runtime.jobgraph.JobVertexID;
import org.apache.flink.runtime.state.storage.JobManagerCheckpointStorage;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.graph.StreamConfig;
import org.apache.flink.streaming.api.graph.StreamEdge;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.streaming.api.graph.StreamNode;
import org.apache.flink.streaming.api.graph.StreamingJobGraphGenerator;
import org.apache.flink.streaming.api.operators.SimpleOperatorFactory;
import org.apache.flink.streaming.api.operators.StreamMap;
import org.apache.flink.streaming.runtime.operators.sink.CommitterOperatorFactory;
import org.apache.flink.streaming.runtime.partitioner.ForwardPartitioner;
import org.apache.flink.streaming.runtime.partitioner.GlobalPartitioner;
import org.apache.flink.streaming.runtime.tasks.OneInputStreamTask;
import org.apache.flink.util.ExceptionUtils;

/** Has Flink translate the user's operators into a {@link Plan}. */
final class Translator {
  /** Long enough for sinks that refuse frequent checkpoints. sinkproof decides the real times. */
  private static final long CHECKPOINT_INTERVAL_MS = 600_000;

  private static final Pattern PLAN_NODE = Pattern.compile("\\[\\d+]");

  private Translator() {}

  static <T> Plan translate(StreamUnderTest<T> user, Setup setup, Plan.Settings settings)
      throws Exception {
    try {
      StreamExecutionEnvironment environment = environment(settings);
      user.attach(input(environment, user.type()), setup);
      StreamGraph graph = environment.getStreamGraph();
      graph.setAllVerticesInSameSlotSharingGroupByDefault(true); // Also in batch mode.
      if (!settings.batch()) {
        // State stays in memory as bytes, without the limit on its size that Flink has there.
        graph.setCheckpointStorage(new JobManagerCheckpointStorage(Integer.MAX_VALUE));
      }
      return plan(graph);
    } catch (RuntimeException e) {
      var cause = ExceptionUtils.findThrowable(e, NotSerializableException.class);
      if (cause.isPresent()) {
        throw new Refusal(
            "Flink cannot serialize the sink, because it holds a " + cause.get().getMessage());
      }
      throw e;
    }
  }

  /** The SQL planner numbers its operators through all plans of the process. */
  static String plainName(String name) {
    return PLAN_NODE.matcher(name).replaceAll("");
  }

  private static StreamExecutionEnvironment environment(Plan.Settings settings) {
    Configuration configuration = new Configuration();
    configuration.set(PipelineOptions.OBJECT_REUSE, settings.reusesObjects());
    if (settings.batch()) {
      configuration.set(ExecutionOptions.RUNTIME_MODE, RuntimeExecutionMode.BATCH);
      configuration.setString("jobmanager.scheduler", "Default"); // The parallelism is given.
    }
    StreamExecutionEnvironment environment = new StreamExecutionEnvironment(configuration);
    environment.setParallelism(settings.parallelism());
    environment.setMaxParallelism(settings.maxParallelism());
    environment.setBufferTimeout(-1); // Channels have no buffers, so no thread need flush them.
    if (settings.checkpoints()) {
      environment.enableCheckpointing(CHECKPOINT_INTERVAL_MS);
    }
    if (!settings.chained()) {
      environment.disableOperatorChaining();
    }
    return environment;
  }

  @SuppressWarnings("unchecked") // The source never runs.
  private static <T> DataStream<T> input(
      StreamExecutionEnvironment environment, TypeInformation<T> type) {
    var source = (Source<T, ?, ?>) new NumberSequenceSource(0, 0);
    return environment
        .fromSource(source, WatermarkStrategy.noWatermarks(), "input", type)
        .disableChaining();
  }

  private static Plan plan(StreamGraph graph) throws Refusal {
    List<StreamNode> nodes = new ArrayList<>(graph.getStreamNodes());
    nodes.sort(Comparator.comparingInt(StreamNode::getId));
    if (nodes.size() < 2) {
      throw new Refusal("attach added no operator to the stream");
    }
    Set<Integer> committers = new HashSet<>();
    boolean isGlobal = false;
    for (int i = 0; i < nodes.size(); i++) {
      StreamNode node = nodes.get(i);
      if (i > 0) {
        requireSupported(node);
      }
      // A generated id depends on chaining, which a change of parallelism can alter.
      if (node.getTransformationUID() == null) {
        graph.setTransformationUID(node.getId(), "sinkproof-" + i);
      }
      if (node.getOperatorFactory() instanceof CommitterOperatorFactory) {
        committers.add(startOfChain(graph, node).getId());
        isGlobal |= node.getParallelism() == 1 || followsGlobalEdge(graph, node);
      }
    }
    JobGraph job = StreamingJobGraphGenerator.createJobGraph(graph);
    List<JobVertex> vertices = job.getVerticesSortedTopologicallyFromSources();
    vertices.forEach(vertex -> vertex.setName(plainName(vertex.getName())));
    if (onlyForwards(graph, nodes.get(0))) {
      vertices = vertices.subList(1, vertices.size());
    } else {
      StreamConfig source = new StreamConfig(vertices.get(0).getConfiguration());
      source.setStreamOperatorFactory(SimpleOperatorFactory.of(new StreamMap<>(new Forward())));
      source.serializeAllConfigs();
    }
    return new Plan(job, vertices, from(committers, vertices), isGlobal, UnaryOperator.identity());
  }

  /** Then the next task takes the records as a chained operator would, but without a copy. */
  private static boolean onlyForwards(StreamGraph graph, StreamNode source) {
    List<StreamEdge> edges = source.getOutEdges();
    return edges.size() == 1
        && edges.get(0).getPartitioner() instanceof ForwardPartitioner
        && graph.getTargetVertex(edges.get(0)).getInEdges().size() == 1;
  }

  private static boolean followsGlobalEdge(StreamGraph graph, StreamNode node) {
    return node.getInEdges().stream()
        .anyMatch(
            edge ->
                edge.getPartitioner() instanceof GlobalPartitioner
                    || edge.getPartitioner() instanceof ForwardPartitioner
                        && followsGlobalEdge(graph, graph.getSourceVertex(edge)));
  }

  private static StreamNode startOfChain(StreamGraph graph, StreamNode node) {
    StreamEdge input = node.getInEdges().get(0);
    return StreamingJobGraphGenerator.isChainable(input, graph)
        ? startOfChain(graph, graph.getSourceVertex(input))
        : node;
  }

  /** Returns the vertices that start with one of the operators, or follow such a vertex. */
  private static Set<JobVertexID> from(Set<Integer> operators, List<JobVertex> vertices) {
    Set<JobVertexID> found = new HashSet<>();
    for (JobVertex vertex : vertices) {
      if (vertex.getInputs().stream().anyMatch(edge -> found.contains(Plan.producer(edge).getID()))
          || operators.contains(new StreamConfig(vertex.getConfiguration()).getVertexID())) {
        found.add(vertex.getID());
      }
    }
    return found;
  }

  private static void requireSupported(StreamNode node) throws Refusal {
    String name = node.getOperatorName();
    if (node.getInEdges().isEmpty()) {
      throw new Refusal("the job has its own source, \"" + name + "\", which is not supported");
    }
    if (node.getJobVertexClass() != OneInputStreamTask.class) {
      throw new Refusal("the operator \"" + name + "\" has several inputs, which is not supported");
    }
  }

  /** Takes the source's place, and passes sinkproof's records to its partitioners. */
  private static final class Forward implements MapFunction<Object, Object> {
    private static final long serialVersionUID = 1;

    @Override
    public Object map(Object record) {
      return record;
    }
  }
}
