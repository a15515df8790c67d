package io.sinkproof.flink.job;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** What the code of a sink shows about its commits and its destination. */
final class SinkKind {
  /** By a pattern for the packages of their connectors, the services that have no model. */
  private static final Map<String, String> SERVICES =
      Map.of(
          "kinesis|firehose", "Kinesis",
          "dynamodb", "DynamoDB",
          "sqs", "SQS",
          "elasticsearch\\d*", "Elasticsearch",
          "opensearch\\d*", "OpenSearch",
          "cassandra", "Cassandra",
          "pulsar", "Pulsar",
          "rabbitmq", "RabbitMQ",
          "doris|starrocks|clickhouse", "a warehouse",
          "influxdb|prometheus", "a database of time series");

  private static final String OF_CONNECTOR =
      "(org\\.apache|com\\.starrocks|com\\.clickhouse)\\.(.*\\.)?(%s)\\..*";

  private SinkKind() {}

  /**
   * Returns whether it commits in two phases, and no setting says that it promises less. Kafka's
   * sink, for one, has a committer in every mode.
   */
  static boolean mayCommit(Object code) {
    boolean hasProtocol =
        code != null && Members.methodNames(code).contains("getCommittableSerializer")
            || writesFiles(code)
            || partsOf(code).anyMatch(SinkKind::preparesAndCommits);
    return declaresExactlyOnce(code)
        || hasProtocol && !hasSetting(code, "AT_LEAST_ONCE") && !hasSetting(code, "NONE");
  }

  static boolean declaresExactlyOnce(Object code) {
    return code != null && code.getClass().getName().contains("ExactlyOnce")
        || hasSetting(code, "EXACTLY_ONCE");
  }

  /** Returns whether it is a FileSink, a StreamingFileSink, or the writer of a table of files. */
  static boolean writesFiles(Object code) {
    return Members.field(code, "bucketsBuilder") != null;
  }

  /** A compactor reads committed files again, which {@link CommittedFiles} does not keep. */
  static boolean compactsFiles(Object code) {
    return Members.field(Members.field(code, "bucketsBuilder"), "compactStrategy") != null
        || code != null && code.getClass().getName().matches(".*\\.stream\\.compact\\..*");
  }

  /** Returns the service without a model to which it writes, or null. */
  static String unmodelledService(Object code) {
    List<String> names = partsOf(code).map(part -> part.getClass().getName()).toList();
    if (names.stream().anyMatch(name -> name.endsWith(".SocketClientSink"))) {
      return "a socket";
    }
    return SERVICES.keySet().stream()
        .sorted()
        .filter(it -> names.stream().anyMatch(name -> name.matches(OF_CONNECTOR.formatted(it))))
        .map(SERVICES::get)
        .findFirst()
        .orElse(null);
  }

  /** Returns whether it is writeAsText or the like, whose files take no part in checkpoints. */
  static boolean writesPlainFiles(Object code) {
    return Members.field(Members.field(code, "format"), "outputFilePath") != null;
  }

  private static boolean hasSetting(Object code, String name) {
    return Members.values(code).stream()
        .filter(value -> value instanceof Enum<?> constant && constant.name().equals(name))
        .anyMatch(value -> isGuarantee((Enum<?>) value));
  }

  private static boolean isGuarantee(Enum<?> constant) {
    return Stream.of(constant.getDeclaringClass().getEnumConstants())
        .anyMatch(each -> each.name().equals("EXACTLY_ONCE"));
  }

  private static boolean preparesAndCommits(Object part) {
    List<String> methods = Members.methodNames(part);
    return methods.contains("commit")
        && (methods.contains("preCommit") || methods.contains("prepare"));
  }

  private static Stream<Object> partsOf(Object code) {
    List<Object> parts = new ArrayList<>(Members.values(code));
    parts.add(code);
    return parts.stream().filter(Objects::nonNull);
  }
}
