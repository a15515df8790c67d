package io.sinkproof.jvm;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.ProtectionDomain;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Loads and links the libraries that a worker used in its first run, and has the shim fork each
 * attempt from there. It initializes none of them, so the attempts share no state of their code.
 * Those of a Flink job share the state of Flink's own classes, and the constants of Kafka's client.
 */
final class ForkServer {
  /** Sees a worker's own classes, which each attempt must load itself to get their probes. */
  private static final class OwnClasses implements ClassFileTransformer {
    private final WorkerCode code = new WorkerCode();
    private final OutputStream list;

    OwnClasses(OutputStream list) {
      this.list = list;
    }

    @Override
    public byte[] transform(
        ClassLoader loader, String name, Class<?> old, ProtectionDomain domain, byte[] bytes) {
      try {
        if (code.isOwn(name, domain) || code.isMain(name)) {
          list.write(name.concat("\n").getBytes(UTF_8));
        }
        return null;
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private static final int OUR_AGENTS = 2;

  private ForkServer() {}

  private static native boolean isWanted();

  private static native void serve();

  /** In the first run. The stem is that of the JVM's list of classes. */
  static void learn(Instrumentation jvm, String stem) throws IOException {
    jvm.addTransformer(new OwnClasses(new FileOutputStream(stem + ".own")));
  }

  /**
   * Returns in each attempt, or at once if no server is wanted. A server that cannot serve ends,
   * and each attempt then starts a JVM. The stem is null if no run has listed the classes yet.
   */
  static void serveIfWanted(Instrumentation jvm, String stem)
      throws IOException, ClassNotFoundException, UnmodifiableClassException {
    if (!Preemption.HAS_SHIM || !isWanted()) {
      return;
    }
    String refusal = System.getenv("SINKPROOF_NO_FORK");
    if (stem == null || mayChangeClasses() || refusal != null && !refusal.isEmpty()) {
      Runtime.getRuntime().halt(0);
    }
    StartValues.install(jvm);
    if (WorkerCode.JOB_MAIN != null) {
      warmUpFlink();
    }
    Set<String> own = Set.copyOf(Files.readAllLines(Path.of(stem + ".own"), ISO_8859_1));
    Set<String> loaded = new HashSet<>();
    for (String line : Files.readAllLines(Path.of(stem + ".classes"), ISO_8859_1)) {
      String name = line.split(" ", 2)[0];
      loaded.add(name);
      if (name.contains("/") && !own.contains(name)) {
        load(name.replace('/', '.'));
      }
    }
    if (WorkerCode.JOB_MAIN == null) {
      JdkWarmUp.run(loaded);
    }
    System.gc();
    serve();
    StartValues.renew();
  }

  private static void warmUpFlink() {
    try {
      Class.forName("io.sinkproof.flink.job.Launcher").getMethod("warmUp").invoke(null);
    } catch (ReflectiveOperationException | LinkageError e) {
      e.printStackTrace();
      Runtime.getRuntime().halt(0);
    }
  }

  /** Another agent would miss the classes that are loaded before it. A file may name one too. */
  private static boolean mayChangeClasses() throws IOException {
    String agents = "-javaagent:|-agentlib:|-agentpath:|-Xrun|java.system.class.loader|\0@";
    return Pattern.compile(agents).matcher(ClassArchive.flags()).results().count() > OUR_AGENTS;
  }

  private static void load(String name) {
    try {
      // Reflection links a class.
      boolean isShared = WorkerCode.JOB_MAIN != null && name.contains("org.apache.kafka.");
      Class.forName(name, isShared, ClassLoader.getSystemClassLoader()).getConstructors();
    } catch (ClassNotFoundException | LinkageError | SecurityException e) {
      // It has another loader, or an attempt that needs it gets the same error.
    }
  }
}
