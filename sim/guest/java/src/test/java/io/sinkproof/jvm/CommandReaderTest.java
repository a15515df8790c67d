package io.sinkproof.jvm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class CommandReaderTest {
  @Test
  void rowsArriveWholeHoweverTheStreamIsSplit() throws IOException {
    for (int seed = 0; seed < 20; seed++) {
      Random random = new Random(seed);
      List<String> rows = new ArrayList<>();
      StringBuilder text = new StringBuilder();
      for (int i = 0; i < 8; i++) {
        String row = "{\n\"a\": \"" + "é€x".repeat(random.nextInt(1 << 2 * i)) + "\"}";
        rows.add(row);
        text.append(write(row.getBytes(UTF_8).length) + row + "{\"op\": \"flush\"}\n");
      }
      CommandReader reader = new CommandReader(inPieces(text.toString(), random));
      for (String row : rows) {
        assertEquals(row, reader.next().text("row"));
        assertEquals("flush", reader.next().op());
      }
      assertNull(reader.next());
    }
  }

  @Test
  void cutCommandsAreNotPassedOn() throws IOException {
    assertNull(new CommandReader(inPieces(write(9) + "{}", new Random(1))).next());
    assertNull(new CommandReader(inPieces("{\"op\":", new Random(1))).next());
  }

  private static String write(int size) {
    return "{\"op\": \"write\", \"row_bytes\": " + size + "}\n";
  }

  private static InputStream inPieces(String text, Random random) {
    return new ByteArrayInputStream(text.getBytes(UTF_8)) {
      @Override
      public synchronized int read(byte[] into, int offset, int size) {
        int piece = 1 + random.nextInt(1 << random.nextInt(18));
        return super.read(into, offset, Math.min(size, piece));
      }
    };
  }
}
