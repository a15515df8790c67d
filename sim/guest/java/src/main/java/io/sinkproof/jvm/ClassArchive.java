package io.sinkproof.jvm;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.ProtectionDomain;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Describes the class data archive of a worker's JVM to {@link ArchiveDump}, which writes it.
 *
 * <p>An archive covers only the jars before the first folder of the class path. So later attempts
 * get the folders last, unless that would change which class or resource is found. The shim's agent
 * replaces the class path before the JVM reads it, and {@link #prepare} restores the property.
 */
final class ClassArchive {
  private static final String CLASS_PATH = "java.class.path";
  private static final String FOLDER = "sinkproof.archive.folder";
  private static final String GIVEN = "sinkproof.archive.given";
  private static final String ARCHIVED = "sinkproof.archive.path";
  private static final String STEM = "sinkproof.archive.stem";
  private static final int FILES_MAX = 5000;

  private ClassArchive() {}

  /**
   * Classes from before Java 6 are archived unlinked, and JDK 17 crashes on them once an agent has
   * retransformed any class. Returning their bytes makes the JVM parse them instead. That cannot
   * cover ASM, which loads inside transformers, so the agent's own jar is not archived.
   */
  private static final class OldClasses implements ClassFileTransformer {
    private static final int JAVA_6 = 50;

    @Override
    public byte[] transform(
        ClassLoader loader, String name, Class<?> old, ProtectionDomain domain, byte[] bytes) {
      return Byte.toUnsignedInt(bytes[7]) < JAVA_6 ? bytes.clone() : null;
    }
  }

  /** Returns the stem of the files that the first run has left, or null. */
  static String prepare(Instrumentation jvm) {
    jvm.addTransformer(new OldClasses());
    String folder = System.clearProperty(FOLDER);
    String given = System.clearProperty(GIVEN);
    String stem = System.clearProperty(STEM);
    boolean isArchived = System.getProperty(CLASS_PATH, "").equals(System.clearProperty(ARCHIVED));
    if (isArchived) {
      System.setProperty(CLASS_PATH, given);
    }
    try {
      if (folder != null && !hasOwnSettings()) {
        String own = folder + "/pid" + ProcessHandle.current().pid();
        OwnClasses.list(jvm, own + ".own");
        describe(own);
      }
    } catch (IOException | UncheckedIOException e) {
      System.err.println("sinkproof: the JVM starts without a class data archive: " + e);
    }
    return isArchived ? stem : null;
  }

  /** Returns the command line, with a NUL after each word, and the variables that add flags. */
  static String flags() throws IOException {
    return Files.readString(Path.of("/proc/self/cmdline"), StandardCharsets.ISO_8859_1)
        + System.getenv("JDK_JAVA_OPTIONS")
        + System.getenv("JAVA_TOOL_OPTIONS")
        + System.getenv("_JAVA_OPTIONS");
  }

  private static boolean hasOwnSettings() throws IOException {
    return Pattern.compile("-Xshare|-XX:.?\\w*(Archive|AOT)").matcher(flags()).find();
  }

  private static void describe(String stem) throws IOException {
    String given = System.getProperty(CLASS_PATH, "");
    if (given.isEmpty() || given.contains("\"")) {
      return;
    }
    List<Path> entries =
        foldersLast(
            Arrays.stream(given.split(File.pathSeparator, -1)).map(Path::of).toList(),
            ClassLoader.getSystemClassLoader());
    int jars = (int) entries.stream().takeWhile(Files::isRegularFile).count();
    List<Path> archived = entries.stream().limit(jars).map(Path::toAbsolutePath).toList();
    // A Flink job starts too few JVMs to pay for an archive.
    if (WorkerCode.JOB_MAIN == null) {
      Files.writeString(Path.of(stem + ".jars"), joined(archived));
    }
    writeFlags(
        stem + ".flags",
        "-D" + STEM + "=" + stem,
        "-D" + GIVEN + "=" + given,
        "-D" + ARCHIVED + "=" + joined(entries));
    Files.writeString(Path.of(stem + ".home"), System.getProperty("java.home"));
  }

  /** Takes the loader of these entries. One that does not exist may become a folder. */
  static List<Path> foldersLast(List<Path> entries, ClassLoader loader) throws IOException {
    List<Path> ordered = new ArrayList<>();
    List<Path> folders = new ArrayList<>();
    int cleared = 0;
    for (Path entry : entries) {
      boolean isJar = Files.isRegularFile(entry);
      for (; isJar && cleared < folders.size(); cleared++) {
        if (mayHideAnother(folders.get(cleared), loader)) {
          return new ArrayList<>(entries);
        }
      }
      (isJar ? ordered : folders).add(entry);
    }
    ordered.addAll(folders);
    return ordered;
  }

  private static boolean mayHideAnother(Path folder, ClassLoader loader) throws IOException {
    if (!Files.exists(folder)) {
      return false;
    }
    try (Stream<Path> walk = Files.walk(folder, FileVisitOption.FOLLOW_LINKS)) {
      List<Path> files = walk.filter(Files::isRegularFile).limit(FILES_MAX).toList();
      return files.size() == FILES_MAX
          || files.stream()
              .anyMatch(file -> loader.resources(folder.relativize(file).toString()).count() > 1);
    }
  }

  private static String joined(List<Path> entries) {
    return entries.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
  }

  static void writeFlags(String file, String... flags) throws IOException {
    Files.write(Path.of(file), Arrays.stream(flags).map(flag -> '"' + flag + '"').toList());
  }
}
