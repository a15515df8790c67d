package io.sinkproof.connect;

import io.sinkproof.Setup;
import io.sinkproof.connect.Encoder.Change;
import io.sinkproof.jvm.Command;
import io.sinkproof.jvm.Failures;
import io.sinkproof.jvm.Json;
import io.sinkproof.jvm.Refusal;
import io.sinkproof.jvm.Seeds;
import io.sinkproof.jvm.Unsupported;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.apache.kafka.connect.runtime.TargetState;
import org.apache.kafka.connect.runtime.errors.Stage;
import org.apache.kafka.connect.sink.SinkTask;

/** One attempt of a worker with one task. It has one endpoint, and it crashes as a whole. */
final class TaskWorker {
  private static final InheritableThreadLocal<TaskWorker> CURRENT = new InheritableThreadLocal<>();
  private static final long INTERRUPT_INTERVAL_MS = 120_000;

  private final Deployment deployment;
  private final Command open;
  private final Consumer<Map<String, Object>> replies;
  private final Link link;
  private final BlockingQueue<Command> controls = new LinkedBlockingQueue<>();
  private final CompletableFuture<Void> stopped = new CompletableFuture<>();
  private final Set<Offset> polled = new LinkedHashSet<>(); // Since the last put. Guards itself.
  private volatile Map<String, String> config;
  private volatile ScriptedConsumer consumer;
  private volatile boolean hasFailed;

  TaskWorker(Deployment deployment, Command open, Consumer<Map<String, Object>> replies) {
    this.deployment = deployment;
    this.open = open;
    this.replies = replies;
    link = new Link(replies);
  }

  /** Returns the worker that the calling thread belongs to. */
  static TaskWorker current() {
    return CURRENT.get();
  }

  @SuppressWarnings("unchecked") // The keys of a JSON object are strings.
  static List<Command> items(Command command, String key) {
    List<?> items = (List<?>) command.keys().get(key);
    return items.stream().map(it -> new Command((Map<String, Object>) it)).toList();
  }

  void start(ThreadGroup group) {
    new Thread(group, this::run, "herder-" + open.count("subtask")).start();
  }

  void accept(Command command) {
    switch (command.op()) {
      case "proceed" -> link.proceed(command);
      case "pause" -> controls.add(command);
      case "close", "kill" -> {
        if (command.op().equals("kill")) {
          link.cut();
        }
        stopped.complete(null);
        controls.add(command);
      }
      default -> consumer.receive(command);
    }
  }

  private void run() {
    CURRENT.set(this);
    KafkaWorker kafka = null;
    try {
      Setup setup = new Setup(open.text("endpoint"), open.options());
      config =
          deployment.varied(Deployment.usable(deployment.subject.config(setup)), open.options());
      consumer = new ScriptedConsumer(this, link, joinReply());
      kafka = new KafkaWorker(deployment, config, open.count("subtask"));
      startTask(kafka);
      serve(kafka);
    } catch (Throwable e) {
      fail("Connector.start", e);
    }
    stopped.join();
    if (kafka != null) {
      boolean hasTask = kafka.stopTask();
      while (hasTask && !await(consumer.closed, INTERRUPT_INTERVAL_MS)) {
        if (link.isCut()) {
          consumer.interruptTask();
        }
      }
      kafka.stop();
    }
    link.cut();
    CURRENT.remove();
    replies.accept(Map.of("op", "closed"));
  }

  /** A connector may ask for fewer tasks than it is allowed. This worker then stays idle. */
  private void startTask(KafkaWorker kafka) throws Exception {
    int count = Math.min(open.count("parallelism"), deployment.tasksMax());
    // A cluster makes the settings of all tasks once, so all workers must get the same.
    List<Map<String, String>> tasks =
        Seeds.withRepeatedDraws(
            () -> kafka.startConnector(open.options(), count, e -> fail("Connector", e)));
    if (tasks.isEmpty()) {
      throw new Refusal("the connector asks for no tasks");
    }
    link.tell(Map.of("op", "returned"));
    if (open.count("subtask") < tasks.size() && !stopped.isDone()) {
      kafka.startTask(tasks, open.number("commit_interval"), e -> fail("the worker", e));
    }
  }

  private void serve(KafkaWorker kafka) throws InterruptedException {
    for (Command next = controls.take(); next.op().equals("pause"); next = controls.take()) {
      kafka.setState(TargetState.PAUSED);
      if (!await(stopped, next.number("ms"))) {
        kafka.setState(TargetState.STARTED);
      }
    }
  }

  private Map<String, Object> joinReply() {
    Map<String, String> settings = Settings.ofConsumer(deployment.workerSettings, config);
    if (Deployment.resetsToLatest(settings)) {
      note(
          "auto.offset.reset=latest skips the records of a partition that is assigned again before"
              + " its first commit; earliest does not");
    }
    return Map.of(
        "op", "join",
        "cooperative", Deployment.COOPERATIVE.equals(open.options().get(Deployment.REBALANCE)),
        "flush_timeout", number(deployment.workerSettings, "offset.flush.timeout.ms", "5000"),
        "latest", Deployment.resetsToLatest(settings),
        "linger", deployment.plan().lingerMillis(),
        "max_poll_records", number(settings, "max.poll.records", "500"),
        "max_poll_interval", number(settings, "max.poll.interval.ms", "300000"));
  }

  private static long number(Map<String, String> settings, String key, String byDefault) {
    String text = settings.getOrDefault(key, byDefault).strip();
    if (!text.matches("[1-9]\\d{0,9}")) {
      throw new Unsupported("the setting %s is \"%s\"; allowed: 1 or more".formatted(key, text));
    }
    return Math.min(Long.parseLong(text), Integer.MAX_VALUE);
  }

  private static boolean await(CompletableFuture<?> event, long millis) {
    try {
      event.get(millis, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException e) {
      return false;
    }
    return event.isDone();
  }

  /** Reports the first failure. A gap in sinkproof is reported so that it ends the check. */
  void fail(String call, Throwable failure) {
    if (hasFailed || stopped.isDone()) {
      return;
    }
    hasFailed = true;
    // A restart would hide this, and Connect makes none.
    if (failure instanceof ScriptedConsumer.NotAssigned
        || failure.getCause() instanceof ScriptedConsumer.NotAssigned) {
      link.tell(Map.of("op", "unassigned"));
    }
    boolean isGap = failure instanceof Unsupported || failure instanceof Refusal;
    Map<String, Object> reply = Failures.describe(failure);
    reply.putAll(Map.of("op", "failed", "call", call, "origin", isGap ? "host" : "sink"));
    if (isGap) {
      reply.put("exception", failure.getMessage());
    }
    link.tell(reply);
  }

  // --- for the consumer, the task and the hooks

  void note(String text) {
    link.tell(Map.of("op", "note", "text", text));
  }

  Topics topics() {
    return deployment.plan().topics();
  }

  String deadLetterTopic() {
    return config.get("errors.deadletterqueue.topic.name").strip();
  }

  ScriptedConsumer consumer() {
    return consumer;
  }

  SinkTask observe(SinkTask own) {
    return new ObservedTask(own, this, link);
  }

  /** Lets the caller stand still, unless the worker is stopped. */
  void pause(long millis) {
    if (millis > 0) {
      await(stopped, millis);
    }
  }

  Fetched fetch(int partition, Command record) {
    Offset at = new Offset(partition, record.number("offset"));
    synchronized (polled) {
      polled.add(at);
    }
    String row = record.text("row");
    Map<String, Object> fields = Json.parseObject(row);
    Change written = record.flag("updates") ? Change.UPDATE : Change.CREATE;
    Encoder.Entry entry =
        new Encoder.Entry(
            topics().partition(partition),
            at.offset(),
            record.number("timestamp"),
            record.flag("deletes") ? Change.DELETE : written,
            row);
    try {
      Oddity oddity = Oddity.named(record.keys().get("odd"));
      var bytes = deployment.encoder().write(entry, fields, deployment.plan().style(), oddity);
      return new Fetched(this, bytes, fields.containsKey(Encoder.UNREADABLE));
    } catch (RuntimeException e) {
      throw new Unsupported("the converter cannot write a row: " + Failures.summary(e));
    }
  }

  /** The worker has filtered out what it polled and does not pass on. */
  void seeBatch(List<Offset> batch) {
    synchronized (polled) {
      batch.forEach(polled::remove);
      if (!polled.isEmpty()) {
        link.tell("skipped", polled);
        polled.clear();
      }
    }
  }

  /** What the task reports is not excused here: it must be a row that the service rejects. */
  void seeFailedRecord(Fetched record, Stage stage, Throwable failure) {
    if (!record.isUnreadable && Deployment.tolerates(config) && failure != null) {
      boolean isOfTask = stage == Stage.TASK_PUT;
      Map<String, Object> reply = Failures.describe(failure);
      String text =
          isOfTask
              ? "the task reported rows as bad, with " + reply.get("type")
              : "errors.tolerance=all dropped valid rows: " + reply.get("exception");
      reply.putAll(Map.of("op", "note", "text", text, "call", isOfTask ? "put" : "the worker"));
      link.tell(reply);
    }
    record.isValidButTolerated = stage != Stage.TASK_PUT && !record.isUnreadable;
  }

  void seeDeadLetter(Fetched record) {
    if (!record.isValidButTolerated) {
      link.tell("dead_letter", List.of(record.at()));
    }
  }
}
