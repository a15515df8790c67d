package io.sinkproof.flink;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.sinkproof.Contract;
import io.sinkproof.Guarantee;
import io.sinkproof.Row;
import io.sinkproof.Service;
import io.sinkproof.Setup;
import io.sinkproof.SinkUnderTest;
import io.sinkproof.StreamUnderTest;
import io.sinkproof.jvm.Agent;
import io.sinkproof.jvm.Command;
import io.sinkproof.jvm.Json;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.flink.api.connector.sink2.Sink;

/** Plays sinkproof's side of the protocol for one slot. Channels have no delay. */
final class Driver {
  private static final Set<String> ANSWERS = Set.of("returned", "failed", "closed");
  private static final Set<String> QUESTIONS = Set.of("calling", "emitted", "event", "coordinates");

  static {
    assertDoesNotThrow(() -> FlinkPatches.install(Agent.instrumentation()));
  }

  /** The replies that answer no command. */
  final BlockingQueue<Map<String, Object>> reports = new LinkedBlockingQueue<>();

  private final BlockingQueue<Map<String, Object>> replies = new LinkedBlockingQueue<>();
  private final Host host;

  record User(Function<Setup, Sink<String>> builder) implements SinkUnderTest<String> {
    @Override
    public Contract contract() {
      return new Contract(Service.PUBSUB, Guarantee.AT_LEAST_ONCE, "projects/p/topics/t", "id")
          .count("size", 2, 1, 3);
    }

    @Override
    public Sink<String> sink(Setup setup) {
      return builder.apply(setup);
    }

    @Override
    public String record(Row row) {
      return row.text("id");
    }
  }

  Driver(Sink<String> sink) throws Exception {
    this(job(sink));
  }

  Driver(Job<?> job) {
    host = new Host(job, reply -> hear(overTheWire(reply)));
  }

  static Job<String> job(Sink<String> sink) throws Exception {
    return job(new User(setup -> sink));
  }

  static Job<String> job(SinkUnderTest<String> user) throws Exception {
    return job(new AttachedSink<>(user));
  }

  static Job<String> job(StreamUnderTest<String> user) throws Exception {
    Job<String> job = new Job<>(user, "User");
    job.hello();
    return job;
  }

  static Map<String, Object> overTheWire(Map<String, Object> message) {
    return Json.parseObject(new String(Json.toLine(message), StandardCharsets.UTF_8));
  }

  /** Keys and values alternate, and override those of a streaming job with one subtask. */
  Map<String, Object> open(Object... keys) throws InterruptedException {
    Map<String, Object> open = new HashMap<>();
    open.putAll(Map.of("subtask", 0, "parallelism", 1, "highest_parallelism", 3, "attempt", 2));
    open.putAll(Map.of("job_id", "ab".repeat(16), "endpoint", "127.0.0.1:9", "deployment", 1));
    open.putAll(Map.of("snapshot", 0, "checkpoints", true, "aligns", true, "chained", true));
    open.putAll(Map.of("submission", 1, "job_manager", 1));
    send(open, "open", keys);
    return reply();
  }

  /** Waits for the next report of this kind, and drops those before it. */
  Map<String, Object> report(String op) throws InterruptedException {
    while (true) {
      Map<String, Object> report = reports.poll(1, TimeUnit.MINUTES);
      assertNotNull(report, "no " + op);
      if (report.get("op").equals(op)) {
        return report;
      }
    }
  }

  /** Takes a checkpoint, and returns its acknowledgement. */
  Map<String, Object> checkpoint(int id) throws InterruptedException {
    call("barrier", "checkpoint", id, "snapshot", id, "kind", "checkpoint");
    return report("acknowledged");
  }

  private void hear(Map<String, Object> reply) {
    Object op = reply.get("op");
    (ANSWERS.contains(op) ? replies : reports).add(reply);
    if (QUESTIONS.contains(op)) {
      ForkJoinPool.commonPool().execute(() -> send("proceed", "answer", 0));
    }
  }

  void send(String op, Object... keys) {
    send(new HashMap<>(), op, keys);
  }

  private void send(Map<String, Object> command, String op, Object... keys) {
    command.putAll(Map.of("op", op, "operator", 1));
    for (int i = 0; i < keys.length; i += 2) {
      command.put((String) keys[i], keys[i + 1]);
    }
    host.accept(new Command(overTheWire(command)));
  }

  Map<String, Object> reply() throws InterruptedException {
    Map<String, Object> reply = replies.poll(2, TimeUnit.MINUTES);
    assertNotNull(reply, "no reply");
    return reply;
  }

  Map<String, Object> expect(String answer, String op, Object... keys) throws InterruptedException {
    send(op, keys);
    Map<String, Object> reply = reply();
    assertEquals(answer, reply.get("op"), reply.toString());
    return reply;
  }

  Map<String, Object> call(String op, Object... keys) throws InterruptedException {
    return expect("returned", op, keys);
  }

  void write(String id) throws InterruptedException {
    call("write", "row", "{\"id\": \"" + id + "\"}");
  }

  Map<String, Object> close() throws InterruptedException {
    return expect("closed", "close");
  }
}
