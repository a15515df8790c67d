package example;

import java.util.Map;
import java.util.Random;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.functions.RichMapFunction;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.api.connector.source.util.ratelimit.RateLimiterStrategy;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.datagen.source.DataGeneratorSource;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;

/** Writes order-1 to order-40 on a MiniCluster, with checkpoints and two task failures. */
public final class OrdersJob {
  private static final int ORDERS = 40;

  private OrdersJob() {}

  /** Run as {@code sinkproof serve ... -- java example.OrdersJob MODE}. */
  public static void main(String[] args) throws Exception {
    Endpoint endpoint = Endpoint.parse(System.getenv("SINKPROOF_ENDPOINT"));
    build(args[0], endpoint, Long.parseLong(System.getenv("SINKPROOF_SEED"))).execute(args[0]);
    System.exit(0); // Client libraries leave threads behind.
  }

  static StreamExecutionEnvironment build(String mode, Endpoint endpoint, long seed)
      throws Exception {
    Map<String, String> settings =
        Map.of(
            "execution.checkpointing.interval", "100 ms",
            "restart-strategy.type", "fixed-delay",
            "restart-strategy.fixed-delay.attempts", "50",
            "restart-strategy.fixed-delay.delay", "10 ms",
            "rest.bind-address", "127.0.0.1");
    StreamExecutionEnvironment env =
        StreamExecutionEnvironment.createLocalEnvironment(2, Configuration.fromMap(settings));
    DataGeneratorSource<String> orders =
        new DataGeneratorSource<>(
            index -> "order-" + (index + 1),
            ORDERS,
            RateLimiterStrategy.perCheckpoint(10),
            Types.STRING);
    env.fromSource(orders, WatermarkStrategy.noWatermarks(), "orders")
        .map(new FailTwice(seed))
        .sinkTo(Sinks.create(mode, endpoint));
    return env;
  }

  /** Fails the first two attempts of subtask 0 after a seeded number of records. */
  private static final class FailTwice extends RichMapFunction<String, String> {
    private static final long serialVersionUID = 1;
    private int recordsLeft;

    FailTwice(long seed) {
      recordsLeft = 3 + new Random(seed).nextInt(7);
    }

    @Override
    public String map(String order) {
      var task = getRuntimeContext().getTaskInfo();
      if (task.getIndexOfThisSubtask() == 0 && task.getAttemptNumber() < 2 && recordsLeft-- == 0) {
        throw new IllegalStateException("injected task failure");
      }
      return order;
    }
  }
}
