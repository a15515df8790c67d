package io.sinkproof.flink.sql;

import static io.sinkproof.flink.sql.Reflection.call;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Follows a column of a query back through Calcite's logical plan. Flink hides Calcite in a class
 * loader of its own, so this takes reflection.
 */
final class Lineage {
  private static final Pattern FIELD = Pattern.compile("\\$(\\d+)");
  private static final Pattern LITERAL = Pattern.compile("'[^']*'");

  /** The built-in functions whose result a replay changes, as Calcite prints their calls. */
  private static final Pattern UNSTABLE =
      Pattern.compile(
          "\\b(UUID|NOW|PROCTIME|RAND|UNIX_TIMESTAMP|CURRENT_ROW_TIMESTAMP)\\(\\)"
              + "|\\bRAND_INTEGER\\([^,()]*\\)"
              + "|\\b(CURRENT_(TIMESTAMP|TIME|DATE)|LOCALTIMESTAMP|LOCALTIME)\\b");

  private Lineage() {}

  static boolean isUnstable(String expression) {
    return UNSTABLE.matcher(LITERAL.matcher(expression).replaceAll("''")).find();
  }

  /** Returns the first such function that a field of the node is computed from. */
  static Optional<String> unstableCall(Object node, int field) {
    List<?> inputs = (List<?>) call(node, "getInputs");
    if (is(node, "Project")) {
      return inExpression(((List<?>) call(node, "getProjects")).get(field), inputs.get(0));
    }
    if (is(node, "Aggregate")) {
      List<?> groups = (List<?>) call(call(node, "getGroupSet"), "asList");
      return field < groups.size()
          ? unstableCall(inputs.get(0), (Integer) groups.get(field))
          : Optional.empty();
    }
    if (is(node, "SetOp")) {
      return inputs.stream().flatMap(input -> unstableCall(input, field).stream()).findFirst();
    }
    if (is(node, "Match")) {
      return Optional.empty();
    }
    int rest = field;
    for (Object input : inputs) {
      int count = (Integer) call(call(input, "getRowType"), "getFieldCount");
      if (rest < count) {
        return unstableCall(input, rest);
      }
      rest -= count;
    }
    // A window's bounds follow from the time column, which its call names.
    Object call = is(node, "TableFunctionScan") ? call(node, "getCall") : "";
    Matcher time = Pattern.compile("DESCRIPTOR\\((.*?)\\)").matcher(call.toString());
    if (inputs.size() != 1 || !time.find()) {
      return Optional.empty();
    }
    List<?> names = (List<?>) call(call(inputs.get(0), "getRowType"), "getFieldNames");
    int named = names.indexOf(time.group(1).replaceAll("^[^']*'|'$", ""));
    return inExpression(named < 0 ? time.group(1) : "$" + named, inputs.get(0));
  }

  private static Optional<String> inExpression(Object expression, Object input) {
    String text = LITERAL.matcher(expression.toString()).replaceAll("''");
    Matcher own = UNSTABLE.matcher(text);
    if (own.find()) {
      return Optional.of(own.group().replaceAll("\\(.*", "()"));
    }
    int count = (Integer) call(call(input, "getRowType"), "getFieldCount");
    return FIELD
        .matcher(text)
        .results()
        .map(it -> Integer.parseInt(it.group(1)))
        .filter(field -> field < count)
        .flatMap(field -> unstableCall(input, field).stream())
        .findFirst();
  }

  private static boolean is(Object node, String type) {
    return Stream.<Class<?>>iterate(node.getClass(), it -> it != null, Class::getSuperclass)
        .anyMatch(it -> it.getName().equals("org.apache.calcite.rel.core." + type));
  }
}
