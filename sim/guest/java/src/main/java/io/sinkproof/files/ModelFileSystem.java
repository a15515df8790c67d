package io.sinkproof.files;

import io.sinkproof.Setup;
import java.io.IOException;
import java.net.URI;
import org.apache.flink.core.fs.BlockLocation;
import org.apache.flink.core.fs.FSDataInputStream;
import org.apache.flink.core.fs.FSDataOutputStream;
import org.apache.flink.core.fs.FileStatus;
import org.apache.flink.core.fs.FileSystem;
import org.apache.flink.core.fs.FileSystemFactory;
import org.apache.flink.core.fs.Path;
import org.apache.flink.core.fs.RecoverableWriter;

/** Flink's file system {@code sinkproof:/}, whose files are in sinkproof's model. */
public final class ModelFileSystem extends FileSystem {
  static final URI ROOT = URI.create("sinkproof:/");
  static final long BLOCK_SIZE = 128 << 20;

  /** Paths end up in checkpoints, so the endpoint goes with the operator's threads instead. */
  private static final ThreadLocal<Mount> MOUNT = new InheritableThreadLocal<>();

  private ModelFileSystem() {}

  /** Flink finds this through its service loader. */
  public static final class Factory implements FileSystemFactory {
    @Override
    public String getScheme() {
      return ROOT.getScheme();
    }

    @Override
    public FileSystem create(URI uri) {
      return new ModelFileSystem();
    }
  }

  /**
   * Connects the calling operator to the model, and returns the root directory. Call it in {@link
   * io.sinkproof.SinkUnderTest#sink}.
   *
   * @param syncsDirectories whether the directory is synced after each change of a name, which
   *     Flink's local file system does not do
   */
  public static Path mount(Setup setup, boolean syncsDirectories) {
    MOUNT.set(Mount.open(setup, syncsDirectories));
    return new Path(ROOT);
  }

  static Mount mounted() throws IOException {
    Mount mount = MOUNT.get();
    if (mount == null) {
      throw new IOException("call ModelFileSystem.mount before using " + ROOT);
    }
    return mount;
  }

  @Override
  public RecoverableWriter createRecoverableWriter() throws IOException {
    return new StagingWriter(mounted());
  }

  @Override
  public FSDataOutputStream create(Path path, WriteMode mode) throws IOException {
    return mounted().create(Mount.nameOf(path), mode == WriteMode.OVERWRITE);
  }

  /** Follows POSIX or HDFS, as drawn for the run. */
  @Override
  public boolean rename(Path from, Path to) throws IOException {
    return mounted().tryRename(Mount.nameOf(from), Mount.nameOf(to), false);
  }

  @Override
  public boolean delete(Path path, boolean recursive) throws IOException {
    return mounted().delete(Mount.nameOf(path), recursive);
  }

  @Override
  public boolean mkdirs(Path path) {
    try {
      mounted().makeDirectory(Mount.nameOf(path));
      return true;
    } catch (IOException e) {
      throw undeclared(e);
    }
  }

  @Override
  public FileStatus getFileStatus(Path path) throws IOException {
    return Status.of(mounted().status(Mount.nameOf(path)));
  }

  @Override
  public FileStatus[] listStatus(Path path) throws IOException {
    return mounted().listIfPresent(Mount.nameOf(path)).stream()
        .map(Status::of)
        .toArray(FileStatus[]::new);
  }

  @Override
  public FSDataInputStream open(Path path, int bufferSize) {
    return open(path);
  }

  @Override
  public FSDataInputStream open(Path path) {
    try {
      return mounted().read(Mount.nameOf(path));
    } catch (IOException e) {
      throw undeclared(e);
    }
  }

  @Override
  public BlockLocation[] getFileBlockLocations(FileStatus file, long start, long length) {
    return new BlockLocation[0];
  }

  @Override
  public Path getWorkingDirectory() {
    return new Path(ROOT);
  }

  @Override
  public Path getHomeDirectory() {
    return new Path(ROOT);
  }

  @Override
  public URI getUri() {
    return ROOT;
  }

  @Override
  public boolean isDistributedFS() {
    return true;
  }

  /**
   * Throws the exception itself, as callers of FileSystem expect. Three methods of this class were
   * released without declaring it, and code that calls them must still compile.
   */
  @SuppressWarnings("unchecked") // The cast is erased.
  private static <E extends Exception> RuntimeException undeclared(IOException failure) throws E {
    throw (E) failure;
  }

  private record Status(Path getPath, boolean isDir, long getLen, long getModificationTime)
      implements FileStatus {
    static Status of(Mount.Entry entry) {
      Path path = new Path(ROOT.getScheme(), null, "/" + entry.name());
      return new Status(path, entry.isDirectory(), entry.size(), entry.modifiedMs());
    }

    @Override
    public long getBlockSize() {
      return BLOCK_SIZE;
    }

    @Override
    public short getReplication() {
      return 1;
    }

    @Override
    public long getAccessTime() {
      return getModificationTime;
    }
  }
}
