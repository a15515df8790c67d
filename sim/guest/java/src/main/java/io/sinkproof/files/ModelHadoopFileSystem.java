package io.sinkproof.files;

import io.sinkproof.Setup;
import io.sinkproof.jvm.Unsupported;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.net.URI;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FSInputStream;
import org.apache.hadoop.fs.FileAlreadyExistsException;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.Syncable;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.util.Progressable;

/**
 * The files of {@link ModelFileSystem} for libraries that use Hadoop's API, such as Iceberg. It
 * stands for HDFS: a rename never replaces, and what is closed or flushed with hflush is durable.
 */
public final class ModelHadoopFileSystem extends FileSystem {
  private static final String ENDPOINT = "fs.sinkproof.endpoint";

  /** The default of dfs.client-write-packet-size. */
  private static final int PACKET_SIZE = 64 << 10;

  private Path workingDirectory = new Path(ModelFileSystem.ROOT);
  private Mount mount;

  /**
   * Connects the calling operator to the model, and returns the configuration under which paths
   * such as {@code sinkproof:/orders} reach it. That works on any thread, also of a static pool.
   */
  public static Configuration mount(Setup setup) {
    ModelFileSystem.mount(setup, false);
    return configuration(setup, ModelHadoopFileSystem.class);
  }

  /** Returns that configuration for a file system that wraps this one, and connects nothing. */
  public static Configuration configuration(Setup setup, Class<? extends FileSystem> type) {
    Configuration configuration = new Configuration(false);
    configuration.set("fs.sinkproof.impl", type.getName());
    configuration.setBoolean("fs.sinkproof.impl.disable.cache", true);
    configuration.set(ENDPOINT, setup.endpoint());
    return configuration;
  }

  @Override
  public void initialize(URI name, Configuration configuration) throws IOException {
    super.initialize(name, configuration);
    Mount configured = Mount.at(configuration.get(ENDPOINT, ""));
    mount = configured != null ? configured : ModelFileSystem.mounted();
  }

  @Override
  public String getScheme() {
    return getUri().getScheme();
  }

  @Override
  public URI getUri() {
    return ModelFileSystem.ROOT;
  }

  @Override
  public FSDataInputStream open(Path path, int bufferSize) throws IOException {
    return new FSDataInputStream(new Input(mount.read(nameOf(path))));
  }

  @Override
  public FSDataOutputStream create(
      Path path,
      FsPermission permission,
      boolean overwrites,
      int bufferSize,
      short replication,
      long blockSize,
      Progressable progress)
      throws IOException {
    try {
      return new FSDataOutputStream(new Output(mount.create(nameOf(path), overwrites)), null);
    } catch (Mount.Conflict e) {
      throw new FileAlreadyExistsException(e.getMessage());
    }
  }

  @Override
  public FSDataOutputStream append(Path path, int bufferSize, Progressable progress) {
    throw new Unsupported("sinkproof's file system does not support Hadoop's append");
  }

  @Override
  public boolean truncate(Path path, long length) {
    throw new Unsupported("sinkproof's file system does not support Hadoop's truncate");
  }

  @Override
  public boolean rename(Path from, Path to) throws IOException {
    return mount.tryRename(nameOf(from), nameOf(to), true);
  }

  @Override
  public boolean delete(Path path, boolean recursive) throws IOException {
    return mount.delete(nameOf(path), recursive);
  }

  @Override
  public boolean mkdirs(Path path, FsPermission permission) throws IOException {
    mount.makeDirectory(nameOf(path));
    return true;
  }

  @Override
  public FileStatus getFileStatus(Path path) throws IOException {
    return statusOf(mount.status(nameOf(path)));
  }

  @Override
  public FileStatus[] listStatus(Path path) throws IOException {
    return mount.list(nameOf(path)).stream().map(this::statusOf).toArray(FileStatus[]::new);
  }

  @Override
  public void setWorkingDirectory(Path directory) {
    workingDirectory = fixRelativePart(directory);
  }

  @Override
  public Path getWorkingDirectory() {
    return workingDirectory;
  }

  private String nameOf(Path path) throws IOException {
    return Mount.nameOf(fixRelativePart(path).toUri());
  }

  private FileStatus statusOf(Mount.Entry entry) {
    Path path = new Path(getScheme(), null, "/" + entry.name());
    return new FileStatus(
        entry.size(), entry.isDirectory(), 1, ModelFileSystem.BLOCK_SIZE, entry.modifiedMs(), path);
  }

  private static final class Input extends FSInputStream {
    private final ReadStream file;

    Input(ReadStream file) {
      this.file = file;
    }

    @Override
    public void seek(long position) throws IOException {
      file.seek(position);
    }

    @Override
    public long getPos() {
      return file.getPos();
    }

    @Override
    public boolean seekToNewSource(long position) {
      return false;
    }

    @Override
    public int available() {
      return file.available();
    }

    @Override
    public int read() {
      return file.read();
    }

    @Override
    public int read(byte[] bytes, int offset, int length) {
      return file.read(bytes, offset, length);
    }
  }

  private static final class Output extends BufferedOutputStream implements Syncable {
    private final LineStream file;
    private boolean closed;

    Output(LineStream file) {
      super(file, PACKET_SIZE);
      this.file = file;
    }

    /** As on HDFS, this sends nothing. */
    @Override
    public void flush() {}

    @Override
    public void hflush() throws IOException {
      hsync();
    }

    @Override
    public void hsync() throws IOException {
      super.flush();
      file.sync();
    }

    @Override
    public void close() throws IOException {
      if (!closed) {
        closed = true;
        hsync();
        file.close();
      }
    }
  }
}
