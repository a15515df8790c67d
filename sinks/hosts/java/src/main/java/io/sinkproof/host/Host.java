package io.sinkproof.host;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/** Passes each command to its operator. */
final class Host {
  private final Subject<?> subject;
  private final Consumer<Map<String, Object>> replies;
  private final Map<Long, Operator> operators = new HashMap<>();
  private final Map<Long, ThreadGroup> groups = new HashMap<>();
  private final UserCode userCode = new UserCode();

  Host(Subject<?> subject, Consumer<Map<String, Object>> replies) {
    this.subject = subject;
    this.replies = replies;
  }

  /** Never waits for the sink. */
  synchronized void accept(Command command) {
    if (command.op().equals("run")) {
      Seeds.restart(Long.parseUnsignedLong(command.text("seed")));
      return;
    }
    long number = command.number("operator");
    if (command.op().equals("open") && !operators.containsKey(number)) {
      operators.put(number, start(number, command));
    }
    Operator operator = operators.get(number);
    if (operator == null) {
      if (!command.op().equals("kill")) {
        throw new IllegalArgumentException(command.op() + " for the unknown operator " + number);
      }
      return;
    }
    switch (command.op()) {
      case "close" -> operator.stop(false);
      case "kill" -> operator.stop(true);
      default -> operator.submit(command);
    }
  }

  private Operator start(long number, Command open) {
    Routes.enter(open.text("endpoint"));
    Mailbox mailbox = new Mailbox();
    TaskContext context = new TaskContext(open, subject, mailbox, userCode);
    Role role =
        open.text("role").equals("writer")
            ? new WriterRole<>(subject, context)
            : new CommitterRole<>(subject, context);
    ThreadGroup group = groups.computeIfAbsent(number, key -> new ThreadGroup("operator " + key));
    Operator operator = new Operator(role, context, group, reply -> forward(number, reply));
    operator.start();
    return operator;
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
