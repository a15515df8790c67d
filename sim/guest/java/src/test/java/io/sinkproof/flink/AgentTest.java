package io.sinkproof.flink;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.sinkproof.jvm.Agent;
import io.sinkproof.jvm.Command;
import io.sinkproof.jvm.Logging;
import io.sinkproof.jvm.Seeds;
import java.lang.ref.PhantomReference;
import java.net.URL;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.apache.flink.shaded.netty4.io.netty.buffer.PooledByteBufAllocator;
import org.apache.flink.types.RowKind;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Needs a JVM that was started with the host as its agent. */
class AgentTest {
  private static final Random SHARED = new Random();

  private static final class Library {
    static void draw() {
      SHARED.nextLong();
    }

    static void drawOften() {
      for (int i = 0; i < 99; i++) {
        ThreadLocalRandom.current().nextLong();
      }
    }
  }

  @Test
  void everyUnseededGeneratorFollowsTheRunsSeed() {
    List<Supplier<Object>> generators =
        List.of(
            () -> SHARED.nextLong(),
            () -> new Random().nextDouble(),
            () -> Math.random(),
            () -> ThreadLocalRandom.current().nextLong(),
            () -> ThreadLocalRandom.current().nextInt(),
            () -> Stream.generate(ThreadLocalRandom.current()::nextLong).limit(99).toList().get(98),
            () -> new SplittableRandom().nextLong(),
            () -> new SecureRandom().nextLong(),
            () -> UUID.randomUUID());
    for (Supplier<Object> generator : generators) {
      Seeds.restart(1);
      Object first = generator.get();
      assertNotEquals(first, generator.get());
      Seeds.restart(2);
      assertNotEquals(first, generator.get());
      Seeds.restart(1);
      Library.draw();
      assertEquals(first, generator.get());
    }
  }

  @Test
  void drawsInAPoolDoNotDependOnTheOtherTasksOfTheirThread() throws Exception {
    ForkJoinPool pool = new ForkJoinPool(1);
    Set<Long> values = new HashSet<>();
    for (Runnable earlier : List.<Runnable>of(() -> {}, Library::drawOften)) {
      Seeds.restart(1);
      CompletableFuture<Long> value = new CompletableFuture<>();
      pool.execute(
          () -> {
            earlier.run();
            value.complete(ThreadLocalRandom.current().nextLong());
          });
      values.add(value.get());
    }
    pool.shutdown();
    assertEquals(1, values.size());
  }

  @Test
  void setsOfObjectsWithoutAHashCodeAreInTheOrderOfTheRunsSeed() {
    List<Supplier<Set<Library>>> sets = List.of(HashSet::new, ConcurrentHashMap::newKeySet);
    for (Supplier<Set<Library>> set : sets) {
      assertEquals(orderOf(set.get(), 1), orderOf(set.get(), 1));
      assertNotEquals(orderOf(set.get(), 1), orderOf(set.get(), 2));
    }
  }

  @Test
  void aHashCodeThatBuildsOnAnEnumIsTheSameInEveryProcess() {
    assertEquals(List.of("INSERT").hashCode(), List.of(RowKind.INSERT).hashCode());
  }

  /** An object with a finalizer, such as this one, would survive its first collection. */
  @Test
  void aFinalizerOutsideTheJdkIsNotRun() {
    var unclosed =
        new PhantomReference<>(
            new PooledByteBufAllocator(false).metric().heapArenas().get(0), null);
    System.gc();
    assertTrue(unclosed.refersTo(null));
  }

  private static List<Integer> orderOf(Set<Library> set, long seed) {
    Seeds.restart(seed);
    List<Library> objects = Stream.generate(Library::new).limit(30).toList();
    set.addAll(objects);
    Seeds.restart(seed + 1);
    assertTrue(set.containsAll(objects));
    return set.stream().map(objects::indexOf).toList();
  }

  @Test
  void aSeededRandomKeepsItsSpecifiedSequence() {
    assertEquals(-1170105035, new Random(42).nextInt());
    Random reseeded = new Random();
    reseeded.setSeed(42);
    assertEquals(-1170105035, reseeded.nextInt());
  }

  @Test
  void doublesStayInRangeAndSpread() {
    Seeds.restart(3);
    var statistics = SHARED.doubles(1000).summaryStatistics();
    assertTrue(statistics.getMin() >= 0 && statistics.getMax() < 1);
    assertEquals(0.5, statistics.getAverage(), 0.05);
  }

  @Test
  void onlyTheCopiesOfOneSubmissionShareWhatTheBuilderDraws() throws Exception {
    List<UUID> drawn = new ArrayList<>();
    Job<String> subject =
        Driver.job(
            new Driver.User(
                setup -> {
                  drawn.add(UUID.randomUUID());
                  return new ScriptedSink();
                }));
    drawn.clear();
    Seeds.restart(1);
    subject.plan(submission(1), new CompletableFuture<>());
    subject.plan(submission(1), new CompletableFuture<>());
    subject.plan(submission(2), new CompletableFuture<>());
    Seeds.restart(2);
    subject.plan(submission(1), new CompletableFuture<>());
    assertEquals(drawn.get(0), drawn.get(1));
    assertNotEquals(drawn.get(0), drawn.get(2));
    assertNotEquals(drawn.get(0), drawn.get(3));
  }

  private static Command submission(long number) {
    return new Command(
        Map.of(
            "endpoint",
            "127.0.0.1:9",
            "parallelism",
            1L,
            "highest_parallelism",
            1L,
            "submission",
            number));
  }

  @Test
  void slf4jWarningsReachTheJdksLogger() throws Exception {
    URL jar = Agent.class.getProtectionDomain().getCodeSource().getLocation();
    Process child =
        new ProcessBuilder(
                System.getProperty("java.home") + "/bin/java",
                "-javaagent:" + Path.of(jar.toURI()),
                "-cp",
                System.getProperty("java.class.path"),
                Logs.class.getName())
            .redirectErrorStream(true)
            .start();
    String output = new String(child.getInputStream().readAllBytes());
    assertTrue(output.endsWith("WARNING Sink: slow: java.lang.Error: why\nSEVERE Client: down\n"));
    assertTrue(!output.contains("chatter") && !output.contains("SLF4J"), output);
  }

  static final class Logs {
    public static void main(String[] args) throws Exception {
      Logging.install();
      LoggerFactory.getLogger("a.Sink").info("chatter");
      LoggerFactory.getLogger("a.Sink").warn("slow", new Error("why"));
      Logger.getLogger("b.Client").severe("down");
    }
  }
}
