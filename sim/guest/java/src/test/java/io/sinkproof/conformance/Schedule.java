package io.sinkproof.conformance;

import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * The steps of one seed. Each step waits for its last effect, so that the calls of each subtask
 * have one order, although the tasks run in real time.
 */
public final class Schedule {
  private static final int STEPS = 10;

  private final Cluster cluster;
  private final SplittableRandom random;
  private final Map<String, Integer> counts;
  private final boolean hasTimestamps;
  private Cluster.Submission job;
  private long time;
  private int checkpoint;

  private Schedule(Cluster cluster, int seed, Map<String, Integer> counts) {
    this.cluster = cluster;
    this.counts = counts;
    random = new SplittableRandom(seed);
    boolean batch = seed % 3 == 0;
    job = new Cluster.Submission(1 + seed / 6 % 3, batch, random.nextBoolean(), seed % 2 == 1);
    hasTimestamps = batch || random.nextInt(4) > 0; // The order of sorted records needs them.
  }

  /** Prints the calls of seeds 1 to {@code seeds} and a line that counts them, and exits. */
  public static void print(Cluster cluster, int seeds) {
    Map<String, Integer> counts = new TreeMap<>();
    try {
      for (int seed = 1; seed <= seeds; seed++) {
        new Schedule(cluster, seed, counts).follow();
        for (String call : Log.take()) {
          System.out.println("seed " + seed + ", " + call);
          counts.merge("calls", 1, Integer::sum);
        }
      }
    } catch (Exception | AssertionError e) {
      e.printStackTrace();
      System.exit(1);
    }
    System.out.println(counts);
    System.exit(0);
  }

  private void follow() throws Exception {
    Log.beginStep();
    cluster.submit(job, false);
    if (job.batch()) {
      count("batch jobs");
      writeSome(STEPS * 2);
      // Flink would restart only the failed subtask, and sinkproof restarts all committers.
      if (job.parallelism() == 1) {
        count("failed commits");
        write(RecordingSink.UNCOMMITTED);
      }
    } else {
      count("streaming jobs");
      if (job.shuffles()) {
        count("failovers without a checkpoint");
        // A task that is cancelled before it has started would leave out its first calls.
        Log.await(5 * job.parallelism(), "(createWriter|createCommitter|initializeState) .*");
        failOver(job.chained() ? RecordingSink.REJECTED : RecordingCoordinator.FATAL);
      }
      snapshot("checkpoint");
      for (int step = 0; step < STEPS; step++) {
        writeSome(5);
        step();
      }
      writeSome(3);
    }
    cluster.finish();
  }

  private void step() throws Exception {
    switch (random.nextInt(6)) {
      case 0 -> {
        snapshot("savepoint");
        return;
      }
      case 1 -> {
        snapshot("stop");
        int parallelism = 1 + random.nextInt(3);
        counts.merge("rescales", parallelism == job.parallelism() ? 0 : 1, Integer::sum);
        job = new Cluster.Submission(parallelism, false, job.chained(), job.shuffles());
        cluster.submit(job, true);
      }
      case 2 -> {
        count("rejected rows");
        failOver(RecordingSink.REJECTED);
      }
      case 3 -> {
        if (job.shuffles()) {
          count("global failovers");
          failOver(RecordingCoordinator.FATAL);
        }
      }
      default -> {}
    }
    snapshot("checkpoint");
  }

  private void failOver(String prefix) throws Exception {
    write(prefix);
    cluster.recover();
    Log.await(job.shuffles() ? job.parallelism() : 1, "(restore|create)Writer.*");
  }

  private void writeSome(int bound) throws Exception {
    for (int left = random.nextInt(bound); left > 0; left--) {
      write("row");
    }
  }

  private void write(String prefix) throws Exception {
    Log.beginStep();
    time += 1 + random.nextInt(9);
    cluster.write(random.nextInt(job.parallelism()), prefix + time, hasTimestamps ? time : null);
    boolean isFatal = prefix.equals(RecordingCoordinator.FATAL);
    Log.await(job.batch() ? 0 : 1, isFatal ? ".* from .* in attempt .*" : "write .*");
  }

  private void snapshot(String kind) throws Exception {
    count(kind + "s");
    Log.beginStep();
    checkpoint++;
    cluster.snapshot(kind, ++time);
    if (!kind.equals("savepoint")) {
      Log.await(job.parallelism(), "processElement summary " + checkpoint + " .*");
      Log.await(job.shuffles() ? 2 * job.parallelism() + 1 : 0, "notify " + checkpoint);
    }
  }

  private void count(String what) {
    counts.merge(what, 1, Integer::sum);
  }
}
