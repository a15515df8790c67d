package io.sinkproof.flink;

import io.sinkproof.SinkUnderTest;
import io.sinkproof.StreamUnderTest;
import io.sinkproof.flink.sql.SqlFile;
import io.sinkproof.jvm.Failures;
import io.sinkproof.jvm.Json;
import io.sinkproof.jvm.Logging;
import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/**
 * The process that runs {@link SinkUnderTest#decode}. Each line on descriptor 0 is a payload in
 * base64. The reply has its rows, or an exception.
 */
public final class Decoder {
  private Decoder() {}

  /** Takes the name of a class that implements SinkUnderTest or StreamUnderTest. */
  public static void main(String[] args) throws Exception {
    System.setIn(InputStream.nullInputStream());
    Logging.install();
    Loads loads = new Loads(args[0]);
    Object user = Loads.areAwaited() ? null : load(loads.subject());
    OutputStream replies = new FileOutputStream(FileDescriptor.in);
    BufferedReader lines =
        new BufferedReader(
            new InputStreamReader(
                new FileInputStream(FileDescriptor.in), StandardCharsets.US_ASCII));
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      if (!line.startsWith("{")) {
        replies.write(Json.toLine(reply(user, Base64.getDecoder().decode(line))));
      } else if (loads.take(Json.parseObject(line))) {
        user = load(loads.subject());
      }
    }
    // Shutdown hooks could wait for virtual time, which no longer moves.
    Runtime.getRuntime().halt(0);
  }

  static Object load(String subject) throws Exception {
    return SqlFile.isJob(subject)
        ? SqlFile.loadTable(subject)
        : Class.forName(subject).getConstructor().newInstance();
  }

  static boolean isDeclaredBy(Object user) throws NoSuchMethodException {
    Object own = user instanceof AttachedSink<?> attached ? attached.user() : user;
    Class<?> owner = own.getClass().getMethod("decode", byte[].class).getDeclaringClass();
    return owner != SinkUnderTest.class && owner != StreamUnderTest.class;
  }

  static Map<String, Object> reply(Object user, byte[] payload) {
    try {
      List<String> rows =
          user instanceof StreamUnderTest<?> stream
              ? stream.decode(payload)
              : ((SinkUnderTest<?>) user).decode(payload);
      return Map.of("rows", List.copyOf(rows));
    } catch (Exception | LinkageError | AssertionError e) {
      return Map.of("exception", Failures.summary(e));
    }
  }
}
