package io.sinkproof.junit;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.sinkproof.Contract;
import io.sinkproof.Guarantee;
import io.sinkproof.Row;
import io.sinkproof.Service;
import io.sinkproof.Setup;
import io.sinkproof.SinkUnderTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.flink.api.connector.sink2.Sink;
import org.apache.flink.streaming.api.functions.sink.v2.DiscardingSink;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SinkproofTest {
  /** Loses every record. */
  public static final class Discarding implements SinkUnderTest<String> {
    @Override
    public Contract contract() {
      return new Contract(Service.PUBSUB, Guarantee.AT_LEAST_ONCE, "projects/p/topics/t", "id");
    }

    @Override
    public Sink<String> sink(Setup setup) {
      return new DiscardingSink<>();
    }

    @Override
    public String record(Row row) {
      return row.json();
    }
  }

  @Test
  void aViolationFailsWithTheReport(@TempDir Path out) {
    String[] flags = {"--jobs", "1", "--out", out.toString()};
    String message =
        assertThrows(AssertionError.class, () -> Sinkproof.check(Discarding.class, flags))
            .getMessage();
    assertTrue(message.contains("sinkproof replay"), message);
  }

  @Test
  void aCheckOfTheProjectRunsAsItIsWritten(@TempDir Path folder)
      throws IOException, InterruptedException {
    Path config = folder.resolve("sinkproof.yaml");
    Files.writeString(
        config, "checks: {a: {target: pubsub-at-least-once, seeds: 1-20}, b: {target: absent}}");
    String report = Sinkproof.checkProject("a", "--config", config.toString(), "--jobs", "1");
    assertTrue(report.contains("in 20 runs"), report);
  }

  @Test
  void aCrashIsNoFinding(@TempDir Path folder) throws IOException {
    String[] crashes = {
      "echo 'Traceback (most recent call last):'; exit 1",
      "echo 'sinkproof: progress: check/Discarding: 3 runs'; exit 1",
      "echo 'check/Discarding: fails'; kill -KILL $$",
    };
    Path program = folder.resolve("sinkproof");
    String usual = System.setProperty("sinkproof", program.toString());
    try {
      for (String crash : crashes) {
        Files.writeString(program, "#!/bin/sh\n" + crash + "\n");
        assertTrue(program.toFile().setExecutable(true));
        String message =
            assertThrows(IllegalStateException.class, () -> Sinkproof.check(Discarding.class))
                .getMessage();
        assertTrue(message.startsWith("sinkproof ended with status "), message);
      }
    } finally {
      System.getProperties().compute("sinkproof", (name, own) -> usual);
    }
  }

  @Test
  void aUsageErrorIsNoVerdict() {
    assertThrows(IllegalStateException.class, () -> Sinkproof.check(Discarding.class, "--unknown"));
  }
}
