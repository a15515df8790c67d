package io.sinkproof.jvm;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;

/**
 * Stops the program for a JDWP debugger, at the first line of its own code that runs once a stop is
 * due. The other side is sim/process/debugger/attendant.h.
 *
 * <p>A JVM has no instruction that enters a debugger. So the thread tells its line, and then jumps
 * back to the start of that line until a breakpoint there has stopped it.
 */
final class Stops {
  private static final String FOLDER = System.getenv("SINKPROOF_DEBUG");
  private static final File DUE = new File(FOLDER, "due");
  private static final File HELD = new File(FOLDER, "held");

  private static volatile boolean isHeld;
  private static volatile boolean isOver;

  private Stops() {}

  /** The shim implements it, and lets no other thread of the program run meanwhile. */
  private static native boolean pause();

  /** Called by patched code, with the fields that describe its line. */
  static boolean mustRepeat(String line) {
    if (isOver) {
      return false;
    }
    if (isHeld) {
      isOver = pause() || !HELD.exists();
    } else if (DUE.exists() && DUE.renameTo(HELD)) {
      isHeld = true;
      pause(); // An earlier stop does not count.
      announce(line);
    }
    return isHeld && !isOver;
  }

  private static void announce(String line) {
    String event = String.join("\t", "Sjava", line, System.getProperty("java.home"));
    try (OutputStream events = new FileOutputStream(new File(FOLDER, "events"), true)) {
      events.write(event.concat("\0").getBytes(UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
