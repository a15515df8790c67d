package io.sinkproof.spanner;

/** Stands in for the class of Spanner's client, and throws where that would send a request. */
final class BuiltInMetricsProvider {
  private BuiltInMetricsProvider() {}

  static boolean quickCheckIsRunningOnGcp() {
    throw new AssertionError("asked the metadata server");
  }

  static String detectClientLocation() {
    throw new AssertionError("asked the metadata server");
  }

  static String other() {
    return "kept";
  }
}
