package io.sinkproof.flink.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.URI;
import org.apache.flink.api.common.serialization.SimpleStringEncoder;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.file.sink.FileSink;
import org.apache.flink.core.fs.Path;
import org.apache.flink.streaming.api.functions.sink.v2.DiscardingSink;
import org.junit.jupiter.api.Test;

class SinkKindTest {
  private enum Compression {
    NONE,
    GZIP
  }

  private record TwoPhases(Enum<?> setting) {
    void preCommit() {}

    void commit() {}
  }

  @Test
  void aSinkMayCommitUnlessItsSettingPromisesLess() {
    assertTrue(SinkKind.mayCommit(new TwoPhases(DeliveryGuarantee.EXACTLY_ONCE)));
    assertTrue(SinkKind.mayCommit(new TwoPhases(Compression.NONE)));
    assertFalse(SinkKind.mayCommit(new TwoPhases(DeliveryGuarantee.AT_LEAST_ONCE)));
    assertFalse(SinkKind.mayCommit(new TwoPhases(DeliveryGuarantee.NONE)));
    assertFalse(SinkKind.mayCommit(new DiscardingSink<>()));
  }

  @Test
  void aFileSinkCommitsWithoutSayingSo() {
    Object sink = FileSink.forRowFormat(new Path("/a"), new SimpleStringEncoder<>()).build();
    assertTrue(SinkKind.mayCommit(sink));
    assertFalse(SinkKind.declaresExactlyOnce(sink));
    assertFalse(SinkKind.compactsFiles(sink));
  }

  @Test
  void eachFolderHasAValidBucket() {
    assertEquals("lake-orders", CommittedFiles.bucketOf(URI.create("s3://Lake/orders/")));
    assertEquals("files", CommittedFiles.bucketOf(URI.create("file:///")));
    assertEquals(63, CommittedFiles.bucketOf(URI.create("/" + "a".repeat(99))).length());
  }
}
