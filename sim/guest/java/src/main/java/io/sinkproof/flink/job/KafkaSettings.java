package io.sinkproof.flink.job;

import java.util.Properties;

/** The settings of the Kafka client in a source or sink, whichever connector that belongs to. */
record KafkaSettings(Object code, Properties client) {
  /** The default of transaction.max.timeout.ms in a broker. */
  static final long BROKER_TIMEOUT_MAX_MS = 900_000;

  private static final String DISCOVERY = "partition.discovery.interval.ms";

  /** Returns null if the code has no such client. */
  static KafkaSettings of(Object code) {
    for (Object value : Members.values(code)) {
      if (value instanceof Properties client && client.containsKey("bootstrap.servers")) {
        return new KafkaSettings(code, client);
      }
    }
    return null;
  }

  /** A value need not be a string. A missing one is empty. */
  String get(String key) {
    return client.containsKey(key) ? String.valueOf(client.get(key)).strip() : "";
  }

  /** Returns 0 if it is not known. */
  long transactionTimeout() {
    String value = get("transaction.timeout.ms");
    return value.matches("\\d{1,18}") ? Long.parseLong(value) : 0;
  }

  boolean readsAbortedRows() {
    return !get("isolation.level").equalsIgnoreCase("read_committed");
  }

  boolean ignoresNewPartitions() {
    if (Members.field(code, "discoveryIntervalMillis") instanceof Long legacy) {
      return legacy < 0;
    }
    return (get(DISCOVERY).isEmpty() ? defaultDiscovery() : get(DISCOVERY)).matches("-\\d+|0|null");
  }

  /** The connector's default has changed from none to five minutes. */
  private String defaultDiscovery() {
    try {
      String name = code.getClass().getPackageName() + ".KafkaSourceOptions";
      Class<?> options = Class.forName(name, true, code.getClass().getClassLoader());
      Object option = options.getField("PARTITION_DISCOVERY_INTERVAL_MS").get(null);
      return String.valueOf(Members.call(option, "defaultValue"));
    } catch (ReflectiveOperationException e) {
      return "";
    }
  }
}
