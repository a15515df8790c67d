package io.sinkproof.flink.sql;

import io.sinkproof.jvm.Refusal;
import io.sinkproof.jvm.UserFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * A file of a job, with line feeds and without a byte order mark.
 *
 * @param name for messages; empty if the job has no other file
 */
record Source(String name, String text) {
  private static final int MEBIBYTES_MAX = 16;

  /** Takes a file, a folder, or several of them with commas between. */
  static List<Path> pathsOf(String job) throws Refusal {
    List<Path> paths = new ArrayList<>();
    for (String part : Files.exists(Path.of(job)) ? new String[] {job} : job.split(",")) {
      if (!Files.isDirectory(Path.of(part))) {
        paths.add(Path.of(part));
        continue;
      }
      try (Stream<Path> all = Files.walk(Path.of(part))) {
        Path folder = Path.of(part);
        all.filter(path -> Files.isRegularFile(path) && hasEnding(path.toString()))
            .filter(path -> !("/" + folder.relativize(path)).contains("/."))
            .sorted()
            .forEach(paths::add);
      } catch (IOException | UncheckedIOException e) {
        throw new Refusal(part + ": the folder cannot be read: " + e.getMessage());
      }
    }
    return paths.stream().distinct().toList();
  }

  static boolean hasEnding(String name) {
    return name.toLowerCase(Locale.ROOT).endsWith(".sql");
  }

  static Source read(Path path, String name) throws Refusal {
    Source empty = new Source(name, "");
    try {
      return decode(name, UserFiles.read(path, MEBIBYTES_MAX));
    } catch (NoSuchFileException e) {
      throw new Refusal(empty.prefix() + "there is no such file");
    } catch (IOException e) {
      throw new Refusal(empty.prefix() + "the file cannot be read: " + e);
    }
  }

  static Source decode(String name, byte[] bytes) throws Refusal {
    return new Source(name, UserFiles.decode(new Source(name, "").prefix(), bytes));
  }

  /** Returns what a message about this file starts with. */
  String prefix() {
    return name.isEmpty() ? "" : name + ": ";
  }
}
