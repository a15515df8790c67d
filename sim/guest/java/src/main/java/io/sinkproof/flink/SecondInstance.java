package io.sinkproof.flink;

import io.sinkproof.Contract;
import io.sinkproof.Setup;
import io.sinkproof.SinkUnderTest;
import io.sinkproof.StreamUnderTest;
import io.sinkproof.jvm.Refusal;
import java.lang.reflect.Field;
import java.util.Map;
import java.util.Set;
import org.apache.flink.api.connector.sink2.Sink;
import org.apache.flink.api.connector.sink2.SupportsCommitter;

/**
 * Another instance of the sink in the same job. The user's class may give one. Otherwise there is
 * one only if two instances need no different settings. Such a copy may write half the keys to the
 * same destination. The user's own gets records only if the contract names its destination.
 */
final class SecondInstance {
  /** An at-least-once sink has no name or staged data there that another instance could take. */
  private static final Set<String> WITHOUT_STAGING =
      Set.of("pubsub", "cloudtasks", "bigtable", "bigquery", "spanner");

  private static final String KAFKA_SINK = "org.apache.flink.connector.kafka.sink.KafkaSink";

  private SecondInstance() {}

  static boolean getsRecords(Contract contract) {
    return contract.toMap().containsKey("second_destination");
  }

  /** Says in the protocol's first line whether sinkproof may ask for one, and give it records. */
  static void describe(StreamUnderTest<?> user, Setup setupOrNull, Map<String, Object> hello)
      throws Exception {
    Contract contract = user.contract();
    if (getsRecords(contract)) {
      if (setupOrNull != null && user instanceof AttachedSink<?> sink) {
        of(sink.user(), setupOrNull); // It refuses a class that gives none.
      }
      return;
    }
    boolean mayCopy = mayCopy(contract.toMap());
    boolean exists = false;
    boolean isCopy = true;
    if (user instanceof Planned<?> sql) {
      exists = mayCopy && sql.mayBeAttachedTwice();
    } else if (user instanceof AttachedSink<?> sink && setupOrNull != null) {
      isCopy = sink.user().secondSink(setupOrNull) == null;
      exists = of(sink.user(), setupOrNull) != null;
    } else if (user instanceof AttachedSink<?> sink) {
      var method = sink.user().getClass().getMethod("secondSink", Setup.class);
      exists =
          method.getDeclaringClass() == SinkUnderTest.class
              && mayCopy
              && WITHOUT_STAGING.contains(hello.get("service"))
              && hello.get("committer").equals("none");
    }
    if (exists) {
      hello.put("second_instance", true);
      hello.put("second_shares", isCopy);
    }
  }

  private static boolean mayCopy(Map<String, Object> contract) {
    Object service = contract.get("service");
    return contract.get("guarantee").equals("at-least-once")
        && (service.equals("kafka") || WITHOUT_STAGING.contains(service));
  }

  /** Returns null if there can be none. */
  static <T> Sink<T> of(SinkUnderTest<T> user, Setup setup) throws Exception {
    Sink<T> given = user.secondSink(setup);
    Map<String, Object> contract = user.contract().toMap();
    if (given == null && getsRecords(user.contract())) {
      throw new Refusal("the contract has a second destination, but secondSink returned null");
    }
    boolean isKafka = contract.get("service").equals("kafka");
    if (given != null || !mayCopy(contract)) {
      return given;
    }
    Sink<T> copy = user.sink(setup);
    boolean mayShare = isKafka ? hasNoTransactions(copy) : !(copy instanceof SupportsCommitter);
    return mayShare ? copy : null;
  }

  /** Two sinks with transactions need different prefixes for their transactional ids. */
  private static boolean hasNoTransactions(Sink<?> sink) throws IllegalAccessException {
    if (!sink.getClass().getName().equals(KAFKA_SINK)) {
      return false;
    }
    for (Field field : sink.getClass().getDeclaredFields()) {
      if (field.getName().equals("deliveryGuarantee")) {
        field.setAccessible(true);
        return ((Enum<?>) field.get(sink)).name().equals("AT_LEAST_ONCE");
      }
    }
    return false;
  }
}
