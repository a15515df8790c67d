package io.sinkproof.files;

import java.io.IOException;
import java.util.UUID;
import org.apache.flink.core.fs.Path;
import org.apache.flink.core.fs.RecoverableFsDataOutputStream;
import org.apache.flink.core.fs.RecoverableWriter;
import org.apache.flink.core.io.SimpleVersionedSerializer;
import org.apache.flink.core.memory.DataInputDeserializer;
import org.apache.flink.core.memory.DataOutputSerializer;

/**
 * Follows the protocol of Flink's writers for local files and HDFS: write to a hidden file, sync it
 * to persist, truncate it to resume, and rename it to commit. Like the one for HDFS, it does not
 * notice when a rename keeps an existing target.
 */
final class StagingWriter implements RecoverableWriter {
  private final Mount mount;

  /** A hidden file up to some point, and the name that it gets when it is committed. */
  private record Staged(String hidden, String target, long lines, long bytes)
      implements ResumeRecoverable {}

  StagingWriter(Mount mount) {
    this.mount = mount;
  }

  @Override
  public RecoverableFsDataOutputStream open(Path path) throws IOException {
    String name = "." + path.getName() + ".inprogress." + UUID.randomUUID();
    String hidden = Mount.nameOf(new Path(path.getParent(), name));
    mount.create(hidden);
    mount.syncDirectoryOf(hidden);
    return new Stream(new Staged(hidden, Mount.nameOf(path), 0, 0));
  }

  @Override
  public RecoverableFsDataOutputStream recover(ResumeRecoverable resumable) throws IOException {
    Staged staged = (Staged) resumable;
    mount.truncate(staged.hidden(), staged.lines());
    return new Stream(staged);
  }

  @Override
  public RecoverableFsDataOutputStream.Committer recoverForCommit(CommitRecoverable recoverable) {
    return new Renamer((Staged) recoverable);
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
    private final LineStream out;

    Stream(Staged start) {
      this.start = start;
      out = new LineStream(mount, start.hidden(), start.lines(), start.bytes());
    }

    @Override
    public long getPos() {
      return out.getPos();
    }

    @Override
    public void write(int value) throws IOException {
      out.write(value);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      out.write(bytes, offset, length);
    }

    @Override
    public void flush() throws IOException {
      out.flush();
    }

    @Override
    public void sync() throws IOException {
      out.sync();
    }

    @Override
    public Staged persist() throws IOException {
      sync();
      return new Staged(start.hidden(), start.target(), out.lines(), out.getPos());
    }

    @Override
    public Committer closeForCommit() throws IOException {
      Staged staged = persist();
      close();
      return new Renamer(staged);
    }

    @Override
    public void close() {
      out.abandon();
    }
  }

  private final class Renamer implements RecoverableFsDataOutputStream.Committer {
    private final Staged staged;

    Renamer(Staged staged) {
      this.staged = staged;
    }

    @Override
    public void commit() throws IOException {
      if (mount.countLines(staged.hidden()) != staged.lines()) {
        throw new IOException(staged.hidden() + " has changed since it was closed");
      }
      mount.rename(staged.hidden(), staged.target(), false);
      mount.syncDirectoryOf(staged.target());
    }

    /** Like Flink's writers, this takes a missing hidden file for a committed one. */
    @Override
    public void commitAfterRecovery() throws IOException {
      long lines = mount.countLines(staged.hidden());
      if (lines >= 0) {
        if (lines != staged.lines()) {
          mount.truncate(staged.hidden(), staged.lines());
        }
        mount.rename(staged.hidden(), staged.target(), false);
      }
      mount.syncDirectoryOf(staged.target());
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
      out.writeLong(staged.lines());
      out.writeLong(staged.bytes());
      return out.getCopyOfBuffer();
    }

    @Override
    public R deserialize(int version, byte[] bytes) throws IOException {
      DataInputDeserializer in = new DataInputDeserializer(bytes);
      return type.cast(new Staged(in.readUTF(), in.readUTF(), in.readLong(), in.readLong()));
    }
  }
}
