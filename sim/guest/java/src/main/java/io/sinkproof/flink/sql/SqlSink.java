package io.sinkproof.flink.sql;

import io.sinkproof.Changelog;
import io.sinkproof.Committers;
import io.sinkproof.Contract;
import io.sinkproof.DestinationReader;
import io.sinkproof.Guarantee;
import io.sinkproof.Row;
import io.sinkproof.Service;
import io.sinkproof.Setup;
import io.sinkproof.files.ModelFileSystem;
import io.sinkproof.flink.Planned;
import io.sinkproof.flink.sql.Target.Query;
import io.sinkproof.jvm.Limits;
import io.sinkproof.jvm.RaisedSetting;
import io.sinkproof.jvm.Refusal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.Function;
import org.apache.flink.api.common.typeinfo.TypeInformation;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.catalog.Catalog;
import org.apache.flink.table.catalog.CatalogTable;
import org.apache.flink.table.catalog.Column;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.apache.flink.table.catalog.ResolvedCatalogTable;
import org.apache.flink.table.catalog.exceptions.TableNotExistException;
import org.apache.flink.table.connector.sink.DynamicTableSink;
import org.apache.flink.table.connector.sink.abilities.SupportsWritingMetadata;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.factories.DynamicTableSinkFactory;
import org.apache.flink.table.runtime.connector.sink.SinkRuntimeProviderContext;
import org.apache.flink.table.runtime.typeutils.InternalTypeInfo;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.types.RowKind;

/** A sink table of a job, as the host runs it. */
final class SqlSink implements Planned<RowData>, DestinationReader {
  private static final String HOST = "127.0.0.1";
  private static final long USUAL_DELAY_MINUTES = 5;
  private static final long DELAY_MINUTES_MAX = 25 * 60;

  /** A scenario without this option plans in each attempt, and its tape counts those requests. */
  private static final String PLAN_ONCE = "plan_once";

  private final String name;
  private final Target target;
  private final ResolvedCatalogTable table;
  private final Wiring wiring;

  /** Null, like the table that it stores, unless the table is in Iceberg or Paimon. */
  private final Lake lake;

  private final ResolvedCatalogTable stored;
  private final DynamicTableSink sink;
  private final QueryPlan query;
  private final FreshValues fresh;
  private final List<WholeJob> jobs = new ArrayList<>();
  private final Advice advice;
  private final Planner planner;
  private final RowType rowType;
  private final Values values;
  private final Format format;
  private final Rows rows;
  private final Contract contract;
  private final boolean isChangelog;

  /** Null unless another sink of the job runs beside this one. */
  private SqlSink neighbor;

  /** Whether the contract has the option of {@link RaisedSetting}. */
  private boolean mayRaise;

  private Limits limits = Limits.NONE;
  private Variants variants = Variants.NONE;

  /** Of the current run. */
  private volatile Changes changes = Changes.INSERTS;

  private volatile Disorder disorder = Disorder.NONE;

  /** A process that only reads what was stored need not plan the query. */
  SqlSink(String name, Target target, Flags flags, boolean plansQuery) throws Refusal {
    this.name = name;
    this.target = target;
    Declaration declaration = new Declaration(target);
    ResolvedCatalogTable declared = declaration.resolve();
    ResolvedCatalogTable changed = declared.copy(flags.changed(declared.getOptions()));
    Columns given = new Columns(changed, wiringOf(changed, flags));
    boolean hidesKey = given.hidesKey();
    table = hidesKey ? changed.copy(given.optionsWithKeyInValue()) : changed;
    wiring = wiringOf(table, flags);
    List<String> primaryKey = new Columns(table, wiring).primaryKey();
    lake = wiring.lake();
    stored = lake == null ? null : declaration.stored(table);
    sink = connect();
    advice = new Advice(wiring);
    advice.pins.addAll(wiring.recoveryWindow().pins());
    advice.cautions.addAll(wiring.recoveryWindow().cautions());
    query = new QueryPlan(target, table, primaryKey, declaration);
    if (plansQuery) {
      declaration.sink = any -> forPlanning();
      planQuery();
    }
    Map<String, String> computed = computedKey();
    Columns sent = new Columns(table, wiring, computed.keySet());
    fresh = FreshValues.of(sent, query.unstableValues);
    Columns columns = fresh.others(sent);
    boolean retracts = needsRetractions();
    isChangelog =
        (retracts || wiring.keepsLatestRows())
            && !primaryKey.isEmpty()
            && computed.isEmpty()
            && upserts();
    if (!isChangelog && "upserts".equals(flags.changelog())) {
      throw target
          .placeOf("connector")
          .refusal("--changelog upserts needs a primary key, and a connector that accepts deletes");
    }
    planner = new Planner(sent, computed, plansQuery ? judgePlan(sent) : Disorder.NONE);
    rowType = planner.rowType();
    values = Values.of(target);
    format = new Format(columns);
    rows = new Rows(columns, query.columns);
    Guarantee guarantee = computed.isEmpty() ? rows.guarantee() : Guarantee.EFFECTIVELY_ONCE;
    contract = new Contract(wiring.service(), guarantee, rows.destination(), columns.key());
    declare(contract);
    Changelog changelog = retracts ? Changelog.RETRACTIONS : Changelog.UPSERTS;
    rows.describe(contract, isChangelog ? changelog : null);
    if (isChangelog) {
      Changes.declare(contract, query.changes);
      planner.disorder().declare(contract, advice.pins);
    } else if (wiring.hasFamilies()) {
      // The trial run's requests decide; see write_kind.h.
      contract.choice("writes", "replaces", "keeps_first", "sums", "adds");
    }
    if (planSendsRequests()) {
      declareRequestsOfPlan(guarantee);
    }
    Schemas.declare(contract, wiring, table);
    declareOutputDelay();
    if (hidesKey) {
      advice.keyIsInValue();
    }
    OptionalInt fewKeys = Columns.fewKeys(columns.keyColumn());
    if (fewKeys.isPresent()) {
      advice.limitKeys(columns.keyColumn().getName(), fewKeys.getAsInt(), isChangelog);
    }
    advise();
  }

  private void declareOutputDelay() {
    if (isInFiles()) {
      long minutes = advice.rollingDelay().toMinutes() + USUAL_DELAY_MINUTES;
      contract.outputDelay(Duration.ofMinutes(Math.min(minutes, DELAY_MINUTES_MAX)));
    }
  }

  private void declareRequestsOfPlan(Guarantee guarantee) throws Refusal {
    boolean commits = guarantee == Guarantee.EXACTLY_ONCE;
    contract.buildSendsRequests(commits ? Committers.SUBTASK : Committers.NONE);
    contract.flag(PLAN_ONCE, false);
    advice.pins.add(PLAN_ONCE + "=" + !usesEndpoint());
  }

  /** Returns the connector's sink, or a stand-in if planning it would need its service. */
  DynamicTableSink forPlanning() {
    // In batch mode, filesystem makes its staging directory while it is planned.
    boolean needsService = planSendsRequests() || Declaration.isBatch(target) && isInFiles();
    return needsService ? new StandIns.Output() : sink.copy();
  }

  /** Plans each job that writes to the table, for an upgrade. */
  void planWholeJobs() {
    target.queries().stream()
        .map(Query::submission)
        .distinct()
        .forEach(job -> jobs.add(new WholeJob(job, target, wiring.flags())));
  }

  /** A plan with findings may be one whose sinks cannot run together. */
  void findNeighbor() {
    if (mayBeAttachedTwice()
        && !isInFiles()
        && !wiring.usesRegistry()
        && advice.findings.isEmpty()
        && !contract.toMap().containsKey("routes")) {
      neighbor = Neighbor.of(this, target, wiring.flags()).orElse(null);
    }
    if (neighbor != null) {
      contract.secondDestination((String) neighbor.contract.toMap().get("destination"));
    }
  }

  /** Only the connector's own options are raised, and only to values that its factory accepts. */
  void findSmallOptions() throws Refusal {
    List<String> names =
        RaisedSetting.among(
            lake == null ? optionsAt(1) : Map.of(),
            (key, raised) ->
                wiring.options().containsKey(key)
                    && !key.equals("sink.parallelism")
                    && isAccepted(raised));
    RaisedSetting.declare(contract, names);
    mayRaise = !names.isEmpty();
  }

  /** A lake's table is created anew for each run. The trial run shows whether it takes them. */
  void findLimits() throws Refusal {
    Map<String, String> options = optionsAt(1);
    if (lake == null) {
      var numbers = FactoryOptions.numbers(FactoryOptions.of(target.connector()), options);
      limits = Limits.among(numbers, options, this::isAccepted);
    } else {
      limits = Limits.of(FactoryOptions.numbers(lake.limits(), options));
    }
    limits.declare(contract);
  }

  void findVariants() throws Refusal {
    if (lake == null) {
      variants = Variants.of(wiring, optionsAt(1), this::canRun);
      variants.declare(contract);
    }
  }

  Map<String, String> optionsFor(Setup setup) throws Refusal {
    String raised = mayRaise ? setup.choice(RaisedSetting.OPTION) : null;
    Map<String, String> options = variants.options(wiring.optionsFor(setup), setup);
    return limits.apply(RaisedSetting.apply(options, raised), setup::flag);
  }

  /** Some connectors validate an option only when they build their sink. */
  private boolean canRun(Map<String, String> options) {
    try {
      DynamicTableSink other = sinkWith(options);
      return takesMetadata(other) && (builds(other) || !builds(sink.copy()));
    } catch (Refusal e) {
      return false;
    }
  }

  /** An option may choose which metadata a connector writes. */
  private boolean takesMetadata(DynamicTableSink any) {
    Map<String, ?> writable =
        any instanceof SupportsWritingMetadata it ? it.listWritableMetadata() : Map.of();
    return table.getResolvedSchema().getColumns().stream()
        .allMatch(
            column ->
                !(column instanceof Column.MetadataColumn it && it.isPersisted())
                    || writable.containsKey(it.getMetadataKey().orElse(it.getName())));
  }

  private boolean builds(DynamicTableSink any) {
    try {
      return planSendsRequests()
          || any.getSinkRuntimeProvider(new SinkRuntimeProviderContext(false)) != null;
    } catch (RuntimeException e) {
      return false;
    }
  }

  private boolean isAccepted(Map<String, String> options) {
    try {
      sinkWith(options);
      return true;
    } catch (Refusal e) {
      return false;
    }
  }

  @Override
  public boolean mayBeAttachedTwice() {
    return lake == null && !isChangelog && !needsBatch();
  }

  @Override
  public void attachSecond(DataStream<RowData> records, Setup setup) throws Exception {
    (neighbor == null ? this : neighbor).attach(records, setup);
  }

  @Override
  public boolean hasWholeJob() {
    return !jobs.isEmpty() && jobs.stream().allMatch(WholeJob::hasConnector);
  }

  private void planQuery() throws Refusal {
    query.plan();
    if (query.materialized != null && lake != null && !lake.takesMaterializer()) {
      throw query.materialized.refusal(
          "Flink adds a SinkMaterializer to this query, and Paimon then fails at every start;"
              + " SET 'table.exec.sink.upsert-materialize' = 'NONE', and check again whether the"
              + " changes of a key stay in order");
    }
  }

  /** Adds the plan's findings and cautions, and returns what it does to the changes of a key. */
  private Disorder judgePlan(Columns sent) throws Refusal {
    KeyRules rules = new KeyRules(wiring, query, advice);
    rules.judgeUpdates(isChangelog);
    new SharedIdentities(wiring, query, advice).judge(isChangelog);
    if (table.getResolvedSchema().getPrimaryKey().isPresent()) {
      boolean appends = lake == null ? !upserts() : lake.takesRetractions();
      boolean mayKeepTwo = lake == null ? !sent.isKeyAnAddress() : !wiring.keepsLatestRows();
      if (appends && !isChangelog && mayKeepTwo) {
        rules.judgeUnenforcedKey();
      } else if (wiring.service() == Service.MYSQL) {
        advice.cautions.add(
            "the table in MySQL needs the same primary key; without it, every upsert adds a row");
      }
    }
    List<String> names = sent.written().map(Column::getName).toList();
    return new Disorder(rules.forks, rules.refreshed.stream().map(names::indexOf).toList());
  }

  private Wiring wiringOf(ResolvedCatalogTable any, Flags flags) throws Refusal {
    return new Wiring(target, any.getOptions(), Declaration.rule(target, any.getOptions()), flags);
  }

  @Override
  public String name() {
    return Samples.text(name.replaceAll("[^\\w-]", "_"), NAME_LENGTH_MAX, false);
  }

  @Override
  public Contract contract() {
    return contract;
  }

  @Override
  public void describe(Map<String, Object> hello) throws Refusal {
    hello.put("decodes", format.canDecode());
    hello.put("reads", lake != null);
    hello.put("never_deletes", isChangelog && query.changes != null && !query.deletes);
    Map<String, Object> sql = new LinkedHashMap<>();
    hello.put("remedies", advice.remedies());
    limits.describe(hello);
    hello.put("sql", sql);
    sql.put("covers", query.covers() + fresh.remark());
    sql.put("transactional", wiring.flags().guarantee() != null || advice.commits());
    String words = String.join(" ", rowType.getFieldNames()) + " " + wiring.words();
    sql.put("words", wiring.hasFamilies() ? words : "");
    sql.put("long_keys", rows.mayHaveLongKeys());
    sql.put("job_cautions", JobRules.cautions(target, query, advice.commits()));
    sql.put("reads_source", JobRules.readsSource(target));
    sql.put("findings", advice.findings.stream().map(PlanFinding::toMap).toList());
    sql.put("jobs", jobs.stream().map(WholeJob::toMap).toList());
    sql.putAll(
        Map.of(
            "cautions", advice.cautions,
            "pins", advice.pins,
            "settings", settings(),
            "options", advice.activeOptions() + columnTypes(),
            "connector", target.connector(),
            "published", !wiring.rule().names().isEmpty(),
            "without_checkpoints", target.isBatch() ? "" : advice.withoutCheckpoints()));
  }

  /** Some known bugs need a column of a certain type. */
  private String columnTypes() {
    StringBuilder words = new StringBuilder();
    rowType.getChildren().forEach(type -> words.append(" type:").append(type.getTypeRoot()));
    return words.toString();
  }

  @Override
  public TypeInformation<RowData> type() {
    return InternalTypeInfo.of(planner.dataType(changes).getLogicalType());
  }

  @Override
  public void enter(Setup setup) throws Refusal {
    changes = isChangelog ? Changes.ofChangelog(setup) : Changes.INSERTS;
    disorder = changes == Changes.BY_OTHER_KEY ? planner.disorder().in(setup) : Disorder.NONE;
    if (wiring.service() == Service.FILES) {
      ModelFileSystem.mount(setup, false);
    }
    if (wiring.usesRegistry()) {
      Registry.enter(setup);
    }
  }

  @Override
  public void forgetRun() {
    Registry.forgetRun();
  }

  @Override
  public boolean shapesPlan(String option) {
    return !Registry.isFault(option);
  }

  @Override
  public boolean plansAtSubmission(Setup setup) {
    return setup.flag(PLAN_ONCE);
  }

  @Override
  public boolean usesEndpoint() throws Refusal {
    return lake != null || !optionsAt(1).equals(optionsAt(2));
  }

  @Override
  public boolean mayRefuseModes() {
    return wiring.rule().names().isEmpty() || wiring.rule().flag("may_refuse_modes");
  }

  /** Only the streaming planner takes a changelog. */
  @Override
  public boolean needsStreaming() {
    return isChangelog || wiring.rule().flag("needs_streaming");
  }

  @Override
  public boolean needsBatch() {
    return wiring.rule().flag("needs_batch") && Declaration.isBatch(target);
  }

  @Override
  public void attach(DataStream<RowData> records, Setup setup) throws Exception {
    try {
      if (lake == null) {
        ResolvedCatalogTable varied = variants.table(table, setup).copy(optionsFor(setup));
        planner.with(disorder).attach(records, varied, changes);
      } else {
        planInLake(
            setup,
            catalog -> {
              planner.with(disorder).attach(records, catalog, nameInLake(), changes);
              return null;
            });
      }
    } catch (RuntimeException | LinkageError e) {
      if (!limits.apply(Map.of(), setup::flag).isEmpty()) {
        throw e; // The user's options are not at fault, and the check goes on without these.
      }
      if (planSendsRequests() && !(e instanceof ValidationException || e instanceof LinkageError)) {
        throw e; // The job starts again.
      }
      throw refusal(e);
    }
  }

  @Override
  public RowData record(Row row) {
    Map<String, Object> fields = rows.inColumns(row.fields(), rowType);
    GenericRowData record = values.row(fresh.addTo(fields), rowType, "");
    if (changes == Changes.INSERTS && row.kind() == RowKind.DELETE) {
      throw new IllegalArgumentException("the query only inserts; --set upsert_key=same deletes");
    }
    record.setRowKind(changes == Changes.INSERTS ? RowKind.INSERT : row.kind());
    return changes == Changes.BY_OTHER_KEY
        ? planner.with(disorder).underOtherKey(record, fields)
        : record;
  }

  @Override
  public List<String> decode(byte[] payload) throws Exception {
    return format.decode(payload, optionsAt(1));
  }

  @Override
  public void prepare(Setup setup, String destination) throws Exception {
    ModelFileSystem.mount(setup, false);
    lake.create(setup, nameInLake(), stored.copy(optionsFor(setup)));
  }

  @Override
  public List<String> read(Setup setup, String destination) throws Exception {
    ModelFileSystem.mount(setup, false);
    return lake.read(setup, nameInLake());
  }

  private ObjectIdentifier nameInLake() {
    return ObjectIdentifier.of("lake", "db", name());
  }

  private <V> V planInLake(Setup setup, Function<Catalog, V> action) throws Refusal {
    ResolvedCatalogTable created = stored.copy(optionsFor(setup));
    try {
      return lake.plan(setup, nameInLake(), created, action);
    } catch (Exception | LinkageError e) {
      throw refusal(e);
    }
  }

  /** Returns a stand-in that takes the same changes as the format's own sink. */
  private DynamicTableSink sinkIn(Catalog catalog) {
    CatalogTable created;
    try {
      created = (CatalogTable) catalog.getTable(nameInLake().toObjectPath());
    } catch (TableNotExistException e) {
      throw new IllegalStateException(e);
    }
    DynamicTableSink sink =
        Declaration.sinkOf(
            (DynamicTableSinkFactory) catalog.getFactory().orElseThrow(),
            nameInLake(),
            new ResolvedCatalogTable(created, stored.getResolvedSchema()));
    return new StandIns.Output(sink::getChangelogMode);
  }

  /** Those of a distribution have the table's place, for want of their own. */
  private List<Map<String, String>> settings() {
    List<Map<String, String>> all = new ArrayList<>();
    target
        .settings()
        .forEach(
            (key, it) -> {
              String place = it.key() == target.place() ? "" : it.key().place();
              all.add(Map.of("key", key, "value", it.value(), "place", place));
            });
    return all;
  }

  private Contract declare(Contract any) throws Refusal {
    wiring.declareDurations(any);
    if (wiring.usesRegistry()) {
      Registry.declare(any);
    }
    return any;
  }

  private Map<String, String> optionsAt(int port) throws Refusal {
    return wiring.optionsFor(setupAt(port));
  }

  /** Takes a port at which nothing listens. */
  private Setup setupAt(int port) throws Refusal {
    Contract defaults = declare(new Contract(Service.KAFKA, Guarantee.AT_LEAST_ONCE, "", ""));
    return new Setup(HOST + ":" + port, defaults.defaults());
  }

  private DynamicTableSink connect() throws Refusal {
    return lake == null ? sinkWith(optionsAt(1)) : planInLake(setupAt(1), this::sinkIn);
  }

  private DynamicTableSink sinkWith(Map<String, String> options) throws Refusal {
    try {
      return Declaration.sinkOf(null, Declaration.identifier(target.name()), table.copy(options));
    } catch (RuntimeException | LinkageError e) {
      throw refusal(e);
    }
  }

  private boolean needsRetractions() throws Refusal {
    return lake != null
        && lake.takesRetractions()
        && wiring.flags().changelog() == null
        && !wiring.keepsLatestRows()
        && query.changes == Changes.BY_KEY
        && query.retracts;
  }

  private boolean upserts() throws Refusal {
    try {
      return Changes.takesDeletes(sink);
    } catch (RuntimeException e) {
      throw refusal(e);
    }
  }

  /**
   * A primary key should make a replay harmless. To show that this one does not, the plan computes
   * it like the query. Returns the SQL for each such column.
   */
  private Map<String, String> computedKey() throws Refusal {
    Map<String, String> computed = new LinkedHashMap<>();
    boolean isUnique = false;
    for (String column : query.unstableKeys.keySet()) {
      LogicalType type = Columns.type(table.getResolvedSchema().getColumn(column).orElseThrow());
      if (query.unstableKeys.get(column).equals("UUID()") && type.is(LogicalTypeRoot.VARCHAR)) {
        computed.put(column, "UUID()");
        isUnique = true;
      } else if (type.is(LogicalTypeFamily.TIMESTAMP)) {
        computed.put(column, "CAST(CURRENT_ROW_TIMESTAMP() AS " + type.copy(true) + ")");
      }
    }
    Columns rest = new Columns(table, wiring, computed.keySet());
    boolean isShown =
        query.changes == Changes.INSERTS
            && wiring.flags().guarantee() == null
            && wiring.guarantee() == Guarantee.AT_LEAST_ONCE
            && (isUnique || computed.size() < rest.primaryKey().size())
            && rest.hasKey();
    return isShown ? computed : Map.of();
  }

  private void advise() throws Refusal {
    advice.cautions.addAll(0, query.cautions);
    if (isChangelog && query.changes != null) {
      advice.pins.add(query.changes.pin());
    } else if (isChangelog && lake != null && !lake.takesMaterializer()) {
      advice.pins.add(Changes.BY_KEY.pin());
    } else if (lake != null && table.getResolvedSchema().getPrimaryKey().isPresent()) {
      lake.whyNoUpserts(wiring.options()).ifPresent(advice::keysAreSentOnce);
    } else if (query.changes != null && query.changes != Changes.INSERTS) {
      advice.cautions.add("the query updates rows, but only inserts were sent to the table");
    }
    advice.cautions.addAll(rows.cautions);
    rows.uncompared.forEach(
        (why, names) ->
            advice.cautions.add("not compared: %s (%s)".formatted(String.join(", ", names), why)));
    if (query.unboundedSource != null && (isInFiles() || lake != null)) {
      advice.pins.addAll(List.of("engine.runtime=streaming", "engine.bounded=false"));
    }
    if (needsBatch()) {
      advice.pins.add("engine.runtime=batch");
    }
    boolean hasBatchPlan = !needsStreaming() && !isInFiles();
    if ((target.isBatch() || target.write().overwrites()) && !hasBatchPlan) {
      advice.pins.addAll(List.of("engine.runtime=streaming", "engine.bounded=false"));
      advice.cautions.add(
          "this is a batch job, but only the connector's streaming writer was checked, with INSERT"
              + " INTO; its commit in batch mode was not");
    }
  }

  private Refusal refusal(Throwable failure) {
    return FlinkErrors.inOptions(failure, target, target.place());
  }

  private boolean isInFiles() {
    return target.connector().equals("filesystem");
  }

  private boolean planSendsRequests() {
    return wiring.rule().flag("plan_sends_requests");
  }
}
