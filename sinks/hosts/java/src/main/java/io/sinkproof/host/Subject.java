package io.sinkproof.host;

import io.sinkproof.Contract;
import io.sinkproof.Setup;
import io.sinkproof.SinkUnderTest;
import java.io.IOException;
import java.io.NotSerializableException;
import java.io.Serializable;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.flink.api.common.serialization.SerializerConfigImpl;
import org.apache.flink.api.common.typeutils.TypeSerializer;
import org.apache.flink.api.connector.sink2.Sink;
import org.apache.flink.api.connector.sink2.SupportsCommitter;
import org.apache.flink.api.java.typeutils.TypeExtractor;
import org.apache.flink.util.InstantiationUtil;

/** The user's sink, called as Flink's writer and committer operators call it. */
record Subject<T>(SinkUnderTest<T> user, Handover handover) implements Entry {
  private static final int PROTOCOL = 1;
  static final String UNSERVED_ENDPOINT = "127.0.0.1:1";

  /** A sink as a task receives it. */
  record Deployed<T>(Sink<T> sink, Topology topology) {
    String committer() {
      if (!(sink instanceof SupportsCommitter)) {
        return "none";
      }
      return topology.isGlobal() ? "global" : "subtask";
    }
  }

  Subject(SinkUnderTest<T> user) {
    this(user, new Handover());
  }

  Job<T> onTasks() {
    return new Job<>(new AttachedSink<>(user), name());
  }

  private String name() {
    return user.getClass().getSimpleName();
  }

  @Override
  public void reset() {
    handover.clear();
  }

  @Override
  public Attempt create(
      Command open, UserCode userCode, ThreadGroup group, Consumer<Map<String, Object>> replies) {
    TaskContext context = new TaskContext(open, this, new Mailbox(), userCode);
    Role role =
        open.text("role").equals("writer")
            ? new WriterRole<>(this, context)
            : new CommitterRole<>(this, context);
    Operator operator = new Operator(role, context, group, replies);
    operator.start();
    return operator;
  }

  @Override
  public Map<String, Object> hello() throws Exception {
    Contract contract = user.contract();
    Map<String, Object> hello = new LinkedHashMap<>();
    hello.put("op", "hello");
    hello.put("protocol", PROTOCOL);
    hello.put("name", name());
    hello.put("flink", true);
    hello.putAll(contract.toMap());
    if (Decoder.isDeclaredBy(user)) {
      hello.put("decodes", true);
    }
    if (!hello.containsKey("committer")) {
      Setup setup = new Setup(UNSERVED_ENDPOINT, contract.defaults());
      hello.put("committer", deploy(setup, false, false).committer());
    }
    return hello;
  }

  /** A failure in the call "sink" ends the check, which a failed request must not. */
  Deployed<T> deploy(Role role, TaskContext context) throws Exception {
    role.calling("sink");
    Object declared = user.contract().toMap().get("committer");
    role.calling(declared == null ? "sink" : "build");
    Deployed<T> deployed;
    try {
      deployed = deploy(context.setup(), context.isBatch(), context.isObjectReuseEnabled());
    } catch (Refusal e) {
      role.calling("sink");
      throw e;
    }
    role.calling("sink");
    if (declared != null && !declared.equals(deployed.committer())) {
      throw new Refusal(
          "the contract declares the committers \"%s\", but the sink has \"%s\""
              .formatted(declared, deployed.committer()));
    }
    return deployed;
  }

  /**
   * Flink builds a sink once and sends each task a copy, so all copies share an identifier that the
   * builder draws at random. Here each endpoint needs a build of its own, which repeats the draws.
   */
  Deployed<T> deploy(Setup setup, boolean batch, boolean reusesObjects) throws Exception {
    return Seeds.withRepeatedDraws(
        () -> {
          Sink<T> sink = user.sink(setup);
          if (sink == null) {
            throw new Refusal(user.getClass().getName() + ".sink returned null");
          }
          return deployed(sink, batch);
        });
  }

  private Deployed<T> deployed(Sink<T> sink, boolean batch) throws Exception {
    Topology topology = Topology.of(sink, batch);
    return new Deployed<>(copy(sink), topology);
  }

  @SuppressWarnings("unchecked") // A writer asks for the serializer of its own input.
  <I> TypeSerializer<I> inputSerializer() {
    return TypeExtractor.<Object, Object, I>createTypeInfo(
            SinkUnderTest.class, user.getClass(), 0, null, null)
        .createSerializer(new SerializerConfigImpl());
  }

  static <S extends Serializable> S copy(S value)
      throws IOException, ClassNotFoundException, Refusal {
    try {
      return InstantiationUtil.clone(value, Subject.class.getClassLoader());
    } catch (NotSerializableException e) {
      throw new Refusal(
          "Flink cannot serialize %s, because it holds a %s"
              .formatted(value.getClass().getName(), e.getMessage()));
    }
  }
}
