package io.sinkproof.flink;

import io.sinkproof.jvm.Refusal;
import java.io.IOException;
import java.io.InputStream;
import java.lang.instrument.Instrumentation;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.tree.ClassNode;

/**
 * The calls that the host redirects in Flink, and the private fields that it reads. If one were
 * missing, calls or committables would go unseen, and the verdict would cover less than it says.
 */
final class FlinkPatches {
  /** A class below org.apache.flink, and the names of the calls or fields that it must have. */
  private record Site(String owner, String... names) {}

  private static final String FLINK = "org/apache/flink/";
  private static final String SINK = "streaming/runtime/operators/sink/";
  private static final String COMMITTABLES = SINK + "committables/";
  private static final String TASKS = "streaming/runtime/tasks/";
  private static final String MEMORY = "runtime/state/memory/MemCheckpointStreamFactory";
  private static final String UDF_OPERATOR = "streaming/api/operators/AbstractUdfStreamOperator";
  private static final String FUNCTIONS = "streaming/util/functions/StreamingFunctionUtils";

  private static final List<CallPatcher> PATCHERS =
      List.of(
          new CallPatcher(Calls.class, FLINK, SINK + ".*", UDF_OPERATOR, FUNCTIONS),
          new CallPatcher(
              TaskCalls.class,
              FLINK,
              MEMORY + ".*",
              TASKS + "StreamTask",
              TASKS + "AsyncCheckpointRunnable",
              TASKS + "mailbox/TaskMailboxImpl",
              TASKS + "SubtaskCheckpointCoordinatorImpl",
              TASKS + "SystemProcessingTimeService"),
          // These two only save time, so nothing of them is required.
          new CallPatcher(ClassLookups.class, FLINK, "util/InstantiationUtil.*"),
          new CallPatcher(ClassLookups.class, "io/grpc/internal/", "ManagedChannelImplBuilder"));

  private static final List<Site> CALLS =
      List.of(
          new Site(
              SINK + "SinkWriterOperator", "write", "writeWatermark", "flush", "prepareCommit"),
          new Site(SINK + "StatelessSinkWriterStateHandler", "createWriter"),
          new Site(SINK + "StatefulSinkWriterStateHandler", "restoreWriter", "snapshotState"),
          new Site(SINK + "CommitterOperator", "apply"),
          new Site(COMMITTABLES + "CheckpointCommittableManagerImpl", "commit"),
          new Site(UDF_OPERATOR, "notifyCheckpointComplete"),
          new Site(FUNCTIONS, "snapshotState", "initializeState"),
          new Site(MEMORY + "$MemoryCheckpointOutputStream", "randomUUID"),
          new Site(TASKS + "StreamTask", "execute", "setupLatencyMeasurement"),
          new Site(TASKS + "AsyncCheckpointRunnable", "initializeSafetyNetForThread"),
          new Site(TASKS + "SubtaskCheckpointCoordinatorImpl", "execute"),
          new Site(TASKS + "mailbox/TaskMailboxImpl", "await"));

  /** Those of {@link Committables}. */
  private static final List<Site> FIELDS =
      List.of(
          new Site(SINK + "CommitterOperator", "committableCollector"),
          new Site(COMMITTABLES + "CommittableCollector", "checkpointCommittables"),
          new Site(
              COMMITTABLES + "CheckpointCommittableManagerImpl", "subtasksCommittableManagers"),
          new Site(COMMITTABLES + "SubtaskCommittableManager", "requests"),
          new Site(COMMITTABLES + "CommitRequestImpl", "state"));

  private FlinkPatches() {}

  /** Call it before the user's class is loaded, which may load Flink's operators. */
  static void install(Instrumentation jvm) throws IOException, Refusal {
    List<String> missing = missing(UnaryOperator.identity());
    if (!missing.isEmpty()) {
      throw new Refusal(
          "sinkproof does not support this build of Flink, which lacks "
              + String.join("; ", missing));
    }
    PATCHERS.forEach(jvm::addTransformer);
  }

  /** Describes what does not apply to the class path, after {@code change} to each class file. */
  static List<String> missing(UnaryOperator<byte[]> change) throws IOException {
    List<String> missing = new ArrayList<>();
    for (Site site : CALLS) {
      byte[] bytes = read(site, change);
      Set<String> found = new HashSet<>();
      if (bytes != null) {
        PATCHERS.forEach(patcher -> patcher.patch(FLINK + site.owner(), bytes, found));
      }
      describe(site, "the call of ", found, missing);
    }
    for (Site site : FIELDS) {
      byte[] bytes = read(site, change);
      ClassNode type = new ClassNode();
      if (bytes != null) {
        new ClassReader(bytes).accept(type, ClassReader.SKIP_CODE);
      }
      Set<String> found = new HashSet<>();
      type.fields.forEach(field -> found.add(field.name));
      describe(site, "the field ", found, missing);
    }
    return missing;
  }

  private static byte[] read(Site site, UnaryOperator<byte[]> change) throws IOException {
    try (InputStream in = ClassLoader.getSystemResourceAsStream(FLINK + site.owner() + ".class")) {
      return in == null ? null : change.apply(in.readAllBytes());
    }
  }

  private static void describe(Site site, String kind, Set<String> found, List<String> missing) {
    for (String name : site.names()) {
      if (!found.contains(name)) {
        missing.add(kind + name + " in " + site.owner().replaceFirst(".*/", ""));
      }
    }
  }
}
