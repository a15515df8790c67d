package io.sinkproof.flink;

import io.sinkproof.Setup;
import io.sinkproof.StreamUnderTest;
import io.sinkproof.jvm.Refusal;
import io.sinkproof.jvm.Seeds;
import io.sinkproof.jvm.Unsupported;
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
import org.apache.flink.api.connector.sink2.SupportsWriterState;
import org.apache.flink.api.connector.source.Source;
import org.apache.flink.api.connector.source.lib.NumberSequenceSource;
import org.apache.flink.configuration.CheckpointingOptions;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.ExecutionOptions;
import org.apache.flink.configuration.PipelineOptions;
import org.apache.flink.runtime.jobgraph.JobGraph;
import org.apache.flink.runtime.jobgraph.JobVertex;
import org.apache.flink.runtime.jobgraph.JobVertexID;
import org.apache.flink.runtime.jobgraph.OperatorID;
import org.apache.flink.runtime.state.storage.JobManagerCheckpointStorage;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.graph.StreamConfig;
import org.apache.flink.streaming.api.graph.StreamEdge;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.streaming.api.graph.StreamGraphHasherV2;
import org.apache.flink.streaming.api.graph.StreamNode;
import org.apache.flink.streaming.api.graph.StreamingJobGraphGenerator;
import org.apache.flink.streaming.api.operators.SimpleOperatorFactory;
import org.apache.flink.streaming.api.operators.StreamMap;
import org.apache.flink.streaming.runtime.operators.sink.CommitterOperatorFactory;
import org.apache.flink.streaming.runtime.operators.sink.SinkWriterOperatorFactory;
import org.apache.flink.streaming.runtime.partitioner.ForwardPartitioner;
import org.apache.flink.streaming.runtime.partitioner.GlobalPartitioner;
import org.apache.flink.streaming.runtime.tasks.OneInputStreamTask;
import org.apache.flink.util.ExceptionUtils;
import org.apache.flink.util.StringUtils;

/** Has Flink translate the user's operators into a {@link Plan}. */
final class Translator {
  /** Long enough for sinks that refuse frequent checkpoints. sinkproof decides the real times. */
  private static final long CHECKPOINT_INTERVAL_MS = 600_000;

  private static final Pattern PLAN_NODE = Pattern.compile("\\[\\d+]");

  /** Has a uid that the planner made with table.exec.uid.generation=ALWAYS. */
  private static final Pattern PLANNER_UID = Pattern.compile("(.*\\W)?\\d+_[a-z].*");

  private Translator() {}

  static <T> Plan translate(StreamUnderTest<T> user, Setup setup, Plan.Settings settings)
      throws Exception {
    return Seeds.withOtherDraws(settings.submission(), () -> build(user, setup, settings));
  }

  private static <T> Plan build(StreamUnderTest<T> user, Setup setup, Plan.Settings settings)
      throws Exception {
    try {
      StreamExecutionEnvironment environment = environment(settings);
      List<Integer> inputs = new ArrayList<>();
      user.attach(input(environment, user.type(), inputs), setup);
      if (settings.hasSecondInstance() && user instanceof AttachedSink<T> sink) {
        sink.attachSecond(input(environment, user.type(), inputs), setup);
      } else if (settings.hasSecondInstance() && user instanceof Planned<T> sql) {
        sql.attachSecond(input(environment, user.type(), inputs), setup);
      }
      StreamGraph graph = environment.getStreamGraph();
      if (settings.checkpoints() != null) {
        // The sink has seen the settings. sinkproof passes the barriers, so the tasks need not.
        Configuration usual = with(new Configuration(), Plan.Checkpoints.USUAL);
        graph.getCheckpointConfig().configure(usual);
        graph.getJobConfiguration().addAll(usual);
      }
      graph.setAllVerticesInSameSlotSharingGroupByDefault(true); // Also in batch mode.
      if (!settings.batch()) {
        // State stays in memory as bytes, without the limit on its size that Flink has there.
        graph.setCheckpointStorage(new JobManagerCheckpointStorage(Integer.MAX_VALUE));
      }
      return plan(graph, inputs, user instanceof Planned);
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

  private static Configuration with(Configuration configuration, Plan.Checkpoints checkpoints) {
    String mode = checkpoints.atLeastOnce() ? "AT_LEAST_ONCE" : "EXACTLY_ONCE";
    configuration.setString("execution.checkpointing.mode", mode);
    configuration.set(CheckpointingOptions.ENABLE_UNALIGNED, checkpoints.unaligned());
    configuration.set(CheckpointingOptions.MAX_CONCURRENT_CHECKPOINTS, checkpoints.concurrent());
    return configuration;
  }

  private static StreamExecutionEnvironment environment(Plan.Settings settings) {
    Configuration configuration = new Configuration();
    configuration.set(PipelineOptions.OBJECT_REUSE, settings.reusesObjects());
    if (settings.batch()) {
      configuration.set(ExecutionOptions.RUNTIME_MODE, RuntimeExecutionMode.BATCH);
      configuration.setString("jobmanager.scheduler", "Default"); // The parallelism is given.
    }
    if (settings.checkpoints() != null) {
      with(configuration, settings.checkpoints());
    }
    StreamExecutionEnvironment environment = new StreamExecutionEnvironment(configuration);
    environment.setParallelism(settings.parallelism());
    environment.setMaxParallelism(settings.maxParallelism());
    environment.setBufferTimeout(-1); // Channels have no buffers, so no thread need flush them.
    if (settings.checkpoints() != null) {
      environment.enableCheckpointing(CHECKPOINT_INTERVAL_MS);
    }
    if (!settings.chained()) {
      environment.disableOperatorChaining();
    }
    return environment;
  }

  @SuppressWarnings("unchecked") // The source never runs.
  private static <T> DataStream<T> input(
      StreamExecutionEnvironment environment, TypeInformation<T> type, List<Integer> inputs) {
    var source = (Source<T, ?, ?>) new NumberSequenceSource(0, 0);
    DataStream<T> input =
        environment
            .fromSource(source, WatermarkStrategy.noWatermarks(), "input", type)
            .uid("sinkproof-input-" + inputs.size())
            .disableChaining();
    inputs.add(input.getId());
    return input;
  }

  private static Plan plan(StreamGraph graph, List<Integer> inputs, boolean isSql) throws Refusal {
    List<StreamNode> nodes = new ArrayList<>(graph.getStreamNodes());
    nodes.removeIf(node -> inputs.contains(node.getId()));
    nodes.sort(Comparator.comparingInt(StreamNode::getId));
    if (nodes.isEmpty()) {
      throw new Refusal("attach added no operator to the stream");
    }
    Set<Integer> committers = new HashSet<>();
    boolean isGlobal = false;
    for (StreamNode node : nodes) {
      requireSupported(node);
      if (node.getOperatorFactory() instanceof CommitterOperatorFactory) {
        committers.add(startOfChain(graph, node).getId());
        isGlobal |= node.getParallelism() == 1 || followsGlobalEdge(graph, node);
      }
    }
    List<Layout.Operator> operators = identify(graph, nodes, isSql);
    JobGraph job = StreamingJobGraphGenerator.createJobGraph(graph);
    List<JobVertex> all = job.getVerticesSortedTopologicallyFromSources();
    all.forEach(vertex -> vertex.setName(plainName(vertex.getName())));
    List<JobVertex> vertices = new ArrayList<>();
    for (int input : inputs) {
      Set<JobVertexID> fed = from(Set.of(input), all);
      List<JobVertex> branch = all.stream().filter(each -> fed.contains(each.getID())).toList();
      if (onlyForwards(graph, graph.getStreamNode(input))) {
        branch = branch.subList(1, branch.size());
      } else {
        StreamConfig source = new StreamConfig(branch.get(0).getConfiguration());
        source.setStreamOperatorFactory(SimpleOperatorFactory.of(new StreamMap<>(new Forward())));
        source.serializeAllConfigs();
      }
      vertices.addAll(branch);
    }
    return new Plan(
        job,
        vertices,
        operators,
        from(committers, vertices),
        isGlobal,
        nodes.stream().allMatch(Translator::isStateless),
        UnaryOperator.identity());
  }

  /** The SQL planner's own operators have only keyed state. */
  private static boolean isStateless(StreamNode node) {
    var factory = node.getOperatorFactory();
    if (factory instanceof SinkWriterOperatorFactory<?, ?> writer) {
      return !(writer.getSink() instanceof SupportsWriterState);
    }
    Object code = factory instanceof SimpleOperatorFactory<?> it ? it.getOperator() : factory;
    return node.getStateKeySerializer() == null
        && code.getClass().getName().startsWith("org.apache.flink.table.runtime.operators.")
        && !code.getClass().getSimpleName().equals("SinkOperator"); // It runs a SinkFunction.
  }

  /** Notes the ids that Flink generates, and then gives each operator without a uid one. */
  private static List<Layout.Operator> identify(
      StreamGraph graph, List<StreamNode> nodes, boolean isSql) {
    var ids = new StreamGraphHasherV2().traverseStreamGraphAndGenerateHashes(graph);
    List<String> uids = nodes.stream().map(StreamNode::getTransformationUID).toList();
    for (int i = 0; i < nodes.size(); i++) {
      if (uids.get(i) == null) {
        graph.setTransformationUID(nodes.get(i).getId(), "sinkproof-" + (i + 1));
      }
    }
    var running = new StreamGraphHasherV2().traverseStreamGraphAndGenerateHashes(graph);
    List<Layout.Operator> operators = new ArrayList<>();
    for (int i = 0; i < nodes.size(); i++) {
      StreamNode node = nodes.get(i);
      String alias = node.getUserHash();
      operators.add(
          new Layout.Operator(
              new OperatorID(running.get(node.getId())),
              new OperatorID(ids.get(node.getId())),
              alias == null ? null : new OperatorID(StringUtils.hexStringToByte(alias)),
              uids.get(i),
              isSql && uids.get(i) != null && PLANNER_UID.matcher(uids.get(i)).matches(),
              plainName(node.getOperatorName()),
              maxParallelism(node)));
    }
    return operators;
  }

  /** The getter is not public in Flink 1.20. */
  private static int maxParallelism(StreamNode node) {
    try {
      var getter = StreamNode.class.getDeclaredMethod("getMaxParallelism");
      getter.setAccessible(true);
      return (int) getter.invoke(node);
    } catch (ReflectiveOperationException e) {
      throw new Unsupported("sinkproof does not support this Flink's StreamNode: " + e);
    }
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
