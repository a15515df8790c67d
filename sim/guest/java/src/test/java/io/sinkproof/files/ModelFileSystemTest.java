package io.sinkproof.files;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.sinkproof.Setup;
import io.sinkproof.junit.SinkproofServer;
import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.apache.flink.core.fs.FSDataOutputStream;
import org.apache.flink.core.fs.FileStatus;
import org.apache.flink.core.fs.FileSystem;
import org.apache.flink.core.fs.Path;
import org.apache.flink.core.fs.RecoverableFsDataOutputStream;
import org.apache.flink.core.fs.RecoverableWriter;
import org.apache.flink.core.fs.RecoverableWriter.ResumeRecoverable;
import org.apache.flink.util.function.FunctionWithException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

class ModelFileSystemTest {
  @RegisterExtension static final SinkproofServer SERVER = new SinkproofServer();

  private Path root;
  private FileSystem files;
  private Mount observer;

  @BeforeEach
  void mount() throws IOException {
    Setup setup = new Setup(SERVER.endpoint(), Map.of());
    root = ModelFileSystem.mount(setup, true);
    files = root.getFileSystem();
    observer = new Mount(new InetSocketAddress(setup.host(), setup.port()), false);
  }

  @AfterEach
  void disconnect() {
    observer.disconnect();
  }

  /** Writes, persists, resumes and commits at random, and logs each result and what then exists. */
  private static List<String> play(
      long seed, Path directory, FunctionWithException<Path, Long, IOException> lineCount)
      throws IOException {
    Random random = new Random(seed);
    FileSystem system = directory.getFileSystem();
    RecoverableWriter writer = system.createRecoverableWriter();
    RecoverableFsDataOutputStream out = null;
    List<byte[]> saved = new ArrayList<>();
    List<String> log = new ArrayList<>();
    var serializer = writer.getResumeRecoverableSerializer();
    for (int step = 0; step < 25; step++) {
      int choice = out == null && saved.isEmpty() ? 0 : random.nextInt(8);
      String result = "done";
      try {
        if (choice < 5 && out == null) {
          out = writer.open(new Path(directory, "part-" + step));
        } else if (choice < 3) {
          out.write("{}\n".repeat(choice).concat("{}").getBytes(UTF_8));
          out.write('\n');
        } else if (choice < 5) {
          saved.add(serializer.serialize(out.persist()));
        } else if (!saved.isEmpty()) {
          ResumeRecoverable point =
              serializer.deserialize(1, saved.get(random.nextInt(saved.size())));
          if (out != null) {
            out.close();
            out = null;
          }
          if (choice == 5) {
            out = writer.recover(point);
          } else if (choice == 6) {
            writer.recoverForCommit(point).commitAfterRecovery();
          } else {
            writer.recover(point).closeForCommit().commit();
          }
        }
      } catch (IOException e) {
        result = "failed";
      }
      Map<String, Long> lines = new TreeMap<>();
      for (FileStatus file : system.listStatus(directory)) {
        Path path = file.getPath();
        lines.put(path.getName().split(".inprogress")[0], lineCount.apply(path));
      }
      log.add("%d %s at %d: %s".formatted(choice, result, out == null ? -1 : out.getPos(), lines));
    }
    if (out != null) {
      out.close();
    }
    return log;
  }

  @Test
  void theWriterAgreesWithThatOfFlinksLocalFileSystem(@TempDir File local) throws IOException {
    int failures = 0;
    for (long seed = 1; seed <= 12; seed++) {
      List<String> expected =
          play(
              seed,
              Path.fromLocalFile(new File(local, "d" + seed)),
              path -> (long) Files.readAllLines(new File(path.getPath()).toPath()).size());
      Path directory = new Path(root, "d" + seed);
      assertEquals(
          expected, play(seed, directory, path -> observer.countLines(Mount.nameOf(path))));
      failures += expected.toString().contains("failed") ? 1 : 0;
    }
    assertTrue(failures > 0);
  }

  private List<String> list(String directory) throws IOException {
    return Arrays.stream(files.listStatus(new Path(root, directory)))
        .map(file -> file.getPath().getPath() + (file.isDir() ? "/" : ""))
        .toList();
  }

  @Test
  void filesCanBeCreatedRenamedListedAndDeleted() throws IOException {
    Path first = new Path(root, "d/größe 1");
    try (FSDataOutputStream out = files.create(first, FileSystem.WriteMode.NO_OVERWRITE)) {
      out.write("{}\n{}".getBytes(UTF_8));
    }
    assertEquals(2, observer.countLines("d/größe 1"));
    assertThrows(IOException.class, () -> files.create(first, FileSystem.WriteMode.NO_OVERWRITE));
    assertTrue(files.rename(first, new Path(root, "d/e/second")));
    assertFalse(files.rename(first, new Path(root, "d/e/second")));
    files.create(first, FileSystem.WriteMode.OVERWRITE).close();
    assertEquals(List.of("/d/e/", "/d/größe 1"), list("d"));
    assertThrows(IOException.class, () -> files.delete(new Path(root, "d/e"), false));
    assertTrue(files.delete(new Path(root, "d/e"), true));
    assertFalse(files.exists(new Path(root, "d/e")));
    assertTrue(files.getFileStatus(new Path(root, "d")).isDir());
  }

  /** Creates, renames, deletes and reads at random, among so few paths that they collide. */
  private static List<String> shuffle(long seed, Path top) throws IOException {
    Random random = new Random(seed);
    FileSystem system = top.getFileSystem();
    List<String> log = new ArrayList<>();
    for (int step = 0; step < 60; step++) {
      Path directory = new Path(top, "d" + random.nextInt(3));
      Path file = new Path(directory, "f" + random.nextInt(2));
      byte[] bytes = new byte[1 + random.nextInt(600)];
      random.nextBytes(bytes);
      int choice = random.nextInt(9);
      try {
        Object result =
            switch (choice) {
              case 0 -> system.mkdirs(directory);
              case 1 -> system.rename(file, new Path(directory, "f0"));
              case 2 -> system.rename(directory, new Path(top, "d0"));
              case 3 -> system.delete(directory, random.nextBoolean());
              case 4 -> system.getFileStatus(file).getLen();
              case 5, 6 -> {
                try (var in = system.open(file)) {
                  in.seek(1);
                  yield Arrays.hashCode(in.readAllBytes());
                }
              }
              default -> {
                try (var out = system.create(file, FileSystem.WriteMode.OVERWRITE)) {
                  out.write(bytes);
                  yield out.getPos();
                }
              }
            };
        log.add(choice + ": " + result);
      } catch (IOException e) {
        log.add(choice + " failed");
      }
      // Flink's local rename makes the target's directory even if the source is missing.
      if (choice == 1) {
        system.mkdirs(directory);
      }
    }
    return log;
  }

  @Test
  void bytesAndDirectoriesAgreeWithFlinksLocalFileSystem(@TempDir File local) throws IOException {
    for (long seed = 1; seed <= 8; seed++) {
      assertEquals(
          shuffle(seed, Path.fromLocalFile(new File(local, "t" + seed))),
          shuffle(seed, new Path(root, "t" + seed)));
    }
  }

  @Test
  void aNumberThatIsNoCountIsRefused() throws IOException {
    observer.create("a");
    for (long lines : new long[] {-1, 1L << 32}) {
      IOException refusal = assertThrows(IOException.class, () -> observer.truncate("a", lines));
      assertTrue(refusal.getMessage().contains("must be a number of lines"), refusal.getMessage());
    }
  }
}
