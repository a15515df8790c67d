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

  @Test
  void aNumberThatIsNoCountIsRefused() throws IOException {
    observer.create("a");
    for (long lines : new long[] {-1, 1L << 32}) {
      IOException refusal = assertThrows(IOException.class, () -> observer.truncate("a", lines));
      assertTrue(refusal.getMessage().contains("must be a number of lines"), refusal.getMessage());
    }
  }
}
