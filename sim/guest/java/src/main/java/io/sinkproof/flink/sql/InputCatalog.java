package io.sinkproof.flink.sql;

import java.util.Optional;
import java.util.Set;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.table.catalog.GenericInMemoryCatalog;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.connector.ProviderContext;
import org.apache.flink.table.connector.source.DataStreamScanProvider;
import org.apache.flink.table.connector.source.DynamicTableSource;
import org.apache.flink.table.connector.source.ScanTableSource;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.factories.DynamicTableSourceFactory;
import org.apache.flink.table.factories.Factory;

/**
 * A catalog whose tables all read one stream of rows. Unlike fromDataStream, it adds no operator
 * to the plan.
 */
final class InputCatalog extends GenericInMemoryCatalog {
  static final String NAME = "sinkproof";
  static final String TABLE = "`sinkproof`.`input`.`records`";

  private final Input input;

  InputCatalog(DataStream<RowData> rows, ChangelogMode mode, boolean bounded) {
    super(NAME, "input");
    input = new Input(rows, mode, bounded);
  }

  @Override
  public Optional<Factory> getFactory() {
    return Optional.of(input);
  }

  private record Input(DataStream<RowData> rows, ChangelogMode mode, boolean isBounded)
      implements DynamicTableSourceFactory, ScanTableSource, DataStreamScanProvider {
    @Override
    public DynamicTableSource createDynamicTableSource(DynamicTableSourceFactory.Context context) {
      return this;
    }

    @Override
    public String factoryIdentifier() {
      return NAME;
    }

    @Override
    public Set<ConfigOption<?>> requiredOptions() {
      return Set.of();
    }

    @Override
    public Set<ConfigOption<?>> optionalOptions() {
      return Set.of();
    }

    @Override
    public ChangelogMode getChangelogMode() {
      return mode;
    }

    @Override
    public ScanRuntimeProvider getScanRuntimeProvider(ScanContext context) {
      return this;
    }

    @Override
    public DataStream<RowData> produceDataStream(
        ProviderContext context, StreamExecutionEnvironment environment) {
      return rows;
    }

    @Override
    public DynamicTableSource copy() {
      return this;
    }

    @Override
    public String asSummaryString() {
      return NAME;
    }
  }
}
