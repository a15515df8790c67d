package io.sinkproof.flink.job;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.apache.flink.core.fs.RecoverableFsDataOutputStream;
import org.apache.flink.core.fs.RecoverableWriter;
import org.apache.flink.core.io.SimpleVersionedSerializer;
import org.apache.flink.core.memory.DataInputDeserializer;
import org.apache.flink.core.memory.DataOutputSerializer;

/**
 * Follows the protocol of Flink's writer for local files: write to a hidden file, truncate it to
 * resume, and take a missing one for committed. A commit moves it to {@link CommittedFiles}.
 */
final class UploadingWriter implements RecoverableWriter {
  private final CommittedFiles folder;

  /** A file of the volume up to some size, and the name that it gets when it is committed. */
  private record Staged(String hidden, String target, long size) implements ResumeRecoverable {
    Path file() {
      return Volume.ofThisJob().folder().resolve(hidden);
    }

    void truncate() throws IOException {
      if (Files.size(file()) > size) {
        try (RandomAccessFile content = new RandomAccessFile(file().toFile(), "rw")) {
          content.setLength(size);
        }
      }
    }
  }

  UploadingWriter(CommittedFiles folder) {
    this.folder = folder;
  }

  @Override
  public RecoverableFsDataOutputStream open(org.apache.flink.core.fs.Path path) throws IOException {
    return new Stream(new Staged(UUID.randomUUID() + ".inprogress", folder.nameOf(path), 0));
  }

  @Override
  public RecoverableFsDataOutputStream recover(ResumeRecoverable resumable) throws IOException {
    Staged staged = (Staged) resumable;
    staged.truncate();
    return new Stream(staged);
  }

  @Override
  public RecoverableFsDataOutputStream.Committer recoverForCommit(CommitRecoverable recoverable) {
    return new Uploader((Staged) recoverable);
  }

  @Override
  public boolean supportsResume() {
    return true;
  }

  @Override
  public boolean requiresCleanupOfRecoverableState() {
    return false;
  }

  @Override
  public boolean cleanupRecoverableState(ResumeRecoverable resumable) {
    return false;
  }

  @Override
  public SimpleVersionedSerializer<CommitRecoverable> getCommitRecoverableSerializer() {
    return new Serializer<>(CommitRecoverable.class);
  }

  @Override
  public SimpleVersionedSerializer<ResumeRecoverable> getResumeRecoverableSerializer() {
    return new Serializer<>(ResumeRecoverable.class);
  }

  private final class Stream extends RecoverableFsDataOutputStream {
    private final Staged start;
    private final FileOutputStream out;
    private long position;

    Stream(Staged start) throws IOException {
      this.start = start;
      out = new FileOutputStream(start.file().toFile(), true);
      position = start.size();
    }

    @Override
    public long getPos() {
      return position;
    }

    @Override
    public void write(int value) throws IOException {
      out.write(value);
      position++;
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      out.write(bytes, offset, length);
      position += length;
    }

    @Override
    public void flush() {}

    @Override
    public void sync() {}

    @Override
    public Staged persist() {
      return new Staged(start.hidden(), start.target(), position);
    }

    @Override
    public Committer closeForCommit() throws IOException {
      close();
      return new Uploader(persist());
    }

    @Override
    public void close() throws IOException {
      out.close();
    }
  }

  private final class Uploader implements RecoverableFsDataOutputStream.Committer {
    private final Staged staged;

    Uploader(Staged staged) {
      this.staged = staged;
    }

    @Override
    public void commit() throws IOException {
      staged.truncate();
      folder.upload(staged.file(), staged.target());
      Files.delete(staged.file());
    }

    @Override
    public void commitAfterRecovery() throws IOException {
      if (Files.exists(staged.file())) {
        commit();
      }
    }

    @Override
    public CommitRecoverable getRecoverable() {
      return staged;
    }
  }

  private record Serializer<R>(Class<R> type) implements SimpleVersionedSerializer<R> {
    @Override
    public int getVersion() {
      return 1;
    }

    @Override
    public byte[] serialize(R recoverable) throws IOException {
      Staged staged = (Staged) recoverable;
      DataOutputSerializer out = new DataOutputSerializer(256);
      out.writeUTF(staged.hidden());
      out.writeUTF(staged.target());
      out.writeLong(staged.size());
      return out.getCopyOfBuffer();
    }

    @Override
    public R deserialize(int version, byte[] bytes) throws IOException {
      DataInputDeserializer in = new DataInputDeserializer(bytes);
      return type.cast(new Staged(in.readUTF(), in.readUTF(), in.readLong()));
    }
  }
}
