package io.sinkproof.jvm;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sinkproof.jvm.coverage.Sources;
import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.StackWalker.StackFrame;
import java.lang.instrument.Instrumentation;
import java.net.http.HttpRequest;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * Records the lines of a worker that send requests, hand rows to a client, and acknowledge them.
 * The other side is sim/worker/call_log.h, which describes the format.
 */
public final class WorkerCalls {
  private static final int FRAMES_MAX = 6;
  private static final String FRAMEWORK = "org.springframework.";
  private static final List<String> LIBRARIES =
      List.of(
          "java.",
          "javax.",
          "jdk.",
          "sun.",
          "com.sun.",
          "kotlin",
          "scala.",
          "com.google.",
          "com.mysql.",
          "com.zaxxer.",
          "io.grpc.",
          "io.micrometer.",
          "io.netty.",
          "io.opencensus.",
          "io.opentelemetry.",
          "io.sinkproof.flink.",
          "io.sinkproof.jvm.",
          "org.apache.",
          "org.hibernate.",
          "org.jooq.",
          "org.mariadb.",
          "org.postgresql.",
          FRAMEWORK,
          "reactor.");
  private static final String LOG = System.getenv("SINKPROOF_CALLS");
  private static final Map<String, String> FILES = new ConcurrentHashMap<>();
  private static final File OUTPUT = new File("/proc/self/fd/2");

  private static volatile long printed;

  private WorkerCalls() {}

  static void install(Instrumentation jvm) {
    if (LOG != null) {
      jvm.addTransformer(new WorkerCallPatcher());
    }
  }

  /** Called with the MethodDescriptor of a new gRPC call. */
  public static void grpc(Object method) {
    note("/" + get(method, "getFullMethodName"));
  }

  /** Called with an HttpRequest of Google's client. */
  public static void http(Object request) {
    note(String.valueOf(get(get(request, "getUrl"), "getRawPath")));
  }

  /** Called with an HttpRequest of the JDK's client. */
  static void jdkHttp(Object request) {
    if (request instanceof HttpRequest sent) {
      note(sent.uri().getRawPath());
    }
  }

  /** Called with a request's path, or with the role of another call. */
  public static void note(String what) {
    StringBuilder line = new StringBuilder();
    long size = OUTPUT.length();
    if (size != printed) {
      printed = size;
      line.append("printed\t").append(size).append('\n');
    }
    line.append(what).append('\t');
    // If a framework makes the consumer, the line that started the framework says nothing about it.
    Predicate<StackFrame> counts =
        frame -> !what.equals("read") || !frame.getClassName().startsWith(FRAMEWORK);
    List<StackFrame> frames =
        StackWalker.getInstance()
            .walk(
                all ->
                    all.takeWhile(counts).filter(WorkerCalls::isOwn).limit(FRAMES_MAX).toList());
    for (StackFrame frame : frames) {
      line.append('\t').append(fileOf(frame)).append(':').append(frame.getLineNumber());
      line.append(" (").append(frame.getMethodName()).append(')');
    }
    try (OutputStream log = new FileOutputStream(LOG, true)) {
      log.write(line.append('\n').toString().getBytes(UTF_8));
    } catch (IOException e) {
      // A missing line must not change what the worker does.
    }
  }

  private static Object get(Object owner, String getter) {
    try {
      return owner == null ? null : owner.getClass().getMethod(getter).invoke(owner);
    } catch (ReflectiveOperationException e) {
      return null;
    }
  }

  private static boolean isOwn(StackFrame frame) {
    for (String library : LIBRARIES) {
      if (frame.getClassName().startsWith(library)) {
        return false;
      }
    }
    return frame.getFileName() != null && frame.getLineNumber() > 0;
  }

  private static String fileOf(StackFrame frame) {
    String file = FILES.get(frame.getClassName());
    if (file == null) {
      file = Sources.of(frame.getClassName().replace('.', '/'), frame.getFileName());
      FILES.put(frame.getClassName(), file);
    }
    return file;
  }
}
