package io.sinkproof.connect;

import io.sinkproof.jvm.Command;
import io.sinkproof.jvm.Routes;
import io.sinkproof.jvm.Seeds;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** Passes each command to its worker, which the protocol calls an operator. */
final class Host {
  private final Deployment deployment;
  private final Consumer<Map<String, Object>> replies;
  private final Map<Long, TaskWorker> workers = new ConcurrentHashMap<>();
  private final Map<Long, ThreadGroup> groups = new HashMap<>();

  Host(Deployment deployment, Consumer<Map<String, Object>> replies) {
    this.deployment = deployment;
    this.replies = replies;
  }

  /** Never waits for the connector. */
  void accept(Command command) {
    if (command.op().equals("run")) {
      Seeds.restart(Long.parseUnsignedLong(command.text("seed")));
      return;
    }
    long number = command.number("operator");
    if (command.op().equals("open")) {
      Routes.enter(command.text("endpoint"));
      TaskWorker worker = new TaskWorker(deployment, command, reply -> forward(number, reply));
      workers.put(number, worker);
      worker.start(groups.computeIfAbsent(number, key -> new ThreadGroup("operator " + key)));
      return;
    }
    TaskWorker worker = workers.get(number);
    if (worker != null) { // Otherwise the command has crossed the reply `closed`.
      worker.accept(command);
    }
  }

  private void forward(long number, Map<String, Object> reply) {
    Map<String, Object> addressed = new HashMap<>(reply);
    addressed.put("operator", number);
    if (reply.get("op").equals("closed")) {
      workers.remove(number);
    }
    replies.accept(addressed);
  }
}
