package io.sinkproof.flink.sql;

import io.sinkproof.jvm.Seeds;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.flink.table.catalog.Column;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;

/**
 * The columns outside the key that the query computes from a clock or at random. They get a new
 * value whenever a row is sent, so they cannot be compared.
 */
record FreshValues(Map<String, LogicalType> types) {
  private static final Instant EPOCH = Instant.parse("2026-01-02T00:00:00Z");
  private static final int VALUES = 86_400;
  private static final int DIGITS = 5;

  /** Takes the columns that a replay changes. */
  static FreshValues of(Columns columns, Map<String, String> calls) {
    Map<String, LogicalType> types = new LinkedHashMap<>();
    for (Column column : columns.written().toList()) {
      String name = column.getName();
      if (calls.containsKey(name) && !columns.primaryKey().contains(name)) {
        if (canVary(new FreshValues(types).others(columns), column)) {
          types.put(name, Columns.type(column));
        }
      }
    }
    return new FreshValues(types);
  }

  /** Returns what to add to the line that says which part of the job a verdict covers. */
  String remark() {
    return types.isEmpty()
        ? ""
        : "; not compared, since a replay changes them: " + String.join(", ", types.keySet());
  }

  /** Returns the columns whose values sinkproof chooses and compares. */
  Columns others(Columns all) {
    return without(all, types.keySet());
  }

  /** Returns the fields of a row, with a new value for each of these columns. */
  Map<String, Object> addTo(Map<String, Object> fields) {
    if (types.isEmpty()) {
      return fields;
    }
    long number = Math.floorMod(Seeds.next(), VALUES);
    Map<String, Object> all = new HashMap<>(fields);
    types.forEach((name, type) -> all.put(name, valueOf(type, number)));
    return all;
  }

  /** The remaining columns must still tell rows, and the changes of a key, apart. */
  private static boolean canVary(Columns columns, Column column) {
    Flags flags = columns.wiring().flags();
    Columns rest = without(columns, Set.of(column.getName()));
    return valueOf(Columns.type(column), 0) != null
        && columns.isInValue(column)
        && !columns.isPartitionKey(column)
        && !columns.isCompoundKey(column)
        && Stream.concat(Stream.ofNullable(flags.key()), flags.compared().stream())
            .noneMatch(given -> given.split("=")[0].equals(column.getName()))
        && rest.hasKey()
        && (columns.primaryKey().isEmpty() || rest.version().isPresent()
            || columns.version().isEmpty());
  }

  private static Columns without(Columns columns, Set<String> names) {
    Set<String> computed = new HashSet<>(columns.computed());
    computed.addAll(names);
    return new Columns(columns.table(), columns.wiring(), computed);
  }

  /** Returns null for a type with too few values. */
  private static Object valueOf(LogicalType type, long number) {
    String instant = EPOCH.plusSeconds(number).toString().replace('T', ' ');
    return switch (type.getTypeRoot()) {
      case TIMESTAMP_WITH_LOCAL_TIME_ZONE -> instant;
      case TIMESTAMP_WITHOUT_TIME_ZONE -> instant.replace("Z", "");
      case INTEGER, BIGINT, FLOAT, DOUBLE -> number;
      case VARCHAR -> LogicalTypeChecks.getLength(type) < DIGITS ? null : Long.toString(number);
      default -> null;
    };
  }
}
