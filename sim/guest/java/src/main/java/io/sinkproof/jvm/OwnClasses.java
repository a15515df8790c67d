package io.sinkproof.jvm;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.sinkproof.jvm.coverage.MappedLines;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.net.JarURLConnection;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.CodeSigner;
import java.security.CodeSource;
import java.security.ProtectionDomain;
import java.util.Collections;
import java.util.Enumeration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;

/**
 * A copy of the user's own classes on the class path. A fork server must not load the originals:
 * each attempt needs their static fields anew, and their probes.
 */
final class OwnClasses {
  private static final String ENDING = ".class";

  private final Path folder;
  private final URL place;
  private final Set<String> names = new HashSet<>();

  private OwnClasses(Path folder) throws IOException {
    this.folder = folder;
    place = folder.toUri().toURL();
  }

  /** In the first run: lists those that are loaded, in that order. */
  static void list(Instrumentation jvm, String file) throws IOException {
    jvm.addTransformer(new Lister(new FileOutputStream(file)));
  }

  /** Takes that list, and also copies the classes beside them that the first run did not need. */
  static OwnClasses copy(Iterable<String> listed) throws IOException {
    Path outlastsAttempts = Path.of(System.getenv("TMPDIR")).getParent();
    OwnClasses copy = new OwnClasses(Files.createTempDirectory(outlastsAttempts, "classes"));
    WorkerCode code = new WorkerCode();
    Set<URI> entries = new LinkedHashSet<>();
    for (String name : listed) {
      URL file = ClassLoader.getSystemResource(name + ENDING);
      if (file != null) { // Otherwise a launcher's loader has it, which each attempt makes anew.
        URI entry = entryOf(file, name);
        code.isOwn(name, domainOf(entry)); // It learns which is the main class.
        entries.add(entry);
        copy.add(name);
      }
    }
    for (URI entry : entries) {
      ProtectionDomain domain = domainOf(entry);
      for (String file : filesIn(Path.of(entry))) {
        String name = file.substring(0, Math.max(0, file.length() - ENDING.length()));
        if (file.endsWith(ENDING) && !file.startsWith("META-INF/") && code.isOwn(name, domain)) {
          copy.add(name);
        }
      }
    }
    return copy;
  }

  private static URI entryOf(URL file, String name) throws IOException {
    if (file.openConnection() instanceof JarURLConnection jar) {
      return URI.create(jar.getJarFileURL().toString());
    }
    return URI.create(file.toString()).resolve("./" + "../".repeat(name.split("/").length - 1));
  }

  private static ProtectionDomain domainOf(URI entry) throws IOException {
    return new ProtectionDomain(new CodeSource(entry.toURL(), (CodeSigner[]) null), null);
  }

  private static List<String> filesIn(Path entry) throws IOException {
    if (Files.isDirectory(entry)) {
      try (Stream<Path> walk = Files.walk(entry, FileVisitOption.FOLLOW_LINKS)) {
        return walk.map(file -> entry.relativize(file).toString()).toList();
      }
    }
    try (JarFile jar = new JarFile(entry.toFile())) {
      return jar.stream().map(JarEntry::getName).toList();
    }
  }

  private void add(String name) throws IOException {
    byte[] bytes;
    try (InputStream in = ClassLoader.getSystemResourceAsStream(name + ENDING)) {
      bytes = in.readAllBytes();
    }
    if (!isGeneratedRecord(bytes) && names.add(name.replace('/', '.'))) {
      Path file = folder.resolve(name + ENDING);
      Files.createDirectories(file.getParent());
      Files.write(file, bytes);
    }
  }

  /**
   * Avro loads its generated classes by name, through its own loader. Their static fields hold only
   * the schema and its codecs, so they can be shared like a library's.
   */
  private static boolean isGeneratedRecord(byte[] bytes) {
    return new String(bytes, ISO_8859_1).contains("Lorg/apache/avro/specific/AvroGenerated;");
  }

  /** It has the user's classes, and leaves all else to the class path. */
  ClassLoader newLoader() {
    return new URLClassLoader(new URL[] {place}) {
      @Override
      protected Class<?> loadClass(String name, boolean links) throws ClassNotFoundException {
        if (!names.contains(name)) {
          return super.loadClass(name, links);
        }
        Class<?> known = findLoadedClass(name);
        if (known != null) {
          return known;
        }
        rehearseProbes(name);
        return findClass(name);
      }

      /** A framework that scans packages must not find a class twice. */
      @Override
      public Enumeration<URL> findResources(String name) {
        return Collections.emptyEnumeration();
      }
    };
  }

  private void rehearseProbes(String name) {
    try {
      MappedLines.rehearse(Files.readAllBytes(folder.resolve(name.replace('.', '/') + ENDING)));
    } catch (IOException | IllegalArgumentException e) {
      // A class that cannot take probes runs without them.
    }
  }

  /** Returns the names of the originals that a library has had loaded. */
  List<String> shared(Instrumentation jvm) {
    return Stream.<Class<?>>of(jvm.getInitiatedClasses(ClassLoader.getSystemClassLoader()))
        .map(Class::getName)
        .filter(names::contains)
        .sorted()
        .toList();
  }

  private static final class Lister implements ClassFileTransformer {
    private final WorkerCode code = new WorkerCode();
    private final OutputStream list;

    Lister(OutputStream list) {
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
}
