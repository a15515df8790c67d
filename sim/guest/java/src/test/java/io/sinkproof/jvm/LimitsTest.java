package io.sinkproof.jvm;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LimitsTest {
  @ParameterizedTest
  @CsvSource({
    "sink.buffer-flush.max-rows, 100, false, lower_counts, 3",
    "flush.size, 1000, false, lower_counts, 3",
    "maxOutstandingMessages, 1000000, false, lower_counts, 4",
    "sink.max-in-flight-tasks, , false, lower_counts, 4",
    "sink.rolling-policy.file-size, 134217728, true, lower_sizes, 256b",
    "maxBufferBytes, 9500000, false, lower_sizes, 256",
    "file.max.size, 1048576, false, lower_sizes, 256",
    "sink.in-flight.max-bytes, , true, lower_sizes, 16384b"
  })
  void aLimitIsLoweredByTheFlagOfItsKind(
      String name, Long value, boolean isMemorySize, String flag, String lowered) {
    Limits limits = limitsOf(new Limits.Setting(name, value, isMemorySize));
    assertEquals(Map.of(name, lowered), limits.apply(Map.of(), flag::equals));
    assertEquals(Map.of(), limits.apply(Map.of(), other -> !other.equals(flag)));
  }

  @ParameterizedTest
  @CsvSource({
    "sink.buffer-flush.max-rows, 0",
    "bulk.size.bytes, -1",
    "batch.size, 2",
    "sink.max-retries, 10",
    "batch.retry.count, 10",
    "flush.timeout.ms, 1000",
    "sink.batch.max-record-size, 1000000",
    "lookup.cache.max-rows, 1000",
    "sink.channel-pool-size, 8",
    "gc-rule.max-versions, 10"
  })
  void whatWouldChangeTheMeaningIsLeftAlone(String name, long value) {
    Limits limits = limitsOf(new Limits.Setting(name, value, false));
    assertEquals(Map.of(), limits.apply(Map.of(), any -> true));
  }

  @Test
  void onlyWhatTheConnectorAcceptsIsLoweredAndNamed() {
    var declared =
        List.of(
            new Limits.Setting("requests.max-buffered", 10000L, false),
            new Limits.Setting("batch.max-size", 500L, false),
            new Limits.Setting("batch.bytes", null, true));
    Limits limits =
        Limits.among(
            declared,
            Map.of(),
            all ->
                !all.containsKey("batch.bytes")
                    && Long.parseLong(all.getOrDefault("requests.max-buffered", "10000"))
                        > Long.parseLong(all.getOrDefault("batch.max-size", "500")));
    Map<String, Object> hello = new HashMap<>();
    limits.describe(hello);
    String text = "batch.max-size=3 (yours: 500) and requests.max-buffered=4 (yours: 10000)";
    assertEquals(Map.of("lower_counts", text), hello.get("limits"));
  }

  private static Limits limitsOf(Limits.Setting setting) {
    return Limits.among(List.of(setting), Map.of(), any -> true);
  }
}
