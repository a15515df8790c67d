package io.sinkproof.flink.sql;

import static io.sinkproof.flink.sql.Reflection.call;

import java.util.List;
import java.util.Set;

/**
 * Decides from Calcite's logical plan whether a field can be NULL. Its type alone says so too
 * often: a filter does not change a type, and many functions are declared as nullable.
 */
final class Nulls {
  /** These give NULL only for a NULL argument. */
  private static final Set<String> TOTAL =
      Set.of(
          "CAST", "||", "CONCAT", "+", "-", "*", "UPPER", "LOWER", "HEX", "MD5", "SHA1", "SHA256",
          "SHA512", "TO_BASE64", "URL_ENCODE");

  /** These are not true for a NULL argument. */
  private static final Set<String> REJECTING =
      Set.of("IS NOT NULL", "=", "<>", "<", "<=", ">", ">=", "LIKE");

  private Nulls() {}

  static boolean canReach(Object node, int field) {
    if (!isNullable(fields(node).get(field))) {
      return false;
    }
    List<?> inputs = list(node, "getInputs");
    return switch (node.getClass().getSimpleName()) {
      case "LogicalProject" -> canGive(list(node, "getProjects").get(field), inputs.get(0));
      case "LogicalFilter" ->
          !rejects(call(node, "getCondition"), field) && canReach(inputs.get(0), field);
      case "LogicalUnion", "LogicalSort", "LogicalWatermarkAssigner" ->
          inputs.stream().anyMatch(input -> canReach(input, field));
      case "LogicalAggregate" -> {
        List<?> groups = list(call(node, "getGroupSet"), "asList");
        yield field >= groups.size()
            || list(node, "getGroupSets").size() > 1
            || canReach(inputs.get(0), (Integer) groups.get(field));
      }
      case "LogicalJoin" -> canLeaveJoin(node, inputs, field);
      default -> true;
    };
  }

  private static boolean canLeaveJoin(Object join, List<?> inputs, int field) {
    String kind = call(join, "getJoinType").toString();
    int leftCount = fields(inputs.get(0)).size();
    boolean isLeft = field < leftCount;
    if (kind.equals("INNER") && rejects(call(join, "getCondition"), field)) {
      return false;
    }
    return !kind.equals("INNER") && !kind.equals(isLeft ? "LEFT" : "RIGHT")
        || canReach(inputs.get(isLeft ? 0 : 1), isLeft ? field : field - leftCount);
  }

  private static boolean canGive(Object expression, Object input) {
    return isNullable(expression)
        && switch (expression.getClass().getSimpleName()) {
          case "RexInputRef" -> canReach(input, (Integer) call(expression, "getIndex"));
          case "RexLiteral" -> (Boolean) call(expression, "isNull");
          default ->
              !TOTAL.contains(operator(expression))
                  || list(expression, "getOperands").stream().anyMatch(it -> canGive(it, input));
        };
  }

  /** Returns whether no row passes in which the field is NULL. */
  private static boolean rejects(Object condition, int field) {
    String operator = operator(condition);
    List<?> operands = operator.isEmpty() ? List.of() : list(condition, "getOperands");
    return switch (operator) {
      case "AND" -> operands.stream().anyMatch(it -> rejects(it, field));
      case "OR" -> operands.stream().allMatch(it -> rejects(it, field));
      default ->
          REJECTING.contains(operator)
              && operands.stream().anyMatch(it -> it.toString().equals("$" + field));
    };
  }

  /** Returns an empty text for anything but a plain call. */
  private static String operator(Object expression) {
    boolean isCall = expression.getClass().getSimpleName().equals("RexCall");
    return isCall ? (String) call(call(expression, "getOperator"), "getName") : "";
  }

  private static boolean isNullable(Object typed) {
    return (Boolean) call(call(typed, "getType"), "isNullable");
  }

  private static List<?> fields(Object node) {
    return list(call(node, "getRowType"), "getFieldList");
  }

  private static List<?> list(Object object, String getter) {
    return (List<?>) call(object, getter);
  }
}
