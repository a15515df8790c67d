package io.sinkproof.flink.sql;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;

/** The MySQL table that holds every value of a Flink table. */
final class MySqlTable {
  /** An index entry has at most 3,072 bytes, and a character four. */
  private static final int KEY_CHARACTERS = 760;

  private MySqlTable() {}

  /** Keys that differ in case or in trailing spaces are different, as they are in Flink. */
  static String of(String name, RowType row, List<String> key) {
    List<String> parts = new ArrayList<>();
    for (RowType.RowField field : row.getFields()) {
      int length = key.contains(field.getName()) ? KEY_CHARACTERS / key.size() : 0;
      parts.add(quote(field.getName()) + " " + type(field.getType(), length));
    }
    if (!key.isEmpty()) {
      String columns = key.stream().map(MySqlTable::quote).collect(Collectors.joining(", "));
      parts.add("PRIMARY KEY (" + columns + ")");
    }
    return "CREATE TABLE %s (%s) COLLATE utf8mb4_nopad_bin"
        .formatted(quote(name), String.join(", ", parts));
  }

  private static String quote(String name) {
    return "`" + name.replace("`", "``") + "`";
  }

  private static String type(LogicalType type, int keyLength) {
    return switch (type.getTypeRoot()) {
      case CHAR, VARCHAR -> keyLength == 0 ? "longtext" : "varchar(" + keyLength + ")";
      case BINARY, VARBINARY -> keyLength == 0 ? "longblob" : "varbinary(" + keyLength + ")";
      case BOOLEAN -> "boolean";
      case TINYINT -> "tinyint";
      case SMALLINT -> "smallint";
      case INTEGER -> "int";
      case BIGINT -> "bigint";
      case FLOAT -> "float";
      case DOUBLE -> "double";
      case DECIMAL ->
          "decimal(%d, %d)"
              .formatted(LogicalTypeChecks.getPrecision(type), LogicalTypeChecks.getScale(type));
      case DATE -> "date";
      case TIME_WITHOUT_TIME_ZONE -> "time(3)";
      case TIMESTAMP_WITHOUT_TIME_ZONE -> "datetime(6)";
      default -> throw new IllegalArgumentException("MySQL has no type for " + type);
    };
  }
}
