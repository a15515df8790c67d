package io.sinkproof.connect;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsResult;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.runtime.errors.ProcessingContext;
import org.apache.kafka.connect.sink.SinkTask;
import org.slf4j.Logger;

/** What Kafka's patched worker calls. It is not for users. */
public final class Hooks {
  /** The worker reports a failed record to its log, and then sends the dead letter. */
  private static final ThreadLocal<Fetched> REPORTED = new ThreadLocal<>();

  private Hooks() {}

  public static Consumer<byte[], byte[]> consumer(Map<String, Object> settings) {
    return TaskWorker.current().consumer().asKafkas();
  }

  public static SinkTask observe(SinkTask task) {
    return TaskWorker.current().observe(task);
  }

  public static Logger logger(Logger own) {
    Class<?>[] types = {Logger.class};
    return (Logger) Proxy.newProxyInstance(types[0].getClassLoader(), types, new Warnings(own));
  }

  public static void report(ProcessingContext<?> context) {
    if (context.original() instanceof Fetched record) {
      REPORTED.set(record);
      record.worker.seeFailedRecord(record, context.stage(), context.error());
    }
  }

  /** The dead-letter reporter only lists the topics with it. */
  public static Admin admin(Map<String, Object> settings) {
    return proxyWithoutEffect(Admin.class);
  }

  public static KafkaFuture<Set<String>> topics(ListTopicsResult unused) {
    return KafkaFuture.completedFuture(Set.of(TaskWorker.current().deadLetterTopic()));
  }

  /** Returns an object whose constructor has not run. Its only uses are the two methods below. */
  public static KafkaProducer<?, ?> producer(Map<String, Object> settings)
      throws ReflectiveOperationException {
    Class<?> unsafe = Class.forName("sun.misc.Unsafe");
    Field instance = unsafe.getDeclaredField("theUnsafe");
    instance.setAccessible(true);
    Method allocate = unsafe.getMethod("allocateInstance", Class.class);
    return (KafkaProducer<?, ?>) allocate.invoke(instance.get(null), KafkaProducer.class);
  }

  public static Future<RecordMetadata> send(
      KafkaProducer<?, ?> unused, ProducerRecord<?, ?> letter, Callback callback) {
    Fetched record = REPORTED.get();
    REPORTED.remove();
    if (record != null) {
      record.worker.seeDeadLetter(record);
    }
    RecordMetadata stored =
        new RecordMetadata(new TopicPartition(letter.topic(), 0), 0, 0, 0, 0, 0);
    callback.onCompletion(stored, null);
    return CompletableFuture.completedFuture(stored);
  }

  public static void close(KafkaProducer<?, ?> unused) {}

  static <T> T proxyWithoutEffect(Class<T> type) {
    Class<?>[] types = {type};
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), types, (it, method, a) -> null));
  }
}
