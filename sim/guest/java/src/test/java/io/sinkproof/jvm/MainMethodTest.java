package io.sinkproof.jvm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MainMethodTest {
  @Test
  void argumentsKeepTheirSpaces() throws Exception {
    assertEquals(
        new MainMethod("shop.Main", List.of("two words", "", "-jar")),
        MainMethod.of(
            List.of("java", "-cp", "shop.Main", "shop.Main", "two words", "", "-jar"),
            "shop.Main two words  -jar"));
  }

  @Test
  void theManifestOfAJarNamesTheClass(@TempDir Path folder) throws Exception {
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    manifest.getMainAttributes().put(Attributes.Name.MAIN_CLASS, "shop.Main");
    Path jar = folder.resolve("my shop.jar");
    new JarOutputStream(Files.newOutputStream(jar), manifest).close();
    assertEquals(
        new MainMethod("shop.Main", List.of("a")),
        MainMethod.of(List.of("java", "-jar", jar.toString(), "a"), jar + " a"));
  }

  @Test
  void sourceFilesHaveNone() throws Exception {
    assertNull(
        MainMethod.of(
            List.of("java", "Main.java"),
            "jdk.compiler/com.sun.tools.javac.launcher.Main Main.java"));
  }
}
