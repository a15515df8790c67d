package io.sinkproof.flink;

import io.sinkproof.jvm.Failures;
import io.sinkproof.jvm.Routes;
import io.sinkproof.jvm.Seeds;
import io.sinkproof.jvm.Unsupported;
import java.io.IOException;
import java.net.URI;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.core.fs.BlockLocation;
import org.apache.flink.core.fs.FSDataInputStream;
import org.apache.flink.core.fs.FSDataOutputStream;
import org.apache.flink.core.fs.FileStatus;
import org.apache.flink.core.fs.FileSystem;
import org.apache.flink.core.fs.FileSystemFactory;
import org.apache.flink.core.fs.Path;
import org.apache.flink.core.fs.RecoverableWriter;
import org.apache.flink.core.plugin.PluginManager;

/**
 * Passes each call for {@code gs://} to Flink's own file system of flink-gs-fs-hadoop. Flink keeps
 * one of those for each bucket, but here each operator needs one for its endpoint.
 */
final class GsFileSystem extends FileSystem {
  private static final String PLUGIN = "org.apache.flink.fs.gs.GSFileSystemFactory";

  private static ClassLoader pluginLoader;

  private final URI bucket;
  private final Map<String, FileSystem> byEndpoint = new HashMap<>();

  private GsFileSystem(URI bucket) {
    this.bucket = bucket;
  }

  /** Does nothing unless the plugin is on the class path. */
  static void install() {
    if (ClassLoader.getSystemResource(PLUGIN.replace('.', '/') + ".class") != null) {
      inPlugin(
          () -> {
            FileSystem.initialize(settings(Routes.endpoint()), new Factory());
            return null;
          });
    }
  }

  private static Configuration settings(String endpoint) {
    return Configuration.fromMap(
        Map.of(
            "gs.storage.root.url", "http://" + endpoint,
            "gs.auth.type", "UNAUTHENTICATED",
            "gs.auth.service.account.enable", "false",
            "gs.auth.null.enable", "true"));
  }

  private synchronized FileSystem own() {
    return byEndpoint.computeIfAbsent(Routes.endpoint(), this::connect);
  }

  private static synchronized ClassLoader pluginLoader() throws IOException {
    if (pluginLoader == null) {
      pluginLoader = PluginLoader.of(PLUGIN);
    }
    return pluginLoader;
  }

  private static <V> V inPlugin(Callable<V> action) {
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    try {
      thread.setContextClassLoader(pluginLoader());
      return action.call();
    } catch (Exception | LinkageError e) {
      throw new Unsupported("flink-gs-fs-hadoop cannot be started: " + Failures.summary(e));
    } finally {
      thread.setContextClassLoader(before);
    }
  }

  private FileSystem connect(String endpoint) {
    return inPlugin(() -> Seeds.withFixedDraws(() -> createFor(endpoint)));
  }

  private FileSystem createFor(String endpoint) throws IOException, ReflectiveOperationException {
    Class<?> type = pluginLoader().loadClass(PLUGIN);
    var factory = (FileSystemFactory) type.getConstructor().newInstance();
    factory.configure(settings(endpoint));
    return factory.create(bucket);
  }

  @Override
  public RecoverableWriter createRecoverableWriter() throws IOException {
    return own().createRecoverableWriter();
  }

  @Override
  public FSDataOutputStream create(Path path, WriteMode mode) throws IOException {
    return own().create(path, mode);
  }

  @Override
  public FSDataInputStream open(Path path, int bufferSize) throws IOException {
    return own().open(path, bufferSize);
  }

  @Override
  public FSDataInputStream open(Path path) throws IOException {
    return own().open(path);
  }

  @Override
  public boolean rename(Path from, Path to) throws IOException {
    return own().rename(from, to);
  }

  @Override
  public boolean delete(Path path, boolean recursive) throws IOException {
    return own().delete(path, recursive);
  }

  @Override
  public boolean mkdirs(Path path) throws IOException {
    return own().mkdirs(path);
  }

  @Override
  public FileStatus getFileStatus(Path path) throws IOException {
    return own().getFileStatus(path);
  }

  @Override
  public FileStatus[] listStatus(Path path) throws IOException {
    return own().listStatus(path);
  }

  @Override
  public BlockLocation[] getFileBlockLocations(FileStatus file, long start, long length)
      throws IOException {
    return own().getFileBlockLocations(file, start, length);
  }

  @Override
  public Path getWorkingDirectory() {
    return own().getWorkingDirectory();
  }

  @Override
  public Path getHomeDirectory() {
    return own().getHomeDirectory();
  }

  @Override
  public URI getUri() {
    return own().getUri();
  }

  @Override
  public boolean isDistributedFS() {
    return true;
  }

  /** A factory from a plugin manager replaces the one from the class path. */
  private static final class Factory implements FileSystemFactory, PluginManager {
    @Override
    public <P> Iterator<P> load(Class<P> service) {
      return Stream.of(this).filter(service::isInstance).map(service::cast).iterator();
    }

    @Override
    public String getScheme() {
      return "gs";
    }

    @Override
    public FileSystem create(URI uri) {
      return new GsFileSystem(uri);
    }
  }
}
