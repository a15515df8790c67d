package io.sinkproof.flink.sql;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.flink.table.catalog.Column;
import org.apache.flink.table.operations.QueryOperation;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.MapType;
import org.apache.flink.table.types.logical.RowType;

/** What the queries of a table can put into each of its columns. */
final class QueryColumns {
  /** By column, one for each query. */
  private final Map<String, List<LogicalType>> types = new HashMap<>();

  private final Map<String, String> unstableCalls = new HashMap<>();
  private final int queryCount;

  QueryColumns(Target target) {
    queryCount = target.queries().size();
  }

  /** Takes a query that could be planned, and the column for each of its fields. */
  void add(QueryOperation query, List<String> names) {
    Object root = Reflection.call(query, "getCalciteTree");
    List<Column> fields = query.getResolvedSchema().getColumns();
    for (int i = 0; i < fields.size() && fields.size() == names.size(); i++) {
      String name = names.get(i);
      LogicalType type = Columns.type(fields.get(i)).copy(Nulls.canReach(root, i));
      types.computeIfAbsent(name, any -> new ArrayList<>()).add(type);
      Lineage.unstableCall(root, i).ifPresent(call -> unstableCalls.put(name, call));
    }
  }

  /** Returns the column's type, with NOT NULL wherever no query can give NULL. */
  LogicalType type(Column column) {
    List<LogicalType> given = types.getOrDefault(column.getName(), List.of());
    boolean isKnown = !given.isEmpty() && given.size() == queryCount;
    return isKnown ? narrowed(Columns.type(column), given) : Columns.type(column);
  }

  /** Returns the function because of which a replay gives the column another value. */
  Optional<String> unstableCall(Column column) {
    return Optional.ofNullable(unstableCalls.get(column.getName()));
  }

  private static LogicalType narrowed(LogicalType type, List<LogicalType> given) {
    boolean isNullable = type.isNullable() && given.stream().anyMatch(LogicalType::isNullable);
    if (given.stream().anyMatch(it -> it.getChildren().size() != type.getChildren().size())) {
      return type.copy(isNullable);
    }
    LogicalType[] children = new LogicalType[type.getChildren().size()];
    for (int i = 0; i < children.length; i++) {
      int index = i;
      List<LogicalType> parts = given.stream().map(it -> it.getChildren().get(index)).toList();
      children[i] = narrowed(type.getChildren().get(i), parts);
    }
    return switch (type.getTypeRoot()) {
      case ARRAY -> new ArrayType(isNullable, children[0]);
      case MAP -> new MapType(isNullable, children[0], children[1]);
      case ROW ->
          RowType.of(isNullable, children, ((RowType) type).getFieldNames().toArray(String[]::new));
      default -> type.copy(isNullable);
    };
  }
}
