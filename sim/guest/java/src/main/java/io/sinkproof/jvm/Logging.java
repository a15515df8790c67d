package io.sinkproof.jvm;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.jar.JarFile;
import java.util.logging.Formatter;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/** Sends the sink's warnings to standard error, unless the user has set up logging. */
public final class Logging {
  private static final String PROVIDERS = "META-INF/services/org.slf4j.spi.SLF4JServiceProvider";
  private static final String BINDER = "org/slf4j/impl/StaticLoggerBinder.class";

  /** Flink's committer registers one gauge again and again. Loggers are only weakly held. */
  private static final Logger METRICS = Logger.getLogger("org.apache.flink.metrics.MetricGroup");

  private Logging() {}

  public static void install() throws IOException {
    System.setOut(Secrets.masking(System.out));
    System.setErr(Secrets.masking(System.err));
    if (System.getProperty("java.util.logging.config.file") == null
        && System.getProperty("java.util.logging.config.class") == null) {
      Logger root = Logger.getLogger("");
      root.setLevel(Level.WARNING);
      METRICS.setLevel(Level.SEVERE);
      for (Handler handler : root.getHandlers()) {
        handler.setFormatter(new OneLine());
      }
    }
    // Without a configuration, Log4j prints only errors.
    System.getProperties().putIfAbsent("org.apache.logging.log4j.level", "WARN");
    if (Agent.instrumentation() == null) {
      return;
    }
    // SLF4J 1 and 2 find their backends in different ways.
    if (exists("org/slf4j/spi/SLF4JServiceProvider.class")) {
      addBackendIfAbsent("slf4j-2.jar", PROVIDERS);
    } else if (exists("org/slf4j/LoggerFactory.class")) {
      addBackendIfAbsent("slf4j-1.jar", BINDER);
    }
  }

  private static boolean exists(String resource) {
    return ClassLoader.getSystemResource(resource) != null;
  }

  /** Adds SLF4J's backend for java.util.logging to the class path. */
  private static void addBackendIfAbsent(String jar, String marker) throws IOException {
    if (exists(marker)) {
      return;
    }
    Path copy = Files.createTempFile("sinkproof-", ".jar");
    try (InputStream bytes = Logging.class.getResourceAsStream(jar)) {
      Files.copy(bytes, copy, StandardCopyOption.REPLACE_EXISTING);
      try (JarFile file = new JarFile(copy.toFile())) {
        Agent.instrumentation().appendToSystemClassLoaderSearch(file);
      }
      // Once SLF4J has started, the class loader has the file open and no longer needs its name.
      Class.forName("org.slf4j.LoggerFactory").getMethod("getILoggerFactory").invoke(null);
    } catch (ReflectiveOperationException e) {
      throw new IOException("cannot start SLF4J", e);
    } finally {
      Files.delete(copy);
    }
  }

  private static final class OneLine extends Formatter {
    @Override
    public String format(LogRecord entry) {
      String logger = String.valueOf(entry.getLoggerName());
      String cause = entry.getThrown() == null ? "" : ": " + Failures.summary(entry.getThrown());
      String source = logger.substring(logger.lastIndexOf('.') + 1);
      return entry.getLevel().getName() + " " + source + ": " + formatMessage(entry) + cause + "\n";
    }
  }
}
