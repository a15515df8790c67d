package io.sinkproof.flink;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.Enumeration;

/**
 * Gives a file system's jar its own libraries, as Flink does for the jars in plugins/. A connector
 * that comes before it on the class path may bring other versions of them.
 */
final class PluginLoader extends URLClassLoader {
  private static final String LIBRARY = "com/google/api/core/ApiFuture.class";

  private PluginLoader(URL jar) {
    super(new URL[] {jar}, getSystemClassLoader());
  }

  /** Returns the system's loader if no other jar hides the libraries of this class. */
  static ClassLoader of(String className) throws IOException {
    String jar = jarOf(fileOf(className));
    boolean isHidden = !jar.isEmpty() && !jar.equals(jarOf(LIBRARY));
    return isHidden ? new PluginLoader(new URL(jar)) : getSystemClassLoader();
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    synchronized (getClassLoadingLock(name)) {
      Class<?> loaded = findLoadedClass(name);
      if (loaded != null) {
        return loaded;
      }
      return isOwn(name) ? findClass(name) : super.loadClass(name, resolve);
    }
  }

  @Override
  public URL getResource(String name) {
    URL own = findResource(name);
    return own != null ? own : super.getResource(name);
  }

  @Override
  public Enumeration<URL> getResources(String name) throws IOException {
    return name.contains("org.apache.flink.") ? super.getResources(name) : findResources(name);
  }

  /** Flink's own classes and the logging API are shared with the job. */
  private boolean isOwn(String name) {
    return name.startsWith("org.apache.flink.")
        ? jarOf(fileOf(name)).equals(getURLs()[0].toString())
        : !name.matches("(javax?|org\\.slf4j)\\..*") && findResource(fileOf(name)) != null;
  }

  private static String fileOf(String className) {
    return className.replace('.', '/') + ".class";
  }

  /** Returns the URL of the first jar on the class path that has a file, or an empty text. */
  private static String jarOf(String file) {
    URL found = getSystemResource(file);
    return found == null || !found.getProtocol().equals("jar")
        ? ""
        : found.getPath().substring(0, found.getPath().lastIndexOf("!/"));
  }
}
