package io.sinkproof.flink.sql;

import io.sinkproof.Setup;
import io.sinkproof.files.ModelHadoopFileSystem;
import java.io.ByteArrayOutputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FSInputStream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.FilterFileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.util.Progressable;

/**
 * The file system of a warehouse. It is the files model, except for a thread that plans the job.
 * Planning reads the table's schema, and finds an empty table in memory, so one plan serves all
 * runs, as one plan serves all attempts of a real job.
 */
public final class LakeFiles extends FilterFileSystem {
  private static final URI ROOT = URI.create("sinkproof:/");
  private static final String RETRIED = "fs.sinkproof.retried";
  private static final long RETRY_DELAY_MS = 1000;
  private static final ThreadLocal<FileSystem> PLANNING = new ThreadLocal<>();

  /**
   * Returns Hadoop's configuration, without the files of HADOOP_CONF_DIR.
   *
   * @param retried the ending of the files whose reads are repeated until they succeed, or null
   */
  static Object configuration(Setup setup, String retried) {
    Configuration configuration = ModelHadoopFileSystem.configuration(setup, LakeFiles.class);
    if (retried != null) {
      configuration.set(RETRIED, retried);
    }
    return configuration;
  }

  /** Runs the action on an empty file system. */
  static <V> V inMemory(Callable<V> action) throws Exception {
    PLANNING.set(new Memory());
    try {
      return action.call();
    } finally {
      PLANNING.remove();
    }
  }

  @Override
  public void initialize(URI name, Configuration configuration) throws IOException {
    fs = PLANNING.get() != null ? PLANNING.get() : new ModelHadoopFileSystem();
    super.initialize(name, configuration);
    setConf(configuration);
    fs.setConf(configuration);
  }

  @Override
  public FSDataInputStream open(Path path, int bufferSize) throws IOException {
    String retried = getConf().get(RETRIED);
    while (true) {
      try {
        return super.open(path, bufferSize);
      } catch (IOException e) {
        if (e instanceof FileNotFoundException
            || retried == null
            || !path.getName().endsWith(retried)) {
          throw e;
        }
      }
      try {
        Thread.sleep(RETRY_DELAY_MS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException(path.toString());
      }
    }
  }

  @Override
  public String getScheme() {
    return ROOT.getScheme();
  }

  /** Has what it takes to create a table and to load it. */
  private static final class Memory extends FileSystem {
    /** A directory has no content. */
    private final Map<Path, ByteArrayOutputStream> files = new TreeMap<>();

    @Override
    public URI getUri() {
      return ROOT;
    }

    @Override
    public FSDataInputStream open(Path path, int bufferSize) throws IOException {
      return new FSDataInputStream(new Input(files.get(existing(path)).toByteArray()));
    }

    @Override
    public FSDataOutputStream create(
        Path path,
        FsPermission permission,
        boolean overwrites,
        int bufferSize,
        short replication,
        long blockSize,
        Progressable progress) {
      mkdirs(path.getParent(), permission);
      files.put(makeQualified(path), new ByteArrayOutputStream());
      return new FSDataOutputStream(files.get(makeQualified(path)), null);
    }

    @Override
    public FSDataOutputStream append(Path path, int bufferSize, Progressable progress) {
      throw new UnsupportedOperationException("append");
    }

    @Override
    public boolean rename(Path from, Path to) throws IOException {
      files.put(makeQualified(to), files.remove(existing(from)));
      return true;
    }

    @Override
    public boolean delete(Path path, boolean recursive) {
      return files.keySet().remove(makeQualified(path));
    }

    @Override
    public FileStatus[] listStatus(Path path) throws IOException {
      Path parent = existing(path);
      return files.keySet().stream()
          .filter(it -> parent.equals(it.getParent()))
          .map(this::statusOf)
          .toArray(FileStatus[]::new);
    }

    @Override
    public void setWorkingDirectory(Path directory) {}

    @Override
    public Path getWorkingDirectory() {
      return new Path(ROOT);
    }

    @Override
    public boolean mkdirs(Path path, FsPermission permission) {
      for (Path step = makeQualified(path); step != null; step = step.getParent()) {
        files.putIfAbsent(step, null);
      }
      return true;
    }

    @Override
    public FileStatus getFileStatus(Path path) throws IOException {
      return statusOf(existing(path));
    }

    private FileStatus statusOf(Path path) {
      ByteArrayOutputStream file = files.get(path);
      return new FileStatus(file == null ? 0 : file.size(), file == null, 1, 1, 0, path);
    }

    private Path existing(Path path) throws FileNotFoundException {
      if (!files.containsKey(makeQualified(path))) {
        throw new FileNotFoundException(path.toString());
      }
      return makeQualified(path);
    }
  }

  private static final class Input extends FSInputStream {
    private final byte[] bytes;
    private int at;

    Input(byte[] bytes) {
      this.bytes = bytes;
    }

    @Override
    public void seek(long position) {
      at = Math.toIntExact(position);
    }

    @Override
    public long getPos() {
      return at;
    }

    @Override
    public boolean seekToNewSource(long position) {
      return false;
    }

    @Override
    public int read() {
      return at < bytes.length ? Byte.toUnsignedInt(bytes[at++]) : -1;
    }
  }
}
