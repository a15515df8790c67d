package example;

import io.grpc.ManagedChannelRegistry;
import java.util.Arrays;
import java.util.List;
import java.util.Scanner;
import java.util.stream.LongStream;
import org.apache.beam.sdk.Pipeline;
import org.apache.beam.sdk.coders.ListCoder;
import org.apache.beam.sdk.coders.VarLongCoder;
import org.apache.beam.sdk.extensions.gcp.auth.NoopCredentialFactory;
import org.apache.beam.sdk.options.PipelineOptions;
import org.apache.beam.sdk.options.PipelineOptionsFactory;
import org.apache.beam.sdk.testing.TestStream;
import org.apache.beam.sdk.transforms.Create;
import org.apache.beam.sdk.transforms.Flatten;
import org.apache.beam.sdk.values.PCollection;
import org.joda.time.Duration;

/** Writes {"id": "order-N", "quantity": N} for N from 1 to 40 on Beam's direct runner. */
public final class OrdersPipeline {
  private static final int ORDERS = 40;
  private static final int ATTEMPTS = 20;

  private OrdersPipeline() {}

  /**
   * Run as {@code sinkproof serve ... -- java example.OrdersPipeline MODE}. Without a mode, it runs
   * a pipeline per input line "MODE ENDPOINT SEED" and prints 0 or 1, which saves JVM starts.
   */
  public static void main(String[] args) {
    ManagedChannelRegistry.getDefaultRegistry().register(new PlaintextChannels());
    if (args.length > 0) {
      long seed = Long.parseLong(System.getenv("SINKPROOF_SEED"));
      System.exit(run(args[0], System.getenv("SINKPROOF_ENDPOINT"), seed));
    }
    for (Scanner input = new Scanner(System.in); input.hasNext(); ) {
      System.out.println(run(input.next(), input.next(), input.nextLong()));
    }
    System.exit(0); // Client libraries leave threads behind.
  }

  private static int run(String mode, String endpoint, long seed) {
    try {
      // Beam caches clients by table name, so each run in a JVM needs a name of its own.
      var sink = new Sinks(endpoint, mode.replace('-', '_') + "_" + seed).create(mode);
      for (int attempt = 1; ; attempt++) {
        Pipeline pipeline = Pipeline.create(options(endpoint));
        sink.accept(mode.contains("streaming") ? stream(pipeline) : batch(pipeline));
        try {
          pipeline.run().waitUntilFinish();
          return 0;
        } catch (Pipeline.PipelineExecutionException e) {
          if (!mayStartAgain(mode, e.getCause()) || attempt == ATTEMPTS) {
            throw e;
          }
          System.err.println(mode + " starts again after " + e);
        }
      }
    } catch (Exception e) {
      e.printStackTrace();
      return 1;
    }
  }

  /**
   * Other runners retry a failed bundle, but the direct runner gives up. Running a batch again has
   * the same effect, because it is one bundle, unless a later step may have committed its rows.
   */
  private static boolean mayStartAgain(String mode, Throwable failure) {
    return mode.endsWith("at-least-once")
        || Arrays.stream(failure.getStackTrace())
            .anyMatch(frame -> frame.getClassName().contains("StorageApiWriteUnshardedRecords"));
  }

  private static PipelineOptions options(String endpoint) {
    return PipelineOptionsFactory.fromArgs(
            "--project=sinkproof",
            "--credentialFactoryClass=" + NoopCredentialFactory.class.getName(),
            "--bigQueryEndpoint=http://" + endpoint,
            "--pubsubRootUrl=http://" + endpoint,
            "--gcsEndpoint=http://" + endpoint + "/storage/v1/",
            "--storageApiAppendThresholdRecordCount=5",
            "--targetParallelism=2")
        .create();
  }

  private static PCollection<Long> batch(Pipeline pipeline) {
    List<Long> orders = LongStream.rangeClosed(1, ORDERS).boxed().toList();
    return pipeline
        .apply(Create.<List<Long>>of(List.of(orders)).withCoder(ListCoder.of(VarLongCoder.of())))
        .apply(Flatten.iterables());
  }

  private static PCollection<Long> stream(Pipeline pipeline) {
    var events = TestStream.create(VarLongCoder.of());
    for (long n = 1; n <= ORDERS; n += 5) {
      events = events.addElements(n, n + 1, n + 2, n + 3, n + 4);
      events = events.advanceProcessingTime(Duration.standardSeconds(2));
    }
    return pipeline.apply(events.advanceWatermarkToInfinity());
  }
}
