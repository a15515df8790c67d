package io.sinkproof.jvm;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;

/** Appends the host's commands to the file that the property sinkproof.commands names, if any. */
public final class CommandLog {
  private static final String FILE = System.getProperty("sinkproof.commands");

  private CommandLog() {}

  /** Writes a line of JSON. */
  public static synchronized void add(Map<String, Object> keys) {
    if (FILE == null) {
      return;
    }
    try (FileOutputStream file = new FileOutputStream(FILE, true)) {
      file.write(Json.toLine(keys));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
