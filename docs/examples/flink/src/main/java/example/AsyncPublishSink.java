package example;

import com.google.api.core.ApiFuture;
import com.google.api.gax.rpc.ApiException;
import com.google.api.gax.rpc.ApiExceptions;
import com.google.api.gax.rpc.StatusCode.Code;
import com.google.cloud.pubsub.v1.TopicAdminClient;
import com.google.cloud.pubsub.v1.TopicAdminSettings;
import com.google.protobuf.ByteString;
import com.google.pubsub.v1.PublishRequest;
import com.google.pubsub.v1.PubsubMessage;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import org.apache.flink.api.common.operators.MailboxExecutor;
import org.apache.flink.api.common.operators.ProcessingTimeService;
import org.apache.flink.api.connector.sink2.Sink;
import org.apache.flink.api.connector.sink2.StatefulSinkWriter;
import org.apache.flink.api.connector.sink2.SupportsWriterState;
import org.apache.flink.api.connector.sink2.WriterInitContext;
import org.apache.flink.core.io.SimpleVersionedSerializer;

/**
 * At least once, in the manner of Flink's AsyncSinkBase: several requests are in flight, results
 * come back through the mailbox, and a checkpoint stores the messages that are not yet sent.
 */
record AsyncPublishSink(Endpoint endpoint, int batchSize, int maxInFlight, Duration linger)
    implements Sink<String>, SupportsWriterState<String, String> {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final long MAX_BACKOFF_MS = 60_000;
  private static final int MAX_BATCH_CHARS = 1_000_000;
  private static final Set<Code> TRANSIENT =
      Set.of(Code.UNAVAILABLE, Code.DEADLINE_EXCEEDED, Code.RESOURCE_EXHAUSTED, Code.INTERNAL);

  @Override
  public StatefulSinkWriter<String, String> createWriter(WriterInitContext init)
      throws IOException {
    return restoreWriter(init, List.of());
  }

  @Override
  public StatefulSinkWriter<String, String> restoreWriter(
      WriterInitContext init, Collection<String> unsent) throws IOException {
    return new Writer(init, unsent);
  }

  @Override
  public SimpleVersionedSerializer<String> getWriterStateSerializer() {
    return new TextSerializer();
  }

  private final class Writer implements StatefulSinkWriter<String, String> {
    private final TopicAdminClient client;
    private final MailboxExecutor mailbox;
    private final ProcessingTimeService timers;
    private final Deque<String> buffer = new ArrayDeque<>();
    private int inFlight;
    private long backoffMs;
    private boolean timerIsSet;

    Writer(WriterInitContext init, Collection<String> unsent) throws IOException {
      TopicAdminSettings.Builder settings = TopicAdminSettings.newBuilder();
      settings.publishSettings().setSimpleTimeoutNoRetriesDuration(TIMEOUT);
      client = TopicAdminClient.create(endpoint.configure(settings));
      mailbox = init.getMailboxExecutor();
      timers = init.getProcessingTimeService();
      buffer.addAll(unsent);
      sendLater();
    }

    @Override
    public void write(String message, Context context) throws InterruptedException {
      while (inFlight >= maxInFlight) {
        mailbox.yield();
      }
      buffer.add(message);
      if (buffer.size() >= batchSize && backoffMs == 0) {
        send();
      }
      sendLater();
    }

    @Override
    public void flush(boolean endOfInput) throws InterruptedException {
      while (inFlight > 0 || endOfInput && !buffer.isEmpty()) {
        mailbox.yield();
      }
    }

    @Override
    public List<String> snapshotState(long checkpoint) {
      return List.copyOf(buffer);
    }

    @Override
    public void close() {
      client.shutdownNow();
    }

    private void sendLater() {
      if (timerIsSet || buffer.isEmpty()) {
        return;
      }
      timerIsSet = true;
      timers.registerTimer(
          timers.getCurrentProcessingTime() + linger.toMillis() + backoffMs,
          time -> {
            timerIsSet = false;
            while (inFlight < maxInFlight && !buffer.isEmpty()) {
              send();
            }
            sendLater();
          });
    }

    private void send() {
      List<String> batch = new ArrayList<>();
      PublishRequest.Builder request = PublishRequest.newBuilder().setTopic(PubSubTarget.TOPIC);
      int chars = 0;
      while (batch.size() < batchSize && chars < MAX_BATCH_CHARS && !buffer.isEmpty()) {
        String message = buffer.remove();
        batch.add(message);
        chars += message.length();
        request.addMessages(PubsubMessage.newBuilder().setData(ByteString.copyFromUtf8(message)));
      }
      inFlight++;
      ApiFuture<?> result = client.publishCallable().futureCall(request.build());
      result.addListener(
          () -> mailbox.execute(() -> complete(batch, result), "publish result"), Runnable::run);
    }

    private void complete(List<String> batch, ApiFuture<?> result) {
      inFlight--;
      try {
        ApiExceptions.callAndTranslateApiException(result);
        backoffMs = 0;
      } catch (ApiException e) {
        if (!TRANSIENT.contains(e.getStatusCode().getCode())) {
          throw e;
        }
        backoffMs = Math.min(2 * backoffMs + 100, MAX_BACKOFF_MS);
        buffer.addAll(batch);
        sendLater();
      }
    }
  }
}
