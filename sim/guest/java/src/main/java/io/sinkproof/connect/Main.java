package io.sinkproof.connect;

import io.sinkproof.jvm.Agent;
import io.sinkproof.jvm.Command;
import io.sinkproof.jvm.CommandReader;
import io.sinkproof.jvm.CoverageCommands;
import io.sinkproof.jvm.Failures;
import io.sinkproof.jvm.Json;
import io.sinkproof.jvm.Linkage;
import io.sinkproof.jvm.Logging;
import io.sinkproof.jvm.OwnCode;
import io.sinkproof.jvm.ProcessCommands;
import io.sinkproof.jvm.Refusal;
import io.sinkproof.jvm.quirks.NettyQuirks;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Map;

/** Connects a {@link Host} to the socket on descriptor 0. */
public final class Main {
  private static final OutputStream SOCKET = new FileOutputStream(FileDescriptor.in);
  private static final int MESSAGE_MAX = 800;

  private Main() {}

  /** Takes a connector's file, or the name of a class that implements ConnectorUnderTest. */
  public static void main(String[] args) {
    int status = 0;
    try {
      System.setIn(InputStream.nullInputStream());
      Logging.install();
      NettyQuirks.disableLeakDetection();
      serve(args[0]);
    } catch (Throwable e) {
      e.printStackTrace();
      status = 1;
    }
    // Shutdown hooks could wait for virtual time, which no longer moves.
    Runtime.getRuntime().halt(status);
  }

  private static void serve(String name) throws IOException {
    CoverageCommands coverage = new CoverageCommands(Main::send);
    OwnCode own = new OwnCode(ConnectSinks.API, ConfigFile.isNamed(name) ? "/" : name);
    ProcessCommands process = new ProcessCommands(own, Main::send);
    Host host = start(name);
    CommandReader reader = new CommandReader(new FileInputStream(FileDescriptor.in));
    for (Command command = reader.next(); command != null; command = reader.next()) {
      if (host != null && !coverage.accept(command) && !process.accept(command)) {
        host.accept(command);
      }
    }
  }

  /** Sends the first line. Returns null after a refusal. */
  private static Host start(String name) {
    String message;
    try {
      Flags flags = Flags.of(System.getProperties());
      Subject subject = Subject.named(name, flags);
      KafkaPatches.install(Agent.instrumentation());
      Deployment deployment = Deployment.load(subject, flags);
      send(deployment.hello());
      return new Host(deployment, Main::send);
    } catch (Refusal e) {
      message = e.getMessage();
    } catch (Exception | LinkageError e) {
      e.printStackTrace();
      message = "cannot load the connector: " + Failures.summary(e);
      message += Linkage.advice(e).map(advice -> "; " + advice).orElse("");
    }
    if (message.length() > MESSAGE_MAX) { // It repeats a long value of the file.
      int half = MESSAGE_MAX / 2;
      message = message.substring(0, half) + "..." + message.substring(message.length() - half);
      message = message.replaceAll("\\p{Cs}", "");
    }
    send(Map.of("op", "refused", "message", message));
    return null;
  }

  private static synchronized void send(Map<String, Object> reply) {
    try {
      SOCKET.write(Json.toLine(ProcessCommands.announce(reply)));
    } catch (IOException e) {
      Runtime.getRuntime().halt(0); // sinkproof has closed the socket.
    }
  }
}
