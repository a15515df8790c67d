import static java.nio.charset.StandardCharsets.UTF_8;

import io.sinkproof.Contract;
import io.sinkproof.Guarantee;
import io.sinkproof.Row;
import io.sinkproof.Service;
import io.sinkproof.Setup;
import io.sinkproof.SinkUnderTest;
import java.io.IOException;
import java.io.Serializable;
import java.io.UncheckedIOException;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;
import org.acme.names.Names;
import org.apache.flink.api.connector.sink2.Sink;
import org.apache.flink.api.connector.sink2.SinkWriter;

/** Sinks that depend on their process. The script beside this file has the verdict of each. */
public final class ProcessSinks {
  private static final String QUEUE = "projects/p/locations/l/queues/orders";

  private ProcessSinks() {}

  /** Correct: creates a task for each row, with a name that follows from the row. */
  abstract static class Tasks implements SinkUnderTest<String>, Serializable {
    @Override
    public Contract contract() {
      return new Contract(Service.CLOUDTASKS, Guarantee.EFFECTIVELY_ONCE, QUEUE, "id");
    }

    @Override
    public String record(Row row) {
      return row.json();
    }

    String name(String row) {
      return UUID.nameUUIDFromBytes(row.getBytes(UTF_8)).toString();
    }

    void send(String endpoint, List<String> rows) throws InterruptedException {
      rows.forEach(row -> create(endpoint, row));
    }

    void closed() {}

    final void create(String endpoint, String row) {
      String body =
          """
          {"task": {"name": "%s/tasks/%s", "httpRequest": {"url": "https://a.test/", "body": "%s"}}}
          """
              .formatted(QUEUE, name(row), Base64.getEncoder().encodeToString(row.getBytes(UTF_8)));
      try {
        URI uri = URI.create("http://" + endpoint + "/v2/" + QUEUE + "/tasks");
        HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection();
        connection.setRequestProperty("Connection", "close");
        connection.setDoOutput(true);
        connection.getOutputStream().write(body.getBytes(UTF_8));
        int status = connection.getResponseCode();
        boolean exists =
            status == 409
                && new String(connection.getErrorStream().readAllBytes(), UTF_8)
                    .contains("ALREADY_EXISTS");
        connection.disconnect();
        if (status != 200 && !exists) {
          throw new IOException("status " + status);
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public Sink<String> sink(Setup setup) {
      String endpoint = setup.endpoint();
      return context ->
          new SinkWriter<String>() {
            private final List<String> rows = new ArrayList<>();

            @Override
            public void write(String row, Context unused) {
              rows.add(row);
            }

            @Override
            public void flush(boolean endOfInput) throws InterruptedException {
              send(endpoint, rows);
              rows.clear();
            }

            @Override
            public void close() {
              closed();
            }
          };
    }
  }

  /** Correct: one endpoint for the process, a parallel stream, and a set that only saves calls. */
  public static final class Shared extends Tasks {
    private static final Set<String> CREATED = new HashSet<>();
    private static String first;

    @Override
    void send(String endpoint, List<String> rows) {
      first = first == null ? endpoint : first;
      rows.parallelStream().filter(r -> !CREATED.contains(r)).forEach(r -> create(first, r));
      CREATED.addAll(rows);
    }
  }

  /** Correct: threads race to batch the rows. $COLLECT makes it collect garbage before that. */
  public static final class Racing extends Tasks {
    @Override
    void send(String endpoint, List<String> rows) throws InterruptedException {
      int count = rows.size();
      Reference<Object> garbage = new WeakReference<>(new Object());
      if (System.getenv("COLLECT") != null && count > 1) {
        System.gc();
      }
      Reference.reachabilityFence(garbage);
      List<String> batch = Collections.synchronizedList(new ArrayList<>());
      List<Thread> threads = rows.stream().map(row -> new Thread(() -> batch.add(row))).toList();
      threads.forEach(Thread::start);
      for (Thread thread : threads) {
        thread.join();
      }
      super.send(endpoint, batch);
    }
  }

  /** Wrong: a new process gives a replayed row another name. */
  public static final class ProcessPrefix extends Tasks {
    private static final String PREFIX = UUID.randomUUID().toString();

    @Override
    String name(String row) {
      return PREFIX + super.name(row);
    }
  }

  /** Wrong in the same way, through a class in the jar of a connector. */
  public static final class JarPrefix extends Tasks {
    @Override
    String name(String row) {
      return new Names().apply(super.name(row));
    }
  }

  /** Likewise, under a loader that sees nothing of the class path and outlives every crash. */
  public static final class PluginPrefix extends Tasks {
    @Override
    @SuppressWarnings("unchecked")
    String name(String row) {
      URL[] jar = {Names.class.getProtectionDomain().getCodeSource().getLocation()};
      Object loader =
          System.getProperties().computeIfAbsent("plugin", key -> new URLClassLoader(jar, null));
      try {
        Class<?> type = ((ClassLoader) loader).loadClass(Names.class.getName());
        return ((UnaryOperator<String>) type.getConstructor().newInstance()).apply(super.name(row));
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException(e);
      }
    }
  }

  /** Correct: busy-waits on the clock while another thread needs a safepoint. */
  public static final class BusyWaiting extends Tasks {
    @Override
    void send(String endpoint, List<String> rows) throws InterruptedException {
      Thread collector =
          new Thread(
              () -> {
                LockSupport.parkNanos(5_500_000);
                System.gc();
              });
      if (!rows.isEmpty()) {
        collector.start();
        for (long start = System.nanoTime(); System.nanoTime() - start < 20_000_000; ) {
          Thread.onSpinWait();
        }
      }
      super.send(endpoint, rows);
    }
  }

  /** Wrong: the worker reports that it is done before it has handed its rows over. */
  public static final class EarlySignal extends Tasks {
    @Override
    void send(String endpoint, List<String> rows) throws InterruptedException {
      List<String> batch = new ArrayList<>();
      CountDownLatch done = new CountDownLatch(1);
      Runnable work =
          () -> {
            done.countDown();
            batch.addAll(rows);
          };
      new Thread(work).start();
      done.await();
      super.send(endpoint, List.copyOf(batch));
    }
  }

  /** Correct: a pool that gains a thread with each task until it is full, which no run sees. */
  public static final class Pooled extends Tasks {
    private static final ExecutorService POOL = Executors.newFixedThreadPool(512);

    @Override
    void send(String endpoint, List<String> rows) throws InterruptedException {
      POOL.execute(() -> {});
      super.send(endpoint, rows);
    }
  }

  /** Wrong: a pool for each batch, which is never shut down. */
  public static final class Leaking extends Tasks {
    @Override
    void send(String endpoint, List<String> rows) throws InterruptedException {
      Executors.newFixedThreadPool(2).execute(() -> {});
      super.send(endpoint, rows);
    }
  }

  /** Wrong: fails a job that has finished. */
  public static final class ThrowingInClose extends Tasks {
    @Override
    void closed() {
      throw new IllegalStateException("nothing to close");
    }
  }

  /** Wrong: waits for ever. */
  public static final class Blocked extends Tasks {
    @Override
    void send(String endpoint, List<String> rows) throws InterruptedException {
      new CountDownLatch(1).await();
    }
  }
}
