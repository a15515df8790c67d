package io.sinkproof.jvm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.CodeSigner;
import java.security.CodeSource;
import java.security.ProtectionDomain;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OwnCodeTest {
  private record Constant(String name, int size, Object part) {}

  @TempDir private Path folder;

  private final OwnCode own =
      new OwnCode(new SinkApi(List.of("engine/Sink"), List.of("engine/")), "com.shop.test.Check");

  private Path jarWithSinks(String... sinks) throws IOException {
    Path jar = Files.createTempFile(folder, "sink", ".jar");
    try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(jar))) {
      for (String sink : sinks) {
        out.putNextEntry(new ZipEntry(sink + ".class"));
        out.write("engine/Sink".getBytes(UTF_8));
      }
    }
    return jar;
  }

  private boolean includes(Path place, String name) throws IOException {
    CodeSource source = new CodeSource(place.toUri().toURL(), (CodeSigner[]) null);
    ClassLoader plugin = new ClassLoader(null) {};
    return own.includes(plugin, name, new ProtectionDomain(source, null), new byte[0]);
  }

  @Test
  void aConnectorIsIncludedWithoutTheLibrariesInItsJar() throws IOException {
    Path jar = jarWithSinks("org/acme/sink/AcmeSink", "org/apache/iceberg/flink/sink/IcebergSink");
    assertTrue(includes(jar, "org/acme/util/Counter"));
    assertTrue(includes(jar, "org/apache/iceberg/flink/util/Counter"));
    assertFalse(includes(jar, "org/apache/iceberg/types/Types"));
    assertFalse(includes(jar, "org/acme/shaded/io/grpc/Context"));
    assertFalse(includes(jar, "io/grpc/Context"));
    assertFalse(includes(jarWithSinks(), "org/acme/client/Client"));
  }

  @Test
  void aRelocatedConnectorIsIncluded() throws IOException {
    Path jar = jarWithSinks("com/other/shaded/org/acme/sink/AcmeSink");
    assertTrue(includes(jar, "com/other/shaded/org/acme/util/Counter"));
    assertFalse(includes(jar, "com/other/shaded/io/grpc/Context"));
  }

  @Test
  void directoriesAndTheTestedProjectAreIncludedButNeverTheEngine() throws IOException {
    assertTrue(includes(folder, "any/Class"));
    assertTrue(includes(jarWithSinks(), "com/shop/common/Ids"));
    assertFalse(includes(folder, "engine/Task"));
  }

  @Test
  void aClassWithoutPackageHasTheUnnamedProject() {
    assertEquals("", Projects.of("Check"));
    assertEquals("example/", Projects.of("example/Check"));
  }

  @Test
  void onlyAnUnchangeableValueWithTheSameContentIsAConstant() {
    assertTrue(Constants.areAlike(new Constant("a", 1000, null), new Constant("a", 1000, null)));
    assertFalse(Constants.areAlike(new Constant("a", 1, null), new Constant("b", 1, null)));
    assertFalse(
        Constants.areAlike(
            new Constant("a", 1, new ArrayList<>()), new Constant("a", 1, new ArrayList<>())));
  }
}
