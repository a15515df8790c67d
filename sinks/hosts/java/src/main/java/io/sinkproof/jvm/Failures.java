package io.sinkproof.jvm;

import java.io.PrintWriter;
import java.io.StringWriter;

/** Describes exceptions. */
public final class Failures {
  private static final int MAX_CAUSES = 32;

  private Failures() {}

  /** Returns the class and message on one line, and the root cause if the message omits it. */
  public static String summary(Throwable failure) {
    Throwable root = failure;
    for (int i = 0; i < MAX_CAUSES && root.getCause() != null; i++) {
      root = root.getCause();
    }
    String text = failure.toString();
    if (!text.contains(root.toString())) {
      text += "; caused by " + root;
    }
    return String.join(" ", text.lines().map(String::strip).toList());
  }

  public static String stack(Throwable failure) {
    StringWriter text = new StringWriter();
    failure.printStackTrace(new PrintWriter(text));
    return text.toString();
  }
}
