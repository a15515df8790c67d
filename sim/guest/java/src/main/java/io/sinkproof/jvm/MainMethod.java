package io.sinkproof.jvm;

import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.JarFile;

/** What the {@code java} command calls. */
record MainMethod(String type, List<String> arguments) {
  /** Returns null unless the command names a class on the class path, or a jar. */
  static MainMethod ofThisProcess() throws IOException {
    String line =
        new String(
            Files.readAllBytes(Path.of("/proc/self/cmdline")),
            Charset.forName(System.getProperty("sun.jnu.encoding")));
    List<String> words = List.of(line.substring(0, line.length() - 1).split("\0", -1));
    return System.getProperty("jdk.module.main") != null
        ? null
        : of(words, System.getProperty("sun.java.command", ""));
  }

  /** The JVM has the last words joined by spaces, which an argument may also contain. */
  static MainMethod of(List<String> words, String joined) throws IOException {
    for (int first = 1; first < words.size(); first++) {
      if (String.join(" ", words.subList(first, words.size())).equals(joined)) {
        String name = words.get(first);
        boolean isJar = words.subList(0, first).contains("-jar");
        return new MainMethod(
            (isJar ? mainClassOf(name) : name).replace('/', '.'),
            words.subList(first + 1, words.size()));
      }
    }
    return null;
  }

  private static String mainClassOf(String path) throws IOException {
    try (JarFile jar = new JarFile(path)) {
      return jar.getManifest().getMainAttributes().getValue("Main-Class").trim();
    }
  }

  void call(ClassLoader loader) throws ReflectiveOperationException {
    Method main = Class.forName(type, true, loader).getMethod("main", String[].class);
    main.setAccessible(true);
    main.invoke(null, (Object) arguments.toArray(String[]::new));
  }
}
