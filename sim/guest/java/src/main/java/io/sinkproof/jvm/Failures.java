package io.sinkproof.jvm;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.net.http.HttpTimeoutException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.stream.Stream;

/** Describes exceptions, without the {@link Secrets} in them. */
public final class Failures {
  private static final int MAX_CAUSES = 32;

  private Failures() {}

  /** Returns the exception and its causes, outermost first. */
  static List<Throwable> causes(Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
        .limit(MAX_CAUSES)
        .toList();
  }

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
    return String.join(" ", Secrets.mask(text).lines().map(String::strip).toList());
  }

  /** Returns whether it was caused by a connection that could not be made or used. */
  public static boolean isOfNetwork(Throwable failure) {
    Throwable cause = failure;
    for (int i = 0; i < MAX_CAUSES && cause != null; i++) {
      if (cause instanceof SocketException
          || cause instanceof SocketTimeoutException
          || cause instanceof UnknownHostException
          || cause instanceof HttpTimeoutException) {
        return true;
      }
      cause = cause.getCause();
    }
    return false;
  }

  /** Returns whether its root cause is a slip of the code, and not a refusal with a reason. */
  static boolean isAccidental(Throwable failure) {
    List<Throwable> causes = causes(failure);
    Throwable root = causes.get(causes.size() - 1);
    boolean isPrecondition =
        root instanceof IllegalArgumentException || root instanceof IllegalStateException;
    return root instanceof ClassCastException
        || root instanceof NullPointerException
        || root instanceof IndexOutOfBoundsException
        || root instanceof ArithmeticException
        || root instanceof ArrayStoreException
        || root instanceof NoSuchElementException
        || root instanceof NumberFormatException
        || isPrecondition && root.getMessage() == null;
  }

  /** Returns the keys that the protocol has for an exception. The caller may add others. */
  public static Map<String, Object> describe(Throwable failure) {
    Map<String, Object> keys = new HashMap<>();
    keys.put("type", failure.getClass().getName());
    keys.put("exception", summary(failure));
    keys.put("stack", stack(failure));
    Linkage.advice(failure).ifPresent(advice -> keys.put("advice", advice));
    if (Linkage.isError(failure)) {
      keys.put("linkage", true);
    }
    if (isAccidental(failure)) {
      keys.put("accidental", true);
    }
    return keys;
  }

  public static String stack(Throwable failure) {
    StringWriter text = new StringWriter();
    failure.printStackTrace(new PrintWriter(text));
    return Secrets.mask(text.toString());
  }
}
