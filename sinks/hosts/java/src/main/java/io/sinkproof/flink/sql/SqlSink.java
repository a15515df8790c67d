package io.sinkproof.flink.sql;

import io.sinkproof.Committers;
import io.sinkproof.Contract;
import io.sinkproof.Guarantee;
import io.sinkproof.Row;
import io.sinkproof.Service;
import io.sinkproof.Setup;
import io.sinkproof.files.ModelFileSystem;
import io.sinkproof.flink.Planned;
import io.sinkproof.flink.sql.Script.Target;
import io.sinkproof.jvm.Refusal;
import java.util.Map;
import org.apache.flink.api.common.typeinfo.TypeInformation;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.catalog.ResolvedCatalogTable;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.runtime.typeutils.InternalTypeInfo;
import org.apache.flink.table.types.logical.RowType;

/** The sink table of a file, as the host runs it. */
final class SqlSink implements Planned<RowData> {
  private static final String HOST = "127.0.0.1";

  private final Target target;
  private final Wiring wiring;
  private final Planner planner;
  private final RowType rowType;
  private final Values values;
  private final Contract contract;
  private final boolean isChangelog;

  /** Of the current run. */
  private volatile Changes changes = Changes.INSERTS;

  SqlSink(Target target, Flags flags) throws Refusal {
    this.target = target;
    ResolvedCatalogTable table = Declaration.resolve(target);
    wiring = new Wiring(target, table.getOptions(), Declaration.rule(target, table), flags);
    Columns columns = new Columns(table, wiring);
    planner = new Planner(target, table, columns.primaryKey());
    rowType = planner.rowType();
    String lengths = target.settings().get("table.exec.sink.type-length-enforcer");
    values = new Values(lengths != null && !lengths.equalsIgnoreCase("IGNORE"));
    contract =
        new Contract(wiring.service(), wiring.guarantee(), wiring.destination(), columns.key());
    wiring.declareDurations(contract);
    Map<String, String> options = wiring.optionsFor(new Setup(HOST + ":1", contract.defaults()));
    isChangelog =
        wiring.keepsLatestRows()
            && Declaration.acceptsDeletes(target, table, options)
            && !columns.primaryKey().isEmpty();
    if (!isChangelog && "upserts".equals(flags.changelog())) {
      throw target
          .placeOf("connector")
          .refusal("--changelog upserts needs a primary key, and a connector that accepts deletes");
    }
    columns.describe(contract, isChangelog);
    if (isChangelog) {
      Changes.declare(contract);
    }
    if (planSendsRequests()) {
      boolean commits = wiring.guarantee() == Guarantee.EXACTLY_ONCE;
      contract.buildSendsRequests(commits ? Committers.SUBTASK : Committers.NONE);
    }
    Schemas.declare(contract, wiring, table);
  }

  @Override
  public String name() {
    return Samples.text(target.name().table().replaceAll("[^\\w-]", "_"), NAME_LENGTH_MAX, false);
  }

  @Override
  public Contract contract() {
    return contract;
  }

  @Override
  public TypeInformation<RowData> type() {
    return InternalTypeInfo.of(planner.dataType(changes).getLogicalType());
  }

  @Override
  public void enter(Setup setup) throws Refusal {
    changes = isChangelog ? Changes.ofChangelog(setup) : Changes.INSERTS;
    if (wiring.service() == Service.FILES) {
      ModelFileSystem.mount(setup, false);
    }
  }

  @Override
  public boolean usesEndpoint() throws Refusal {
    Map<String, String> first = wiring.optionsFor(new Setup(HOST + ":1", contract.defaults()));
    return !first.equals(wiring.optionsFor(new Setup(HOST + ":2", contract.defaults())));
  }

  /** Only the streaming planner takes a changelog. */
  @Override
  public boolean needsStreaming() {
    return isChangelog || wiring.rule().flag("needs_streaming");
  }

  @Override
  public boolean needsUnboundedInput() {
    return wiring.rule().flag("commits_at_end");
  }

  @Override
  public void attach(DataStream<RowData> records, Setup setup) throws Refusal {
    try {
      planner.attach(records, wiring.optionsFor(setup), changes);
    } catch (RuntimeException | LinkageError e) {
      if (planSendsRequests() && !(e instanceof ValidationException || e instanceof LinkageError)) {
        throw e; // The job starts again.
      }
      throw FlinkErrors.inOptions(
          e, target.options().values(), target.definition().statement().first());
    }
  }

  @Override
  public RowData record(Row row) {
    Map<String, Object> fields = Columns.withCellsInFamilies(row.fields(), rowType);
    GenericRowData record = values.row(fields, rowType, "");
    record.setRowKind(row.kind());
    return changes == Changes.BY_OTHER_KEY ? planner.underOtherKey(record, fields) : record;
  }

  private boolean planSendsRequests() {
    return wiring.rule().flag("plan_sends_requests");
  }
}
