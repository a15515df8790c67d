package io.sinkproof.flink.sql;

import io.sinkproof.flink.sql.Definition.Name;
import io.sinkproof.jvm.Json;
import io.sinkproof.jvm.Refusal;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The file of COMPILE PLAN or EXECUTE PLAN.
 *
 * @param path as the statement has it
 * @param isReused whether Flink runs an existing file, whatever the statement's query says
 * @param json that file's content if it is reused and at hand, and otherwise null
 */
record PlanFile(String path, boolean isReused, Map<String, Object> json) {
  /** Looks in the folder of the SQL file, for the path and then for its last part. */
  static PlanFile find(Token path, boolean isReused, Path sqlFile) throws Refusal {
    String local = path.text().replaceFirst("^file:(//)?", "");
    for (String name : List.of(local, local.replaceFirst("(?s).*/", ""))) {
      if (isReused && !name.contains("\0") && Files.isRegularFile(sqlFile.resolveSibling(name))) {
        return read(path, sqlFile.resolveSibling(name));
      }
    }
    return new PlanFile(path.text(), isReused, null);
  }

  private static PlanFile read(Token path, Path file) throws Refusal {
    Map<String, Object> json;
    try {
      json = Json.parseObject(Source.read(file, file.toString()).text());
    } catch (IllegalArgumentException e) {
      json = Map.of(); // The parser's message may quote a password.
    }
    PlanFile plan = new PlanFile(path.text(), true, json);
    if (plan.sinks().isEmpty()) {
      throw path.refusal(file + " is not the JSON of a compiled plan with a named sink table");
    }
    return plan;
  }

  /** Returns the tables that the plan writes to. */
  List<Name> sinks() {
    List<Name> names = new ArrayList<>();
    for (Object node : member(json, "nodes") instanceof List<?> nodes ? nodes : List.of()) {
      Object name = member(member(member(node, "dynamicTableSink"), "table"), "identifier");
      String[] parts = String.valueOf(name).replaceAll("^`|`$", "").split("`\\.`");
      if (parts.length == 3) {
        names.add(new Name(parts[0], parts[1], parts[2].replace("``", "`")));
      }
    }
    return names;
  }

  /** A stand-in cannot take what was pushed into a source, and no uid depends on that. */
  String withoutPushDowns() {
    for (Object node : (List<?>) json.get("nodes")) {
      Object lookup = member(member(node, "temporalTable"), "lookupTableSource");
      if ((lookup != null ? lookup : member(node, "scanTableSource")) instanceof Map<?, ?> source) {
        source.remove("abilities");
      }
    }
    return new String(Json.toLine(json), StandardCharsets.UTF_8);
  }

  private static Object member(Object object, String name) {
    return object instanceof Map<?, ?> members ? members.get(name) : null;
  }
}
