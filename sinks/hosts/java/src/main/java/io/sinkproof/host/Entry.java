package io.sinkproof.host;

import io.sinkproof.SinkUnderTest;
import io.sinkproof.StreamUnderTest;
import io.sinkproof.sql.SqlFile;
import java.io.IOException;
import java.util.Map;
import java.util.function.Consumer;

/** What the user has named, in the form in which the host runs it. */
interface Entry {
  /** Returns the protocol's first line. */
  Map<String, Object> hello() throws Exception;

  /** Forgets the last run. */
  void reset();

  /** Creates what an {@code open} command asks for. Its threads belong to the group. */
  Attempt create(
      Command open, UserCode userCode, ThreadGroup group, Consumer<Map<String, Object>> replies);

  static Entry load(String className) throws Refusal, ReflectiveOperationException, IOException {
    FlinkVersions.requireSupported();
    if (Agent.instrumentation() != null) {
      CallPatcher.install(Agent.instrumentation());
    }
    if (className.endsWith(".sql")) {
      Planned<?> sql = SqlFile.load(className);
      return new Job<>(sql, sql.name());
    }
    Class<?> type;
    try {
      type = Class.forName(className);
    } catch (ClassNotFoundException e) {
      throw new Refusal("the class path has no class " + className);
    }
    if (!SinkUnderTest.class.isAssignableFrom(type)
        && !StreamUnderTest.class.isAssignableFrom(type)) {
      throw new Refusal(
          className + " does not implement io.sinkproof.SinkUnderTest or StreamUnderTest");
    }
    Object user;
    try {
      user = type.getConstructor().newInstance();
    } catch (NoSuchMethodException | IllegalAccessException | InstantiationException e) {
      throw new Refusal(className + " must be public, with a public constructor without arguments");
    }
    if (user instanceof StreamUnderTest<?> stream) {
      return new Job<>(stream, type.getSimpleName());
    }
    Subject<?> subject = new Subject<>((SinkUnderTest<?>) user);
    return prefersTasks() ? subject.onTasks() : subject;
  }

  private static boolean prefersTasks() {
    return "1".equals(System.getenv("SINKPROOF_FLINK_TASKS"));
  }
}
