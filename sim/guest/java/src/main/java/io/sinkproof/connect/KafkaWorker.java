package io.sinkproof.connect;

import io.sinkproof.jvm.Failures;
import java.lang.reflect.Field;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.connect.connector.Connector;
import org.apache.kafka.connect.connector.policy.AllConnectorClientConfigOverridePolicy;
import org.apache.kafka.connect.runtime.Herder;
import org.apache.kafka.connect.runtime.TargetState;
import org.apache.kafka.connect.runtime.TaskStatus;
import org.apache.kafka.connect.runtime.Worker;
import org.apache.kafka.connect.runtime.isolation.LoaderSwap;
import org.apache.kafka.connect.sink.SinkConnectorContext;
import org.apache.kafka.connect.storage.ClusterConfigState;
import org.apache.kafka.connect.storage.OffsetBackingStore;
import org.apache.kafka.connect.util.ConnectorTaskId;

/** Starts and stops Kafka's own Worker with one task, as its herder would. */
@SuppressWarnings("try") // A LoaderSwap is only there to be closed.
final class KafkaWorker {
  /** The id names an MBean, so it must be unique in the process. */
  private static final AtomicLong IDS = new AtomicLong();

  private final Deployment deployment;
  private final Map<String, String> config;
  private final ConnectorTaskId id;
  private Connector connector;
  private Worker worker;
  private boolean hasTask;

  KafkaWorker(Deployment deployment, Map<String, String> config, int task) {
    this.deployment = deployment;
    this.config = config;
    id = new ConnectorTaskId(config.get("name"), task);
  }

  /** Returns the settings of the tasks. */
  List<Map<String, String>> startConnector(
      Map<String, ?> options, int tasksMax, Consumer<Throwable> onError) {
    connector = deployment.placement().newConnector(options);
    try (LoaderSwap swap = withConnectorLoader()) {
      connector.initialize(listener(SinkConnectorContext.class, "raiseError", onError));
      connector.start(new HashMap<>(config));
      List<Map<String, String>> tasks = new ArrayList<>();
      for (Map<String, String> given : connector.taskConfigs(tasksMax)) {
        Map<String, String> task = new HashMap<>(given);
        task.put("task.class", connector.taskClass().getName());
        List.of("topics", "topics.regex").stream()
            .filter(config::containsKey)
            .forEach(key -> task.put(key, config.get(key)));
        tasks.add(task);
      }
      return tasks;
    }
  }

  void startTask(List<Map<String, String>> tasks, long flushInterval, Consumer<Throwable> onFailure)
      throws ReflectiveOperationException {
    worker =
        new Worker(
            "worker-" + IDS.incrementAndGet(),
            Time.SYSTEM,
            deployment.plugins,
            deployment.workerConfig(flushInterval),
            Hooks.proxyWithoutEffect(OffsetBackingStore.class),
            new AllConnectorClientConfigOverridePolicy());
    Field herder = Worker.class.getDeclaredField("herder");
    herder.setAccessible(true);
    herder.set(worker, Hooks.proxyWithoutEffect(Herder.class));
    worker.start();
    Map<String, String> own = tasks.get(id.task());
    String name = id.connector();
    ClusterConfigState state =
        new ClusterConfigState(
            0,
            null,
            Map.of(name, tasks.size()),
            Map.of(name, config),
            Map.of(name, TargetState.STARTED),
            Map.of(id, own),
            Map.of(),
            Map.of(),
            Map.of(),
            Set.of(),
            Set.of());
    TaskStatus.Listener status = listener(TaskStatus.Listener.class, "onFailure", onFailure);
    hasTask = worker.startSinkTask(id, state, config, own, status, TargetState.STARTED);
  }

  void setState(TargetState state) {
    worker.setTargetState(id.connector(), state, (error, result) -> {});
  }

  /** Returns whether there was a task. After the graceful timeout, its thread may still run. */
  boolean stopTask() {
    if (hasTask) {
      worker.stopAndAwaitTask(id);
    }
    return hasTask;
  }

  void stop() {
    if (worker != null) {
      worker.stop();
    }
    if (connector != null) {
      try (LoaderSwap swap = withConnectorLoader()) {
        connector.stop();
      } catch (RuntimeException e) {
        System.err.println("Connector.stop threw " + Failures.summary(e)); // Kafka only logs it.
      }
    }
  }

  private LoaderSwap withConnectorLoader() {
    return deployment.plugins.withClassLoader(connector.getClass().getClassLoader());
  }

  /** Implements an interface of which only one method matters. Its last argument is an error. */
  private static <T> T listener(Class<T> type, String name, Consumer<Throwable> onError) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> {
              if (method.getName().equals(name)) {
                onError.accept((Throwable) arguments[arguments.length - 1]);
              }
              return null;
            }));
  }
}
