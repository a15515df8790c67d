import com.google.cloud.datastore.Entity;
import com.google.cloud.datastore.Key;
import io.github.flink.gcp.connector.base.failure.FailureHandler;
import io.github.flink.gcp.connector.datastore.sink.DatastoreMutation;
import io.github.flink.gcp.connector.datastore.sink.DatastoreSink;
import io.github.flink.gcp.connector.firestore.DatabaseDestination;
import io.github.flink.gcp.connector.firestore.sink.FirestoreSink;
import io.github.flink.gcp.connector.firestore.sink.FirestoreWrite;
import io.sinkproof.Contract;
import io.sinkproof.FailurePolicy;
import io.sinkproof.Guarantee;
import io.sinkproof.Row;
import io.sinkproof.Service;
import io.sinkproof.Setup;
import org.apache.flink.api.connector.sink2.Sink;

/** Documents to Firestore, with the operations that SQL does not offer. */
public class GcpDocuments extends Parcels {
  private static Contract parcels(Service service) {
    return new Contract(service, Guarantee.EFFECTIVELY_ONCE, "parcels", "id=@name")
        .rows("{\"id\": \"a\", \"town\": \"Leeds\"}", "{\"id\": \"b\", \"town\": \"York\"}");
  }

  @Override
  public Contract contract() {
    return parcels(Service.FIRESTORE).choice("operation", "set", "set_merge");
  }

  @Override
  public Sink<String> sink(Setup setup) {
    return documents(setup, setup.choice("operation"));
  }

  private static Sink<String> documents(Setup setup, String operation) {
    return FirestoreSink.<String>builder()
        .database(DatabaseDestination.of("p"))
        .serializer((json, context) -> write(operation, new Row(json)))
        .emulatorEndpoint(setup.endpoint())
        .build();
  }

  private static FirestoreWrite write(String operation, Row row) {
    String path = "parcels/" + row.text("id");
    return switch (operation) {
      case "create" -> FirestoreWrite.create(path, row.fields());
      case "set_merge" -> FirestoreWrite.setMerge(path, row.fields());
      default -> FirestoreWrite.set(path, row.fields());
    };
  }

  /** A replayed create gets ALREADY_EXISTS, at which the default failure handler stops the job. */
  public static class Creates extends Parcels {
    @Override
    public Contract contract() {
      return parcels(Service.FIRESTORE);
    }

    @Override
    public Sink<String> sink(Setup setup) {
      return documents(setup, "create");
    }
  }

  /** Inserts in Datastore mode. The failure handler drops the ALREADY_EXISTS of a replay. */
  public static class Inserts extends Parcels {
    @Override
    public Contract contract() {
      return parcels(Service.DATASTORE)
          .badRows("{\"id\": \"c\", \"town\": \"unreadable\"}")
          .onFailure(FailurePolicy.DROP);
    }

    @Override
    public Sink<String> sink(Setup setup) {
      return DatastoreSink.<String>builder()
          .database(io.github.flink.gcp.connector.datastore.DatabaseDestination.of("p"))
          .serializer((json, context) -> isWritten(json) ? insert(new Row(json)) : null)
          .failedMutationHandler(FailureHandler.logAndDrop())
          .emulatorEndpoint(setup.endpoint())
          .build();
    }

    private static DatastoreMutation insert(Row row) {
      Key key = Key.newBuilder("p", "parcels", row.text("id")).build();
      return DatastoreMutation.insert(Entity.newBuilder(key).set("town", row.text("town")).build());
    }
  }
}
