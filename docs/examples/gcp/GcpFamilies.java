import com.google.cloud.bigtable.data.v2.models.RowMutationEntry;
import io.github.flink.gcp.connector.bigtable.TableDestination;
import io.github.flink.gcp.connector.bigtable.sink.BigtableSink;
import io.github.flink.gcp.connector.bigtable.sink.BigtableWriterOptions;
import io.github.flink.gcp.connector.bigtable.sink.CreateDisposition;
import io.github.flink.gcp.connector.bigtable.sink.GcRule;
import io.github.flink.gcp.connector.bigtable.sink.TableCreateOptions;
import io.sinkproof.Contract;
import io.sinkproof.Guarantee;
import io.sinkproof.Row;
import io.sinkproof.Service;
import io.sinkproof.Setup;
import java.time.Duration;
import org.apache.flink.api.connector.sink2.Sink;

/** Bigtable at Google's own host names, which needs --tls. The tables may lack a column family. */
public class GcpFamilies extends Parcels {
  @Override
  public Contract contract() {
    String tables = "projects/p/instances/i/tables/";
    return routed(Service.BIGTABLE, Guarantee.AT_LEAST_ONCE, tables, "id=row_key")
        .schema("f")
        .createsDestination();
  }

  @Override
  public Sink<String> sink(Setup setup) {
    GcRule old = GcRule.intersection(GcRule.maxVersions(1), GcRule.maxAge(Duration.ofDays(400)));
    var families =
        TableCreateOptions.builder()
            .columnFamily("f")
            .columnFamily("g", GcRule.union(GcRule.maxVersions(3), old));
    var options =
        BigtableWriterOptions.builder()
            .destinationIdleTimeout(Duration.ofSeconds(1))
            .perDestinationMetrics(true);
    return BigtableSink.<String>builder()
        .destinationResolver((json, context) -> TableDestination.of("p", "i", kindOf(json)))
        .serializer((json, context) -> isWritten(json) ? entryOf(new Row(json)) : null)
        .createDisposition(CreateDisposition.CREATE_IF_NEEDED)
        .tableCreateOptions(families.build())
        .writerOptions(options.build())
        .failedMutationHandler(deadLetters(setup))
        .build();
  }

  private static RowMutationEntry entryOf(Row row) {
    return RowMutationEntry.create(row.text("id"))
        .setCell("f", "kind", row.text("kind"))
        .setCell("g", "town", row.text("town"));
  }
}
