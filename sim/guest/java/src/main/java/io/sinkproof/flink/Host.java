package io.sinkproof.flink;

import io.sinkproof.jvm.Command;
import io.sinkproof.jvm.Routes;
import io.sinkproof.jvm.Seeds;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/** Passes each command to its slot, which the protocol calls an operator. */
final class Host {
  private final Job<?> job;
  private final Consumer<Map<String, Object>> replies;
  private final Map<Long, Slot> operators = new HashMap<>();
  private final Map<Long, ThreadGroup> groups = new HashMap<>();
  private final UserCode userCode = new UserCode();

  Host(Job<?> job, Consumer<Map<String, Object>> replies) {
    this.job = job;
    this.replies = replies;
  }

  /** Never waits for the sink. */
  synchronized void accept(Command command) {
    if (command.op().equals("run")) {
      Seeds.restart(Long.parseUnsignedLong(command.text("seed")));
      job.reset();
      if (job.user() instanceof Planned<?> sql) {
        sql.forgetRun();
      }
      StateHolders.clear();
      return;
    }
    if (command.op().equals("end_job")) {
      job.closeJobManager();
      return;
    }
    if (command.op().equals("export")) {
      replies.accept(job.export(command));
      return;
    }
    if (command.op().equals("import")) {
      job.accept(command);
      return;
    }
    if (command.op().equals("holders")) {
      replies.accept(StateHolders.find(command));
      return;
    }
    long number = command.number("operator");
    if (command.op().equals("open") && !operators.containsKey(number)) {
      operators.put(number, start(number, command));
    }
    Slot operator = operators.get(number);
    if (operator == null) {
      if (!command.op().equals("kill") && !command.op().equals("proceed")) {
        throw new IllegalArgumentException(command.op() + " for the unknown operator " + number);
      }
      return;
    }
    switch (command.op()) {
      case "close" -> operator.stop(false, command.flag("ends_job"));
      case "kill" -> operator.stop(true, false);
      default -> operator.submit(command);
    }
  }

  private Slot start(long number, Command open) {
    Routes.enter(open.text("endpoint"));
    ThreadGroup group = groups.computeIfAbsent(number, key -> new ThreadGroup("operator " + key));
    return new Slot(job, open, userCode, group, reply -> forward(number, reply));
  }

  private void forward(long number, Map<String, Object> reply) {
    Map<String, Object> addressed = new HashMap<>(reply);
    addressed.put("operator", number);
    if (reply.get("op").equals("closed")) {
      synchronized (this) {
        operators.remove(number);
      }
    }
    replies.accept(addressed);
  }
}
