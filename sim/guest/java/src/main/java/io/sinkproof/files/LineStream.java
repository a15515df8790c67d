package io.sinkproof.files;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import org.apache.flink.core.fs.FSDataOutputStream;

/** Appends any bytes to a file of the model. Each write sends the lines that it completes. */
final class LineStream extends FSDataOutputStream {
  private final Mount mount;
  private final String name;
  private final ByteArrayOutputStream unsent = new ByteArrayOutputStream();
  private long lines;
  private long position;
  private boolean closed;

  /** Continues a file that has this many lines and bytes. */
  LineStream(Mount mount, String name, long lines, long position) {
    this.mount = mount;
    this.name = name;
    this.lines = lines;
    this.position = position;
  }

  long lines() {
    return lines;
  }

  @Override
  public long getPos() {
    return position;
  }

  @Override
  public void write(int value) throws IOException {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    flush();
    unsent.write(bytes, offset, length);
    position += length;
    for (int i = length - 1; i >= 0; i--) {
      if (bytes[offset + i] == '\n') {
        send(unsent.size() - (length - 1 - i));
        return;
      }
    }
  }

  @Override
  public void flush() throws IOException {
    if (closed) {
      throw new IOException(name + " is closed");
    }
  }

  /** An unfinished line is stored too, and counts as a line. */
  @Override
  public void sync() throws IOException {
    flush();
    send(unsent.size());
    mount.sync(name);
  }

  @Override
  public void close() throws IOException {
    if (!closed) {
      closed = true;
      send(unsent.size());
    }
  }

  /** Closes it without a request. */
  void abandon() {
    closed = true;
  }

  private void send(int length) throws IOException {
    if (length == 0) {
      return;
    }
    byte[] all = unsent.toByteArray();
    mount.write(name, lines, Arrays.copyOf(all, length));
    for (int i = 0; i < length; i++) {
      lines += all[i] == '\n' || i == length - 1 ? 1 : 0;
    }
    unsent.reset();
    unsent.write(all, length, all.length - length);
  }
}
