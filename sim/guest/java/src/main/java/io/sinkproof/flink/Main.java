package io.sinkproof.flink;

import io.sinkproof.files.CurrentOperator;
import io.sinkproof.jvm.Agent;
import io.sinkproof.jvm.Command;
import io.sinkproof.jvm.CommandReader;
import io.sinkproof.jvm.Connections;
import io.sinkproof.jvm.CoverageCommands;
import io.sinkproof.jvm.Failures;
import io.sinkproof.jvm.Json;
import io.sinkproof.jvm.Linkage;
import io.sinkproof.jvm.LocalSteps;
import io.sinkproof.jvm.Logging;
import io.sinkproof.jvm.OwnCode;
import io.sinkproof.jvm.ProcessCommands;
import io.sinkproof.jvm.Refusal;
import io.sinkproof.jvm.ServerCalls;
import io.sinkproof.jvm.coverage.Probes;
import io.sinkproof.jvm.quirks.NettyQuirks;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.LinkedHashMap;
import java.util.Map;

/** Connects a {@link Host} to the socket on descriptor 0. */
public final class Main {
  private static final OutputStream SOCKET = new FileOutputStream(FileDescriptor.in);

  private static boolean isPatched;
  private static Map<String, Object> hello;

  private Main() {}

  /** Takes the name of a class that implements SinkUnderTest or StreamUnderTest. */
  public static void main(String[] args) {
    int status = 0;
    try {
      if (args.length != 1) {
        throw new IllegalArgumentException("usage: io.sinkproof.flink.Main CLASS");
      }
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

  private static void serve(String className) throws IOException {
    CoverageCommands coverage = new CoverageCommands(Main::send);
    ProcessCommands process =
        new ProcessCommands(new OwnCode(FlinkSinks.API, className), Main::send);
    Connections.listen(Main::reportConnection);
    Loads loads = new Loads(className);
    Host host = Loads.areAwaited() ? null : start(className);
    CommandReader reader = new CommandReader(new FileInputStream(FileDescriptor.in));
    for (Command command = reader.next(); command != null; command = reader.next()) {
      if (command.op().equals("load")) {
        if (loads.take(command.keys()) || host == null) {
          if (LocalSteps.areSuspended()) {
            return; // That cannot be undone, so sinkproof starts another JVM.
          }
          Probes.forgetCheck();
          host = start(loads.subject());
        } else {
          send(hello);
        }
      } else if (host != null && !coverage.accept(command) && !process.accept(command)) {
        host.accept(command);
      }
    }
  }

  private static void reportConnection(int port) {
    String sender = CurrentOperator.name();
    if (!sender.isEmpty()) {
      send(Map.of("op", "connected", "port", port, "sender", sender));
    }
  }

  /** Sends the first line. Returns null after a refusal. */
  private static Host start(String className) {
    String message;
    try {
      String version = FlinkVersions.present();
      boolean isTested = FlinkVersions.isTested(version);
      if (!isPatched) {
        FlinkPatches.install(Agent.instrumentation());
        if (!isTested) {
          SelfTest.require(version);
        }
        GsFileSystem.install();
        isPatched = true;
      }
      Job<?> job = JobLoader.load(className);
      hello = new LinkedHashMap<>(job.hello());
      if (job.user() instanceof Planned<?> sql) {
        sql.describe(hello);
      } else {
        hello.put("reads", Reader.isDeclaredBy(className));
        ServerCalls.describe(
            job.user() instanceof AttachedSink<?> sink ? sink.user() : job.user(), hello);
      }
      if (!isTested) {
        hello.put("caution", FlinkVersions.caution(version));
      }
      send(hello);
      return new Host(job, Main::send);
    } catch (Refusal e) {
      message = e.getMessage();
    } catch (Exception | LinkageError e) {
      e.printStackTrace();
      message = "cannot build the sink of " + className + ": " + Failures.summary(e);
      message += Linkage.advice(e).map(advice -> "; " + advice).orElse("");
      if (Failures.isOfNetwork(e)) {
        message += ". If building it sends requests, declare Contract.buildSendsRequests";
      }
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
