package io.sinkproof.connect;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClassFolderTest {
  interface Plugin {}

  abstract static class Base implements Plugin {}

  static class Derived extends Base {}

  static class Unrelated {}

  private static final String MANIFEST = "META-INF/services/" + Plugin.class.getName();

  @TempDir Path folder;
  @TempDir Path copy;
  private final List<Path> files = new ArrayList<>();

  private void add(String path, byte[] bytes) throws IOException {
    Files.createDirectories(folder.resolve(path).getParent());
    files.add(Files.write(folder.resolve(path), bytes));
  }

  private void linkWith(Class<?>... types) throws IOException {
    for (Class<?> type : types) {
      String path = type.getName().replace('.', '/') + ".class";
      try (InputStream in = ClassLoader.getSystemResourceAsStream(path)) {
        add(path, in.readAllBytes());
      }
    }
    new ClassFolder(folder, files).linkWithManifests(copy, List.of(Plugin.class.getName()));
  }

  @Test
  void listsOnlyConcreteImplementations() throws IOException {
    linkWith(Plugin.class, Base.class, Derived.class, Unrelated.class);
    assertEquals(List.of(Derived.class.getName()), Files.readAllLines(copy.resolve(MANIFEST)));
    assertFalse(Files.exists(folder.resolve("META-INF")));
  }

  @Test
  void extendsManifestWithoutChangingTheOriginal() throws IOException {
    add(MANIFEST, "other.Plugin".getBytes());
    linkWith(Derived.class);
    assertEquals(
        List.of(Derived.class.getName(), "other.Plugin"),
        Files.readAllLines(copy.resolve(MANIFEST)));
    assertEquals("other.Plugin", Files.readString(folder.resolve(MANIFEST)));
  }

  @Test
  void keepsResourcesAndSkipsInvalidClasses() throws IOException {
    add("a b/version.txt", "1".getBytes());
    add("Empty.class", new byte[0]);
    add("Zeros.class", new byte[64]);
    add("Text.class", "this is no class file".getBytes());
    linkWith(Derived.class);
    assertEquals("1", Files.readString(copy.resolve("a b/version.txt")));
    assertEquals(List.of(Derived.class.getName()), Files.readAllLines(copy.resolve(MANIFEST)));
  }
}
