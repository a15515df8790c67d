package io.sinkproof.flink;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class FlinkPatchesTest {
  private static List<String> missingAfterRenaming(String from, String to) throws IOException {
    return FlinkPatches.missing(
        bytes -> new String(bytes, ISO_8859_1).replace(from, to).getBytes(ISO_8859_1));
  }

  @Test
  void everyPatchAppliesToThisFlink() throws IOException {
    assertEquals(List.of(), FlinkPatches.missing(bytes -> bytes));
  }

  @Test
  void aRenamedMethodOrFieldIsNamed() throws IOException {
    assertEquals(
        List.of("the call of prepareCommit in SinkWriterOperator"),
        missingAfterRenaming("prepareCommit", "prepareKommit"));
    assertEquals(
        List.of("the field committableCollector in CommitterOperator"),
        missingAfterRenaming("committableCollector", "committableKollector"));
  }
}
