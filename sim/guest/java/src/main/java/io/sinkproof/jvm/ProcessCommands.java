package io.sinkproof.jvm;

import io.sinkproof.jvm.quirks.BigQueryQuirks;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The commands that concern the whole process and no operator. */
public final class ProcessCommands {
  private static final String GROUP_PREFIX = "operator ";
  private static final String IDLE_TASK = "processMailsWhenDefaultActionUnavailable";

  /** The packages below an engine's, such as its file system, act for the sink. */
  private static final Pattern HOST_CLASS =
      Pattern.compile("io\\.sinkproof\\.(jvm\\..*|(flink|connect)\\.[^.]*)");

  /** By the name of the operator's thread group. */
  private static final Map<String, Command> OPENS = new ConcurrentHashMap<>();

  private final Consumer<Map<String, Object>> replies;
  private final Set<String> lapses = new ConcurrentSkipListSet<>();

  /** Must precede the loading of the sink's classes. */
  public ProcessCommands(OwnCode own, Consumer<Map<String, Object>> replies) {
    this.replies = replies;
    LocalSteps.connect(replies);
    if (Agent.instrumentation() != null) {
      CallSites.install(Agent.instrumentation());
      boolean countsLines = System.getenv("SINKPROOF_COVERAGE") != null;
      Agent.instrumentation().addTransformer(new OwnCodePatcher(own, countsLines, lapses::add));
    }
  }

  /** Adds the keys that announce these commands to the first line, and leaves others alone. */
  public static Map<String, Object> announce(Map<String, Object> line) {
    if (!"hello".equals(line.get("op"))) {
      return line;
    }
    Map<String, Object> extended = new LinkedHashMap<>(line);
    extended.put("reload", Agent.instrumentation() != null);
    extended.put("stacks", true);
    extended.put("census", true);
    extended.put("memory", Agent.instrumentation() != null);
    return extended;
  }

  /** Returns the command that opened the calling thread's operator, or one without keys. */
  static Command currentOpen() {
    String group = Thread.currentThread().getThreadGroup().getName();
    return OPENS.getOrDefault(group, new Command(Map.of()));
  }

  /** Returns whether the command needs nothing else. */
  public boolean accept(Command command) {
    if (command.op().equals("open")) {
      OPENS.put(GROUP_PREFIX + command.number("operator"), command);
    }
    if (command.op().equals("local_step")) {
      LocalSteps.answer(command.flag("fails"));
      return true;
    }
    if (command.op().equals("memory")) {
      replies.accept(Memory.count());
      return true;
    }
    if (command.op().equals("census")) {
      Memory.forgetEnded();
      replies.accept(Census.take());
      return true;
    }
    if (command.op().equals("stacks")) {
      replies.accept(Map.of("op", "stacks", "stacks", stacks()));
      return true;
    }
    if (command.flag("call_sites")) {
      CallSites.connect(replies);
    }
    if (command.op().equals("run") || command.op().equals("reload")) {
      Census.beginRun();
      Machine.move(command);
      StaticFields.discard(this::note);
      LeakedTasks.cancel(StaticFieldPatcher::isOwn);
      BigQueryQuirks.clearCaches();
      lapses.forEach(this::note);
    }
    return command.op().equals("reload");
  }

  private void note(String text) {
    replies.accept(Map.of("op", "note", "text", text));
  }

  /** An operator's thread is the one of its group that runs the host's code. */
  private static Map<String, Object> stacks() {
    Map<String, Object> stacks = new HashMap<>();
    Thread.getAllStackTraces()
        .forEach(
            (thread, frames) -> {
              ThreadGroup group = thread.getThreadGroup();
              String text = inSink(Arrays.asList(frames));
              if (group != null && group.getName().startsWith(GROUP_PREFIX) && !text.isEmpty()) {
                String number = group.getName().substring(GROUP_PREFIX.length());
                stacks.put(number, thread.getName() + "\n" + text);
              }
            });
    return stacks;
  }

  /** Returns the frames from the JDK's waiting method to the host's call, or "" if it made none. */
  private static String inSink(List<StackTraceElement> frames) {
    int first = 0;
    while (first < frames.size() && (isJdk(frames.get(first)) || isHost(frames.get(first)))) {
      first++;
    }
    int end = first;
    while (end < frames.size() && !isHost(frames.get(end))) {
      end++;
    }
    List<StackTraceElement> top = frames.subList(first, Math.min(first + 2, end));
    if (end == frames.size() || top.stream().anyMatch(f -> f.getMethodName().equals(IDLE_TASK))) {
      return "";
    }
    return frames.subList(Math.max(first - 1, 0), end).stream()
        .map(frame -> "\tat " + frame.toString().replace("app//", "") + "\n")
        .collect(Collectors.joining());
  }

  private static boolean isJdk(StackTraceElement frame) {
    return frame.getModuleName() != null;
  }

  private static boolean isHost(StackTraceElement frame) {
    return HOST_CLASS.matcher(frame.getClassName()).matches();
  }
}
