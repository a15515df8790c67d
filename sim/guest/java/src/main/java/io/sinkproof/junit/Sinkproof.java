package io.sinkproof.junit;

import io.sinkproof.SinkUnderTest;
import io.sinkproof.StreamUnderTest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Runs sinkproof from a test. The program is named by the system property {@code sinkproof} or the
 * variable {@code SINKPROOF}, or else found in PATH.
 */
public final class Sinkproof {
  private static final int VIOLATION = 1;
  private static final String PROGRESS = "sinkproof: progress: ";
  private static final long POLL_MS = 200;
  private static final Path CONFIG = Path.of("sinkproof.yaml");

  private Sinkproof() {}

  /**
   * Runs {@code sinkproof check} with the test's own class path and JVM, and returns its report.
   * Progress goes to standard error, and the report of a violation links to its diagram. If the
   * class is the target of a check in sinkproof.yaml, that check's settings, variables and accepted
   * findings apply.
   *
   * @param flags further arguments, such as {@code "--seeds", "1-200"}
   * @throws AssertionError with the report, if the sink breaks its guarantee
   * @throws IllegalStateException if sinkproof reaches no verdict
   */
  public static String check(Class<? extends SinkUnderTest<?>> sink, String... flags)
      throws InterruptedException {
    return run(sink, flags);
  }

  /** Does the same as {@link #check} for operators on a DataStream. */
  public static String checkStream(Class<? extends StreamUnderTest<?>> stream, String... flags)
      throws InterruptedException {
    return run(stream, flags);
  }

  /**
   * Does the same as {@link #check} for a whole Flink job. The test's class path needs
   * flink-clients.
   *
   * @param job the class with the job's main method
   * @param flags such as {@code "--records", "rows.jsonl"}; the job's own arguments follow {@code
   *     "--"}
   */
  public static String checkJob(Class<?> job, String... flags) throws InterruptedException {
    return run(job, Stream.concat(Stream.of("--run"), Stream.of(flags)).toArray(String[]::new));
  }

  /**
   * Runs checks of the project's sinkproof.yaml as they are written there, and returns their
   * report. The exceptions are those of {@link #check}.
   *
   * @param arguments names of checks, and flags; without a name, all checks run
   */
  public static String checkProject(String... arguments) throws InterruptedException {
    return judge(command(Stream.concat(Stream.of("check"), Stream.of(arguments)).toList()));
  }

  private static boolean isTargetOfProject(Class<?> sink) {
    Pattern target =
        Pattern.compile(
            "^[^#\\n]*\\btarget: *[\"']?" + Pattern.quote(sink.getName()) + "(?![\\w.$])",
            Pattern.MULTILINE);
    try {
      return Files.exists(CONFIG)
          && target.matcher(Files.readString(CONFIG, StandardCharsets.ISO_8859_1)).find();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String run(Class<?> sink, String... flags) throws InterruptedException {
    // Surefire hides the real class path behind a jar that has only a manifest.
    String classPath =
        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
    ProcessBuilder command = command(List.of("check", sink.getName(), "--classpath", classPath));
    if (isTargetOfProject(sink) && !List.of(flags).contains("--")) {
      command.command().add("--config=" + CONFIG);
    } else if (valueOf("--html", flags, null) == null) {
      String folder = valueOf("--out", flags, "sinkproof-failures");
      command.command().add("--html=" + Path.of(folder, sink.getSimpleName() + ".html"));
    }
    command.command().addAll(List.of(flags));
    return judge(command);
  }

  private static String judge(ProcessBuilder command) throws InterruptedException {
    command.environment().put("SINKPROOF_PROGRESS", "1");
    // The log of a build may be all that its reader has.
    command.environment().putIfAbsent("SINKPROOF_REPORT", "long");
    command.environment().put("JAVA_HOME", System.getProperty("java.home"));
    try {
      Path output = Files.createTempFile("sinkproof-", ".log");
      try {
        int status = waitFor(start(command.redirectOutput(output.toFile())), output);
        return verdict(status, String.join("\n", linesOf(output, false)) + "\n");
      } finally {
        Files.delete(output);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static ProcessBuilder command(List<String> arguments) {
    String program = System.getProperty("sinkproof", System.getenv("SINKPROOF"));
    List<String> words = new ArrayList<>();
    words.add(program == null || program.isEmpty() ? "sinkproof" : program);
    words.addAll(arguments);
    return new ProcessBuilder(words).redirectErrorStream(true);
  }

  static Process start(ProcessBuilder command) {
    try {
      return command.start();
    } catch (IOException e) {
      throw new IllegalStateException(
          "cannot run " + command.command().get(0) + "; put sinkproof in PATH or set SINKPROOF", e);
    }
  }

  private static String valueOf(String flag, String[] flags, String otherwise) {
    for (int i = 0; i < flags.length; i++) {
      if (flags[i].startsWith(flag + "=")) {
        return flags[i].substring(flag.length() + 1);
      } else if (flags[i].equals(flag) && i + 1 < flags.length) {
        return flags[i + 1];
      }
    }
    return otherwise;
  }

  /** Returns the whole lines that do or do not report progress. */
  private static List<String> linesOf(Path output, boolean ofProgress) throws IOException {
    String text = new String(Files.readAllBytes(output), StandardCharsets.UTF_8);
    String whole = ofProgress ? text.substring(0, text.lastIndexOf('\n') + 1) : text;
    return whole.lines().filter(line -> line.startsWith(PROGRESS) == ofProgress).toList();
  }

  /** Polls a file, because a read from a pipe cannot be interrupted by a test's timeout. */
  private static int waitFor(Process process, Path output)
      throws IOException, InterruptedException {
    try {
      int shown = 0;
      for (boolean hasEnded = false; !hasEnded; ) {
        hasEnded = process.waitFor(POLL_MS, TimeUnit.MILLISECONDS);
        List<String> progress = linesOf(output, true);
        progress.subList(shown, progress.size()).forEach(System.err::println);
        shown = progress.size();
      }
      return process.exitValue();
    } finally {
      process.destroy();
    }
  }

  private static String verdict(int status, String report) {
    // A wrapper that crashes has this status too, but writes no verdict.
    if (status == VIOLATION && report.lines().anyMatch(line -> line.startsWith("check/"))) {
      throw new AssertionError("sinkproof found a violation\n" + report);
    }
    if (status != 0) {
      throw new IllegalStateException("sinkproof ended with status " + status + "\n" + report);
    }
    return report;
  }
}
