package io.sinkproof.flink.sql;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.functions.MapFunction;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.connector.datagen.table.DataGenTableSourceFactory;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.functions.sink.v2.DiscardingSink;
import org.apache.flink.table.catalog.Column;
import org.apache.flink.table.catalog.GenericInMemoryCatalog;
import org.apache.flink.table.catalog.ResolvedCatalogTable;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.connector.ProviderContext;
import org.apache.flink.table.connector.sink.DynamicTableSink;
import org.apache.flink.table.connector.sink.SinkV2Provider;
import org.apache.flink.table.connector.sink.abilities.SupportsOverwrite;
import org.apache.flink.table.connector.sink.abilities.SupportsPartitioning;
import org.apache.flink.table.connector.source.DataStreamScanProvider;
import org.apache.flink.table.connector.source.DynamicTableSource;
import org.apache.flink.table.connector.source.LookupTableSource;
import org.apache.flink.table.connector.source.ScanTableSource;
import org.apache.flink.table.connector.source.abilities.SupportsReadingMetadata;
import org.apache.flink.table.connector.source.abilities.SupportsSourceWatermark;
import org.apache.flink.table.connector.source.abilities.SupportsWatermarkPushDown;
import org.apache.flink.table.connector.source.lookup.LookupFunctionProvider;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.factories.DynamicTableFactory;
import org.apache.flink.table.factories.DynamicTableSinkFactory;
import org.apache.flink.table.factories.DynamicTableSourceFactory;
import org.apache.flink.table.factories.Factory;
import org.apache.flink.table.functions.LookupFunction;
import org.apache.flink.table.module.Module;
import org.apache.flink.table.types.DataType;

/**
 * A catalog whose tables can be planned but never run. No source's connector is loaded: only the
 * kind of changes that it would give follows from its options.
 */
final class StandIns extends GenericInMemoryCatalog {
  private static final String CHANGELOG_FORMATS = "(debezium|canal|maxwell|ogg|changelog)-.*";

  /** Connectors that give upserts if the table has a primary key. */
  private static final String UPSERTS = "upsert-.*|paimon|hudi|fluss";

  private static final String INSERTS =
      "kafka|datagen|faker|filesystem|jdbc|iceberg|hive|hbase-.*|kinesis|pulsar|mongodb|pubsub";

  /** The names of the tables that the planner has asked to read. */
  static final class Sources {
    /** Those whose changes could only be guessed. */
    final Set<String> unknown = new TreeSet<>();

    /** Those that never end in streaming mode. */
    final Set<String> unbounded = new TreeSet<>();

    /** Those whose connector may have more operators, or take over a filter or a projection. */
    final Set<String> guessed = new TreeSet<>();

    /** Whether Flink's own datagen is planned, which chains unlike other sources. */
    boolean usesDatagen;
  }

  /** Gives the planner the sink of a table. */
  interface Outputs extends Function<DynamicTableFactory.Context, DynamicTableSink> {}

  private final Tables tables;

  /** Takes the type of the catalog that this stands in for, or null. */
  StandIns(String name, String type, Outputs sink, Sources sources) {
    super(name, "default");
    tables = new Tables(type == null ? "" : type, sink, sources);
  }

  @Override
  public Optional<Factory> getFactory() {
    return Optional.of(tables);
  }

  /** A compiled plan asks the modules for its connectors, and not the catalogs. */
  static Module module(Outputs sink, Sources sources) {
    Tables tables = new Tables("", sink, sources);
    return new Module() {
      @Override
      public Optional<DynamicTableSourceFactory> getTableSourceFactory() {
        return Optional.of(tables);
      }

      @Override
      public Optional<DynamicTableSinkFactory> getTableSinkFactory() {
        return Optional.of(tables);
      }
    };
  }

  /** Flink 1.20 would look for a factory of managed tables if a table has no connector. */
  public boolean supportsManagedTable() {
    return false;
  }

  private static boolean isUnbounded(String connector, Map<String, String> options) {
    if (connector.equals("datagen") || connector.equals("faker")) {
      return !options.containsKey("number-of-rows") && !options.containsValue("sequence");
    }
    if (connector.endsWith("-cdc")) {
      return !"snapshot".equals(options.get("scan.startup.mode"));
    }
    return connector.matches("(upsert-)?kafka|kinesis|pubsub")
        && options.getOrDefault("scan.bounded.mode", "unbounded").equalsIgnoreCase("unbounded");
  }

  private record Tables(String type, Outputs sink, Sources sources)
      implements DynamicTableSourceFactory, DynamicTableSinkFactory {
    @Override
    public DynamicTableSource createDynamicTableSource(DynamicTableFactory.Context context) {
      ResolvedCatalogTable table = context.getCatalogTable();
      Map<String, String> options = table.getOptions();
      String connector = options.getOrDefault("connector", type);
      if (sources.usesDatagen && connector.equals("datagen")) {
        return new DataGenTableSourceFactory().createDynamicTableSource(context);
      }
      String format = options.getOrDefault("value.format", options.getOrDefault("format", ""));
      boolean hasKey = table.getResolvedSchema().getPrimaryKey().isPresent();
      ChangelogMode mode = ChangelogMode.insertOnly();
      if (connector.matches(UPSERTS) && hasKey || connector.equals("mongodb-cdc")) {
        mode = ChangelogMode.upsert();
      } else if (connector.endsWith("-cdc") || format.matches(CHANGELOG_FORMATS)) {
        boolean upserts = "upsert".equals(options.get("changelog-mode"));
        mode = upserts ? ChangelogMode.upsert() : ChangelogMode.all();
      } else if (!connector.matches(INSERTS) && !connector.matches(UPSERTS) && hasKey) {
        sources.unknown.add(context.getObjectIdentifier().getObjectName());
      }
      if (isUnbounded(connector, options)) {
        sources.unbounded.add(context.getObjectIdentifier().getObjectName());
      }
      String runtime = context.getConfiguration().toMap().get("execution.runtime-mode");
      boolean isBatch = "batch".equalsIgnoreCase(runtime);
      if (!isBatch && connector.matches("(upsert-)?kafka")) {
        return new KafkaInput(table, mode);
      }
      String name = context.getObjectIdentifier().getObjectName();
      mode = isBatch ? ChangelogMode.insertOnly() : mode;
      return new Input(table, mode, isBatch, () -> sources.guessed.add(name));
    }

    @Override
    public DynamicTableSink createDynamicTableSink(DynamicTableFactory.Context context) {
      return sink.apply(context);
    }

    @Override
    public String factoryIdentifier() {
      return "stand-in";
    }

    @Override
    public Set<ConfigOption<?>> requiredOptions() {
      return Set.of();
    }

    @Override
    public Set<ConfigOption<?>> optionalOptions() {
      return Set.of();
    }
  }

  /** Like Kafka's source, it makes its own watermarks, so the plan has no operator for them. */
  private static final class KafkaInput extends Input implements SupportsWatermarkPushDown {
    KafkaInput(ResolvedCatalogTable table, ChangelogMode mode) {
      super(table, mode, false, () -> {});
    }

    @Override
    public void applyWatermark(WatermarkStrategy<RowData> strategy) {}
  }

  private static class Input
      implements ScanTableSource,
          LookupTableSource,
          DataStreamScanProvider,
          SupportsReadingMetadata,
          SupportsSourceWatermark {
    private final ResolvedCatalogTable table;
    private final ChangelogMode mode;
    private final boolean isBounded;
    private final Runnable onScan;

    Input(ResolvedCatalogTable table, ChangelogMode mode, boolean isBounded, Runnable onScan) {
      this.table = table;
      this.mode = mode;
      this.isBounded = isBounded;
      this.onScan = onScan;
    }

    @Override
    public boolean isBounded() {
      return isBounded;
    }

    @Override
    public Optional<Integer> getParallelism() {
      return Optional.ofNullable(table.getOptions().get("scan.parallelism"))
          .filter(text -> text.matches("[1-9]\\d{0,3}") && this instanceof KafkaInput)
          .map(Integer::valueOf);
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
    @SuppressWarnings("unchecked") // It never runs, and the planner replaces its type.
    public DataStream<RowData> produceDataStream(
        ProviderContext context, StreamExecutionEnvironment environment) {
      onScan.run();
      return (DataStream<RowData>) (DataStream<?>) environment.fromSequence(0, 0);
    }

    @Override
    public LookupRuntimeProvider getLookupRuntimeProvider(LookupContext context) {
      return LookupFunctionProvider.of(new Nothing());
    }

    @Override
    public Map<String, DataType> listReadableMetadata() {
      Map<String, DataType> all = new LinkedHashMap<>();
      for (Column column : table.getResolvedSchema().getColumns()) {
        if (column instanceof Column.MetadataColumn metadata) {
          all.put(metadata.getMetadataKey().orElse(column.getName()), column.getDataType());
        }
      }
      return all;
    }

    @Override
    public void applyReadableMetadata(List<String> keys, DataType type) {}

    @Override
    public void applySourceWatermark() {}

    @Override
    public DynamicTableSource copy() {
      return this;
    }

    @Override
    public String asSummaryString() {
      return "stand-in";
    }
  }

  /** The planner requires a function to be public. */
  public static final class Nothing extends LookupFunction implements MapFunction<Long, RowData> {
    private static final long serialVersionUID = 1;

    @Override
    public Collection<RowData> lookup(RowData key) {
      return List.of();
    }

    @Override
    public RowData map(Long number) {
      return null;
    }
  }

  /** In the place of a connector's operators, which may have state. */
  static final class Unknown extends DiscardingSink<RowData> {
    private static final long serialVersionUID = 1;
  }

  /** For a connector that cannot be planned without its service. */
  record Output(UnaryOperator<ChangelogMode> accepted)
      implements DynamicTableSink, SupportsOverwrite, SupportsPartitioning {
    /** Accepts any query. */
    Output() {
      this(UnaryOperator.identity());
    }

    @Override
    public ChangelogMode getChangelogMode(ChangelogMode requested) {
      return accepted.apply(requested);
    }

    @Override
    public SinkRuntimeProvider getSinkRuntimeProvider(DynamicTableSink.Context context) {
      return SinkV2Provider.of(new Unknown());
    }

    @Override
    public void applyOverwrite(boolean overwrites) {}

    @Override
    public void applyStaticPartition(Map<String, String> partition) {}

    @Override
    public DynamicTableSink copy() {
      return this;
    }

    @Override
    public String asSummaryString() {
      return "stand-in";
    }
  }
}
