package io.sinkproof.jvm;

import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Recognizes the exceptions of a wrong class path, and says how to correct it. */
public final class Linkage {
  private static final Pattern CLASS = Pattern.compile("(?:[a-z]\\w*\\.)+[A-Z][\\w$]*");
  private static final Pattern NO_DRIVER = Pattern.compile("No suitable driver found for (.*)");

  /** Flink's own packages, which every installation has. */
  private static final Pattern OF_FLINK =
      Pattern.compile(
          "org\\.apache\\.flink\\.(api|core|runtime|shaded|util|configuration|metrics"
              + "|table\\.(connector|data|factories|sinks|sources|types|utils|catalog(?!\\.hive))"
              + "|streaming\\.(api|runtime))\\..*");

  /** {@code names} is a pattern for the start of a class's name or of a JDBC URL. */
  private record Library(String names, String artifact) {}

  private static final List<Library> LIBRARIES =
      List.of(
          new Library("org.postgresql|jdbc:postgresql", "org.postgresql:postgresql"),
          new Library("com.mysql|jdbc:mysql", "com.mysql:mysql-connector-j"),
          new Library("org.mariadb|jdbc:mariadb", "org.mariadb.jdbc:mariadb-java-client"),
          new Library(
              "org.apache.hadoop", "org.apache.hadoop:hadoop-client-api and hadoop-client-runtime"),
          new Library("org.apache.avro", "org.apache.avro:avro"),
          new Library("org.apache.parquet.avro", "org.apache.parquet:parquet-avro"),
          new Library("org.apache.flink.connector.base", "org.apache.flink:flink-connector-base"),
          new Library("org.apache.flink.connector.file", "org.apache.flink:flink-connector-files"),
          new Library("io.debezium.transforms", "io.debezium:debezium-core"));

  private Linkage() {}

  /**
   * Returns whether only the class path can have caused it. A static initializer may fail over a
   * request, and a restore may ask for a class that an upgrade has removed; those are the sink's.
   */
  public static boolean isError(Throwable failure) {
    return Failures.causes(failure).stream().anyMatch(Linkage::isOwnError);
  }

  /** Returns what to do, if the class path is a likely cause. */
  public static Optional<String> advice(Throwable failure) {
    for (Throwable cause : Failures.causes(failure)) {
      String message = String.valueOf(cause.getMessage()).replace('/', '.');
      Matcher driver = NO_DRIVER.matcher(message);
      if (cause instanceof SQLException && driver.matches()) {
        return Optional.of("the class path lacks a JDBC driver" + remedy(driver.group(1)));
      }
      if (cause instanceof UnsupportedClassVersionError) {
        return Optional.of("a jar needs a newer Java; set JAVA_HOME");
      }
      if (cause instanceof ClassNotFoundException || isOwnError(cause)) {
        return Optional.of(advice(cause, message));
      }
    }
    return Optional.empty();
  }

  private static String advice(Throwable cause, String message) {
    List<String> names = CLASS.matcher(message).results().map(it -> it.group()).toList();
    Optional<String> ofFlink = names.stream().filter(OF_FLINK.asMatchPredicate()).findFirst();
    String name = ofFlink.orElse(names.isEmpty() ? message : names.get(0));
    boolean isMissing =
        cause instanceof ClassNotFoundException || cause instanceof NoClassDefFoundError;
    if (ofFlink.isPresent()) {
      return "a connector was built for another version of Flink%s; use its release for this Flink"
          .formatted(", which had " + (isMissing ? name : "another " + name));
    }
    return isMissing
        ? "the class path lacks a jar: it has no class " + name + remedy(name)
        : "two jars disagree about " + name + "; use the versions that the sink was built with";
  }

  /** Returns "; add ARTIFACT" for a class or a JDBC URL, or "" if its artifact is unknown. */
  public static String remedy(String name) {
    return LIBRARIES.stream()
        .filter(library -> name.matches("(" + library.names() + ").*"))
        .map(library -> "; add " + library.artifact())
        .findFirst()
        .orElse("");
  }

  private static boolean isOwnError(Throwable cause) {
    return cause instanceof LinkageError
        && !(cause instanceof ExceptionInInitializerError)
        && !String.valueOf(cause.getMessage()).startsWith("Could not initialize class");
  }
}
