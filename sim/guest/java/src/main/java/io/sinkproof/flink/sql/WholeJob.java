package io.sinkproof.flink.sql;

import static io.sinkproof.flink.sql.Reflection.call;
import static io.sinkproof.flink.sql.Reflection.callStatic;

import io.sinkproof.jvm.Refusal;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.flink.api.connector.sink2.SupportsWriterState;
import org.apache.flink.api.dag.Transformation;
import org.apache.flink.streaming.api.checkpoint.CheckpointedFunction;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.streaming.api.graph.StreamGraphHasherV2;
import org.apache.flink.streaming.api.graph.StreamNode;
import org.apache.flink.streaming.api.operators.AbstractStreamOperator;
import org.apache.flink.streaming.api.operators.AbstractUdfStreamOperator;
import org.apache.flink.streaming.api.operators.SimpleOperatorFactory;
import org.apache.flink.streaming.api.operators.SourceOperatorFactory;
import org.apache.flink.streaming.api.operators.StreamOperatorFactory;
import org.apache.flink.streaming.runtime.operators.sink.CommitterOperatorFactory;
import org.apache.flink.streaming.runtime.operators.sink.SinkWriterOperatorFactory;
import org.apache.flink.table.api.PlanReference;
import org.apache.flink.table.api.internal.TableEnvironmentImpl;
import org.apache.flink.table.connector.sink.DynamicTableSink;
import org.apache.flink.table.factories.DynamicTableFactory;
import org.apache.flink.table.operations.ModifyOperation;
import org.apache.flink.util.StringUtils;

/**
 * The operators of a whole job, with the ids that Flink gives them. An upgrade compares those of
 * its two sides. An id without a uid depends on every operator before it, and on their chaining.
 */
final class WholeJob {
  /** Beside those of {@link Planner}, the settings that decide which operators are chained. */
  private static final String CHAINING =
      "parallelism\\.default|pipeline\\.(operator-chaining.*|max-parallelism)";

  private static final String NODE_IDS =
      "org.apache.flink.table.planner.plan.nodes.exec.ExecNodeContext";

  /** Its methods for snapshots only flush. */
  private static final String STATELESS = "GenericJdbcSinkFunction";

  private final Submission submission;
  private final Target target;
  private final Flags flags;

  /** The sinks for which a stand-in was planned, as they cannot be built without their service. */
  private final Set<String> standIns = new TreeSet<>();

  private final Set<String> guessed = new TreeSet<>();
  private final Map<String, Object> description = new LinkedHashMap<>();

  /** Takes any of the submission's tables, for the job's settings. */
  WholeJob(Submission submission, Target target, Flags flags) {
    this.submission = submission;
    this.target = target;
    this.flags = flags;
    PlanFile plan = submission.plan;
    description.put("file", submission.place.source().name());
    description.put("line", submission.place.line());
    description.put("statements", submission.words().hashCode());
    description.put("max_parallelism", target.setting("pipeline.max-parallelism"));
    description.put("plan", plan == null ? "" : plan.path());
    description.put("reuses_plan", plan != null && plan.isReused() && plan.json() == null);
    try {
      description.put("operators", operators(graph()));
    } catch (Refusal | IOException | RuntimeException | LinkageError | AssertionError e) {
      description.put("problem", FlinkErrors.message(e));
    }
    if (submission.inserts.size() > 1) {
      guessed.addAll(standIns);
    }
    boolean hasFile = plan != null && plan.json() != null;
    description.put("guessed", hasFile ? "" : String.join(", ", guessed));
  }

  Map<String, Object> toMap() {
    return description;
  }

  /** Returns whether it has the operators of the table's own connector. */
  boolean hasConnector() {
    return description.containsKey("operators") && !standIns.contains(target.name().table());
  }

  /** A uid has the number of its node, which counts through all plans of a SQL client. */
  private StreamGraph graph() throws Refusal, IOException {
    Object planner = call(new Declaration(target).tables, "getPlanner");
    callStatic(Reflection.typeBeside(planner, NODE_IDS), "resetIdCounter");
    boolean makesUids =
        submission.plan == null
            ? target.setting("table.exec.uid.generation").equalsIgnoreCase("always")
            : submission.plan.json() == null;
    for (Submission earlier : makesUids ? submission.predecessors() : List.<Submission>of()) {
      translate(earlier, earlier.inserts.get(0).target());
    }
    return translate(submission, target);
  }

  private StreamGraph translate(Submission job, Target settings) throws Refusal, IOException {
    Declaration declaration = new Declaration(settings);
    Target.values(settings.settings()).entrySet().stream()
        .filter(setting -> setting.getKey().matches(CHAINING))
        .forEach(it -> declaration.tables.getConfig().set(it.getKey(), it.getValue()));
    declaration.sources.usesDatagen = true;
    declaration.sink = context -> sinkFor(job, context);
    declaration.standInForPlans();
    List<ModifyOperation> inserts = new ArrayList<>();
    for (Submission.Insert insert : job.inserts) {
      Definition table = insert.target().definition();
      declaration.enter(insert.query().scope(), Stream.ofNullable(table).toList());
      declaration.enter(insert.query().scope(), insert.query().uses());
      if (job.plan == null || job.plan.json() == null) {
        inserts.add(declaration.parse(insert.target(), insert.query()));
      }
    }
    var planner = ((TableEnvironmentImpl) declaration.tables).getPlanner();
    List<Transformation<?>> sinks;
    if (job.plan == null) {
      sinks = planner.translate(inserts);
    } else if (job.plan.json() == null) {
      sinks = planner.translatePlan(planner.compilePlan(inserts));
    } else {
      PlanReference json = PlanReference.fromJsonString(job.plan.withoutPushDowns());
      sinks = planner.translatePlan(planner.loadPlan(json));
    }
    guessed.addAll(declaration.sources.guessed);
    return declaration.streams.enableCheckpointing(Integer.MAX_VALUE).generateStreamGraph(sinks);
  }

  /** Of several ways of writing to a table, takes the one whose hints the planner has applied. */
  private DynamicTableSink sinkFor(Submission job, DynamicTableFactory.Context context) {
    var options = context.getCatalogTable().getOptions().entrySet();
    Optional<Target> found =
        job.inserts.stream()
            .map(Submission.Insert::target)
            .filter(it -> Declaration.identifier(it.name()).equals(context.getObjectIdentifier()))
            .filter(it -> options.containsAll(Target.values(it.write().hints()).entrySet()))
            .max(Comparator.comparing(it -> it.write().hints().size()));
    if (found.isPresent() && found.get().isDiscarding()) {
      return Declaration.sinkOf(null, context.getObjectIdentifier(), context.getCatalogTable());
    }
    DynamicTableSink sink = found.map(this::connect).orElseGet(StandIns.Output::new);
    if (sink instanceof StandIns.Output) {
      standIns.add(context.getObjectIdentifier().getObjectName());
    }
    return sink;
  }

  private DynamicTableSink connect(Target table) {
    try {
      table.requireDestination(flags);
      return new SqlSink(table.name().table(), table, flags, false).forPlanning();
    } catch (Refusal e) {
      return new StandIns.Output(); // That table's own check reports why.
    }
  }

  private static List<Map<String, Object>> operators(StreamGraph graph) {
    var ids = new StreamGraphHasherV2().traverseStreamGraphAndGenerateHashes(graph);
    return graph.getStreamNodes().stream()
        .sorted(Comparator.comparingInt(StreamNode::getId))
        .map(
            node ->
                Map.<String, Object>of(
                    "id", StringUtils.byteToHexString(ids.get(node.getId())),
                    "name", withoutNumbers(node.getOperatorName()),
                    "work", withoutNumbers("" + node.getOperatorDescription()).hashCode(),
                    "keyed", node.getStateKeySerializer() != null,
                    "state", stateOf(node)))
        .toList();
  }

  private static String withoutNumbers(String name) {
    return name.replaceAll("\\[\\d+]", "");
  }

  /** Returns yes, no or maybe. For Flink, a list without entries is state too. */
  private static String stateOf(StreamNode node) {
    StreamOperatorFactory<?> factory = node.getOperatorFactory();
    if (node.getStateKeySerializer() != null
        || factory instanceof SourceOperatorFactory
        || factory instanceof CommitterOperatorFactory) {
      return "yes";
    }
    if (factory instanceof SinkWriterOperatorFactory<?, ?> writer) {
      Object sink = writer.getSink();
      return sink instanceof SupportsWriterState
          ? "yes"
          : sink instanceof StandIns.Unknown ? "maybe" : "no";
    }
    if (!(factory instanceof SimpleOperatorFactory<?> simple)) {
      return factory.getClass().getName().startsWith("org.apache.flink.table.") ? "no" : "maybe";
    }
    if (simple.getOperator() instanceof AbstractUdfStreamOperator<?, ?> operator) {
      Object function = operator.getUserFunction();
      boolean isKnown = function.getClass().getSimpleName().equals(STATELESS);
      return function instanceof CheckpointedFunction && !isKnown ? "maybe" : "no";
    }
    boolean takesSnapshots =
        Stream.of(simple.getOperator().getClass().getMethods())
            .filter(method -> method.getName().equals("snapshotState"))
            .anyMatch(method -> method.getDeclaringClass() != AbstractStreamOperator.class);
    return takesSnapshots ? "yes" : "no";
  }
}
