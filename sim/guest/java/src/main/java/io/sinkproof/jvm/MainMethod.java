package io.sinkproof.jvm;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.jar.JarFile;
import java.util.stream.Stream;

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
    Class<?> owner = Class.forName(type, true, loader);
    Method main =
        find(owner, String[].class)
            .or(() -> find(owner))
            .orElseThrow(() -> new NoSuchMethodException(type + ".main"));
    main.setAccessible(true);
    Object instance = null;
    if (!Modifier.isStatic(main.getModifiers())) {
      Constructor<?> constructor = owner.getDeclaredConstructor();
      constructor.setAccessible(true);
      instance = constructor.newInstance();
    }
    Object[] given = {arguments.toArray(String[]::new)};
    main.invoke(instance, Arrays.copyOf(given, main.getParameterCount()));
  }

  /** Since Java 25 (JEP 512), main need not be public or static, or take the arguments. */
  private static Optional<Method> find(Class<?> owner, Class<?>... parameters) {
    return Stream.<Class<?>>iterate(owner, Objects::nonNull, Class::getSuperclass)
        .flatMap(each -> Stream.of(each.getDeclaredMethods()))
        .filter(method -> method.getName().equals("main"))
        .filter(method -> !Modifier.isPrivate(method.getModifiers()))
        .filter(method -> Arrays.equals(method.getParameterTypes(), parameters))
        .findFirst();
  }
}
