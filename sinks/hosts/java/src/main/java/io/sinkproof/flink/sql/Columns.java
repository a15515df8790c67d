package io.sinkproof.flink.sql;

import io.sinkproof.Changelog;
import io.sinkproof.Contract;
import io.sinkproof.jvm.Json;
import io.sinkproof.jvm.Refusal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.flink.table.catalog.Column;
import org.apache.flink.table.catalog.ResolvedCatalogTable;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.VarCharType;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;

/** Derives the key, the sample rows and the compared fields from a table's columns. */
record Columns(ResolvedCatalogTable table, Wiring wiring) {
  /** sinkproof appends a number to a short key, and overwrites the end of a key of this length. */
  private static final int LONG_KEY = 13;

  private static final int SHORT_KEY = 8;

  private static final int VERSION_DIGITS = 6;

  /** Returns a row whose fields FAMILY:QUALIFIER are moved into the column of that family. */
  static Map<String, Object> withCellsInFamilies(Map<String, Object> fields, RowType type) {
    Map<String, Object> row = new HashMap<>(fields);
    for (String name : fields.keySet()) {
      String[] parts = name.split(":", 2);
      if (parts.length == 2 && type.getFieldIndex(name) < 0) {
        Map<Object, Object> cells =
            new HashMap<>(row.get(parts[0]) instanceof Map<?, ?> family ? family : Map.of());
        cells.put(parts[1], fields.get(name));
        row.put(parts[0], cells);
      }
    }
    return row;
  }

  /** Returns the key as a contract takes it: the key column, and the rest of the primary key. */
  String key() throws Refusal {
    Column first = keyColumn();
    List<String> fields = new ArrayList<>(List.of(firstOfKey()));
    findable()
        .filter(column -> !column.equals(first) && primaryKey().contains(column.getName()))
        .forEach(column -> fields.add(keyField(column)));
    return String.join(",", fields);
  }

  /** Returns the field that can tell the changes of a key apart. Whole numbers come first. */
  private Optional<String> version() {
    Map<String, LogicalType> fields = new LinkedHashMap<>();
    for (Column column : inValue().filter(it -> !primaryKey().contains(it.getName())).toList()) {
      fields.put(column.getName(), type(column));
      if (hasFamilies() && type(column) instanceof RowType family) {
        family.getFields().stream()
            .filter(cell -> !cell.getType().is(LogicalTypeRoot.DECIMAL))
            .forEach(cell -> fields.put(column.getName() + ":" + cell.getName(), cell.getType()));
      }
    }
    return fields.keySet().stream()
        .filter(name -> holdsVersions(fields.get(name)))
        .min(Comparator.comparing(it -> !fields.get(it).is(LogicalTypeFamily.INTEGER_NUMERIC)));
  }

  void describe(Contract contract, boolean isChangelog) throws Refusal {
    Column key = keyColumn();
    Optional<String> version = version().filter(name -> isChangelog);
    List<String> rows = new ArrayList<>();
    for (Samples kind : Samples.values()) {
      Map<String, Object> row = row(kind, key);
      version.ifPresent(name -> row.put(name, 1L));
      rows.add(new String(Json.toLine(row), StandardCharsets.UTF_8).strip());
    }
    contract.rows(rows.toArray(String[]::new));
    List<Column> others =
        inValue()
            .filter(column -> !column.equals(key) && !version.equals(Optional.of(column.getName())))
            .toList();
    List<String> compared = new ArrayList<>(wiring.flags().compared());
    if (compared.isEmpty()) {
      compared.add(firstOfKey());
      others.stream().filter(Columns::hasOneForm).forEach(it -> compared.add(field(it.getName())));
    }
    version
        .filter(name -> compared.stream().noneMatch(it -> it.split("=")[0].equals(name)))
        .ifPresent(name -> compared.add(field(name)));
    contract.fields(compared.toArray(String[]::new));
    if (version.isPresent()) {
      contract.changelog(Changelog.UPSERTS, version.get());
    } else if (isChangelog) {
      contract.changelog(Changelog.UPSERTS);
    }
    if (!wiring.rule().flag("small_rows")) {
      others.stream()
          .filter(column -> isText(column) && length(column) == VarCharType.MAX_LENGTH)
          .filter(column -> !primaryKey().contains(column.getName()))
          .findFirst()
          .ifPresent(column -> contract.padding(column.getName()));
    }
  }

  /** A table of column families has its row key as such, whether or not it says so. */
  List<String> primaryKey() {
    var declared = table.getResolvedSchema().getPrimaryKey();
    if (declared.isPresent()) {
      return declared.get().getColumns();
    }
    // Flink refuses to shuffle a changelog without a declared key.
    boolean isImplied = hasFamilies() && !wiring.options().containsKey("sink.parallelism");
    return written()
        .filter(column -> isImplied && column.isPhysical() && !type(column).is(LogicalTypeRoot.ROW))
        .map(Column::getName)
        .toList();
  }

  private boolean hasFamilies() {
    return wiring.rule().flag("families");
  }

  private String firstOfKey() throws Refusal {
    String given = wiring.flags().key();
    return given != null && given.contains("=") ? given : keyField(keyColumn());
  }

  private String keyField(Column column) {
    String name = column.getName();
    return storedName(column).map(stored -> name + "=" + stored).orElse(field(name));
  }

  private String field(String name) {
    String stored = wiring.storedName(name);
    return stored.equals(name) ? name : name + "=" + stored;
  }

  /** Returns the columns whose stored values sinkproof can find. */
  private Stream<Column> findable() {
    return Stream.concat(inValue(), written().filter(it -> storedName(it).isPresent())).distinct();
  }

  /** A table keeps one row for each primary key, so only a part of that can tell rows apart. */
  private Column keyColumn() throws Refusal {
    String given = wiring.flags().key();
    List<Column> usable =
        findable()
            .filter(column -> primaryKey().isEmpty() || primaryKey().contains(column.getName()))
            .filter(Columns::holdsKeys)
            .toList();
    for (Column column : usable) {
      if (given == null || given.split("=", 2)[0].equals(column.getName())) {
        return column;
      }
    }
    throw place()
        .refusal(
            "%sto tell rows apart, sinkproof needs a column%s of the type INT, BIGINT, STRING,"
                    .formatted(
                        given == null ? "" : "--key " + given + ": ",
                        primaryKey().isEmpty() ? "" : " in the primary key")
                + " VARCHAR(%d) or CHAR(%d), or longer".formatted(SHORT_KEY, LONG_KEY));
  }

  /** Returns where the key's column is found, unless that is the field of its own name. */
  private Optional<String> storedName(Column column) {
    Rule rule = wiring.rule().part("message_key");
    if (!messageKey().contains(column.getName())) {
      return Optional.ofNullable(wiring.rule().text("stored_key", null))
          .filter(name -> column.isPhysical());
    }
    String prefix = wiring.options().getOrDefault(rule.text("prefix", ""), "");
    String field = column.getName().replaceFirst("^" + Pattern.quote(prefix), "");
    String format = wiring.options().getOrDefault(rule.text("format", ""), "");
    return Optional.ofNullable(rule.part("stored_as").text(format, null))
        .filter(name -> isText(column) || name.contains("{field}"))
        .map(name -> name.replace("{field}", field));
  }

  private List<String> messageKey() {
    Rule rule = wiring.rule().part("message_key");
    if (!wiring.options().containsKey(rule.text("format", ""))) {
      return List.of();
    }
    String fields = wiring.options().get(rule.text("fields", ""));
    return fields == null ? primaryKey() : List.of(fields.strip().split("\\s*;\\s*"));
  }

  private Map<String, Object> row(Samples kind, Column key) throws Refusal {
    Map<String, Object> row = new LinkedHashMap<>();
    for (Column column : written().toList()) {
      try {
        row.put(column.getName(), column.equals(key) ? keySample(key) : sample(kind, column));
      } catch (IllegalArgumentException e) {
        throw place().refusal("the column " + column.getName() + ": " + e.getMessage());
      }
    }
    return row;
  }

  /** Metadata such as a task's name or a record's topic decides whether and where a row is kept. */
  private Object sample(Samples kind, Column column) {
    if (column instanceof Column.MetadataColumn metadata
        && !wiring.rule().lists("metadata", metadata.getMetadataKey().orElse(column.getName()))) {
      if (!type(column).isNullable()) {
        throw new IllegalArgumentException("sinkproof knows no valid value of this metadata");
      }
      return null;
    }
    if (primaryKey().contains(column.getName())
        && !(hasOneForm(column) && findable().anyMatch(column::equals))) {
      return Samples.PLAIN.of(type(column));
    }
    boolean isInPath = table.getPartitionKeys().contains(column.getName());
    return (kind == Samples.EXTREME && isInPath ? Samples.PLAIN : kind).of(type(column));
  }

  private static Object keySample(Column key) {
    return isText(key) ? Samples.text("k", length(key), type(key).is(LogicalTypeRoot.CHAR)) : 1L;
  }

  private Stream<Column> written() {
    List<String> listed = wiring.target().columns();
    return table.getResolvedSchema().getColumns().stream()
        .filter(column -> column.isPersisted())
        .filter(column -> listed.isEmpty() || listed.contains(column.getName()));
  }

  /** Returns the columns that are stored in the value, and not in a path, a key or metadata. */
  private Stream<Column> inValue() {
    List<String> elsewhere = new ArrayList<>(table.getPartitionKeys());
    String option = wiring.rule().part("message_key").text("left_out_by", "");
    if ("EXCEPT_KEY".equalsIgnoreCase(wiring.options().get(option))) {
      elsewhere.addAll(messageKey());
    }
    return written().filter(column -> column.isPhysical() && !elsewhere.contains(column.getName()));
  }

  private static boolean holdsKeys(Column column) {
    return switch (type(column).getTypeRoot()) {
      case INTEGER, BIGINT -> true;
      case VARCHAR -> length(column) >= SHORT_KEY;
      case CHAR -> length(column) >= LONG_KEY;
      default -> false;
    };
  }

  private static boolean holdsVersions(LogicalType type) {
    return switch (type.getTypeRoot()) {
      case INTEGER, BIGINT, DOUBLE -> true;
      case VARCHAR -> LogicalTypeChecks.getLength(type) >= VERSION_DIGITS;
      case DECIMAL ->
          LogicalTypeChecks.getPrecision(type) - LogicalTypeChecks.getScale(type) >= VERSION_DIGITS;
      default -> false;
    };
  }

  /** How a time, a fraction, bytes or a nested value is written depends on format and options. */
  private static boolean hasOneForm(Column column) {
    return isText(column)
        || type(column).is(LogicalTypeFamily.INTEGER_NUMERIC)
        || type(column).is(LogicalTypeRoot.BOOLEAN);
  }

  private static boolean isText(Column column) {
    return type(column).is(LogicalTypeFamily.CHARACTER_STRING);
  }

  private static int length(Column column) {
    return LogicalTypeChecks.getLength(type(column));
  }

  private static LogicalType type(Column column) {
    return column.getDataType().getLogicalType();
  }

  private Token place() {
    return wiring.target().definition().statement().first();
  }
}
