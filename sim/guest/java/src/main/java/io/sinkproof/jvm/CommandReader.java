package io.sinkproof.jvm;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** Splits a stream into commands: a line each, and after a {@code write} the bytes of its row. */
public final class CommandReader {
  private static final int BUFFER_SIZE = 1 << 16;

  private final InputStream input;
  private final byte[] buffer = new byte[BUFFER_SIZE];
  private int start;
  private int end;

  public CommandReader(InputStream input) {
    this.input = input;
  }

  /** Returns null when the stream has ended, also within a command. */
  public Command next() throws IOException {
    String line = readLine();
    if (line == null) {
      return null;
    }
    Map<String, Object> keys = Json.parseObject(line);
    Command command = new Command(keys);
    if (command.op().equals("write")) {
      String row = read(command.count("row_bytes"));
      if (row == null) {
        return null;
      }
      keys.put("row", row);
    }
    CommandLog.add(keys);
    return command;
  }

  private String readLine() throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    while (fill()) {
      int at = start;
      while (at < end && buffer[at] != '\n') {
        at++;
      }
      line.write(buffer, start, at - start);
      start = Math.min(at + 1, end);
      if (at < end) {
        return line.toString(StandardCharsets.UTF_8);
      }
    }
    return null;
  }

  private String read(int size) throws IOException {
    byte[] text = new byte[size];
    for (int done = 0; done < size; ) {
      if (!fill()) {
        return null;
      }
      int count = Math.min(size - done, end - start);
      System.arraycopy(buffer, start, text, done, count);
      start += count;
      done += count;
    }
    return new String(text, StandardCharsets.UTF_8);
  }

  /** Returns whether the buffer has a byte. */
  private boolean fill() throws IOException {
    if (start == end) {
      start = 0;
      end = Math.max(input.read(buffer), 0);
    }
    return start < end;
  }
}
