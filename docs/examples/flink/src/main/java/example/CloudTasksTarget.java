package example;

import com.google.api.gax.rpc.AlreadyExistsException;
import com.google.cloud.tasks.v2.CloudTasksClient;
import com.google.cloud.tasks.v2.CloudTasksSettings;
import com.google.cloud.tasks.v2.HttpRequest;
import com.google.cloud.tasks.v2.Queue;
import com.google.cloud.tasks.v2.Task;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.util.List;

/** A task per order. A commit names the task, so the service refuses a second one. */
final class CloudTasksTarget implements Target.TwoPhase {
  private static final String LOCATION = "projects/p/locations/l";
  static final String QUEUE = LOCATION + "/queues/orders";
  private final CloudTasksClient client;

  CloudTasksTarget(Endpoint endpoint) throws IOException {
    client = CloudTasksClient.create(endpoint.configure(CloudTasksSettings.newBuilder()));
  }

  @Override
  public void createDestination() {
    client.createQueue(LOCATION, Queue.newBuilder().setName(QUEUE).build());
  }

  private static Task.Builder task(String order) {
    ByteString body = ByteString.copyFromUtf8("{\"id\": \"" + order + "\"}");
    return Task.newBuilder()
        .setHttpRequest(HttpRequest.newBuilder().setUrl("https://handler.example/").setBody(body));
  }

  @Override
  public void write(List<String> orders) {
    orders.forEach(order -> client.createTask(QUEUE, task(order).build()));
  }

  @Override
  public void commit(String order) {
    try {
      client.createTask(QUEUE, task(order).setName(QUEUE + "/tasks/" + order).build());
    } catch (AlreadyExistsException e) {
      // An earlier attempt created it.
    }
  }

  @Override
  public void close() {
    client.close();
  }
}
