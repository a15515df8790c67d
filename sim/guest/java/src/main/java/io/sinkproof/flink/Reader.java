package io.sinkproof.flink;

import io.sinkproof.DestinationReader;
import io.sinkproof.Setup;
import io.sinkproof.flink.sql.SqlFile;
import io.sinkproof.jvm.Command;
import io.sinkproof.jvm.CommandReader;
import io.sinkproof.jvm.Failures;
import io.sinkproof.jvm.Json;
import io.sinkproof.jvm.Logging;
import io.sinkproof.jvm.Routes;
import io.sinkproof.jvm.Seeds;
import io.sinkproof.jvm.ServerCalls;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;

/** The process that runs a {@link DestinationReader}. A reply has rows, or an exception. */
public final class Reader {
  private Reader() {}

  /** Takes the name of the user's class. */
  public static void main(String[] args) throws Exception {
    System.setIn(InputStream.nullInputStream());
    Logging.install();
    GsFileSystem.install();
    Loads loads = new Loads(args[0]);
    Object subject = Loads.areAwaited() ? null : load(loads.subject());
    OutputStream replies = new FileOutputStream(FileDescriptor.in);
    CommandReader commands = new CommandReader(new FileInputStream(FileDescriptor.in));
    for (Command command = commands.next(); command != null; command = commands.next()) {
      if (!command.op().equals("load")) {
        replies.write(Json.toLine(reply(subject, command)));
      } else if (loads.take(command.keys())) {
        subject = load(loads.subject());
      }
    }
    // Shutdown hooks could wait for virtual time, which no longer moves.
    Runtime.getRuntime().halt(0);
  }

  static boolean isDeclaredBy(String subject) throws ClassNotFoundException {
    return DestinationReader.class.isAssignableFrom(Class.forName(subject));
  }

  /** Returns the user's class, or a table of SQL. */
  private static Object load(String name) throws Exception {
    return SqlFile.isJob(name) ? Decoder.load(name) : Class.forName(name);
  }

  private static Map<String, Object> reply(Object subject, Command command) {
    Class<?> type = subject instanceof Class<?> named ? named : null;
    Seeds.restart(Long.parseUnsignedLong(command.text("seed")));
    Routes.enter(command.text("endpoint"));
    if (type != null && ServerCalls.isDeclaredBy(type)) {
      return ServerCalls.reply(type, command);
    }
    Setup setup = new Setup(command.text("endpoint"), command.options());
    try {
      var user = (DestinationReader) (type == null ? subject : type.getConstructor().newInstance());
      if (command.op().equals("prepare")) {
        user.prepare(setup, command.text("destination"));
        return Map.of("rows", List.of());
      }
      return Map.of("rows", List.copyOf(user.read(setup, command.text("destination"))));
    } catch (Exception | LinkageError | AssertionError e) {
      return Map.of("exception", Failures.summary(e));
    }
  }
}
