package io.sinkproof.files;

import java.io.EOFException;
import java.io.IOException;
import java.util.Objects;
import org.apache.flink.core.fs.FSDataInputStream;

/** A file as it was when it was opened. */
final class ReadStream extends FSDataInputStream {
  private final byte[] file;
  private int position;

  ReadStream(byte[] file) {
    this.file = file;
  }

  @Override
  public void seek(long wanted) throws IOException {
    if (wanted < 0 || wanted > file.length) {
      throw new EOFException("cannot seek to " + wanted + " in " + file.length + " bytes");
    }
    position = (int) wanted;
  }

  @Override
  public long getPos() {
    return position;
  }

  @Override
  public int available() {
    return file.length - position;
  }

  @Override
  public int read() {
    return available() == 0 ? -1 : Byte.toUnsignedInt(file[position++]);
  }

  @Override
  public int read(byte[] bytes, int offset, int length) {
    Objects.checkFromIndexSize(offset, length, bytes.length);
    int count = Math.min(length, available());
    System.arraycopy(file, position, bytes, offset, count);
    position += count;
    return count == 0 && length > 0 ? -1 : count;
  }
}
