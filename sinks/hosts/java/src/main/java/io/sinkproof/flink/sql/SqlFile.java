package io.sinkproof.flink.sql;

import io.sinkproof.flink.Planned;
import io.sinkproof.flink.sql.Script.Target;
import io.sinkproof.jvm.Refusal;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The entry to this package. It loads without Flink's table jars, to say which are missing. */
public final class SqlFile {
  private static final String TABLE = "org/apache/flink/table/";

  /** Each jar, and resources of which it has one. */
  private static final String[][] JARS = {
    {"flink-table-api-java-bridge", "api/bridge/java/StreamTableEnvironment.class"},
    {"flink-table-runtime", "runtime/typeutils/InternalTypeInfo.class"},
    {
      "flink-table-planner-loader",
      "planner/loader/PlannerModule.class",
      "planner/delegation/PlannerBase.class"
    }
  };

  private SqlFile() {}

  /** Reads the file and the flags, and returns the file's sink. */
  public static Planned<?> load(String path) throws Refusal {
    Flags flags = Flags.of(System.getProperties());
    Target target = Script.sinkOf(read(path), flags.table());
    requireJars();
    return new SqlSink(target, flags);
  }

  private static String read(String path) throws Refusal {
    try {
      return Files.readString(Path.of(path));
    } catch (NoSuchFileException e) {
      throw new Refusal("there is no such file");
    } catch (CharacterCodingException e) {
      throw new Refusal("the file is not in UTF-8");
    } catch (IOException e) {
      throw new Refusal("the file cannot be read: " + e);
    }
  }

  private static void requireJars() throws Refusal {
    List<String> missing = new ArrayList<>();
    for (String[] jar : JARS) {
      if (List.of(jar).subList(1, jar.length).stream()
          .allMatch(name -> ClassLoader.getSystemResource(TABLE + name) == null)) {
        missing.add(jar[0]);
      }
    }
    if (!missing.isEmpty()) {
      throw new Refusal(
          "the class path needs " + String.join(", ", missing) + ", as in Flink's lib folder");
    }
  }
}
