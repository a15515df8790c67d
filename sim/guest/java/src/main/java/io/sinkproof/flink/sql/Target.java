package io.sinkproof.flink.sql;

import static java.util.stream.Collectors.joining;

import io.sinkproof.flink.sql.Definition.Name;
import io.sinkproof.flink.sql.Statement.Option;
import io.sinkproof.jvm.Refusal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * A table and how the job writes to it.
 *
 * @param definition null if the job does not declare the table
 * @param queries the statements that write to it in this way; none if there is no INSERT
 * @param settings what SET has set by then
 * @param catalogs the options of each CREATE CATALOG, by its name
 */
record Target(
    Name name,
    Definition definition,
    Write write,
    List<Query> queries,
    Map<String, Option> settings,
    Map<String, Map<String, Option>> catalogs) {

  /**
   * The clauses of an INSERT before its query.
   *
   * @param partition the SQL text of each static partition's value, by column
   */
  record Write(
      List<String> columns,
      Map<String, Option> hints,
      Map<String, String> partition,
      boolean overwrites) {
    static final Write PLAIN = new Write(List.of(), Map.of(), Map.of(), false);
  }

  /**
   * An INSERT, the query of a CREATE TABLE AS, or an EXECUTE PLAN.
   *
   * @param uses the definitions whose names occur in it
   */
  record Query(Statement statement, Name scope, List<Definition> uses, Submission submission) {
    boolean isCompiled() {
      return statement.first().is("EXECUTE");
    }

    boolean isInsert() {
      return statement.first().is("INSERT");
    }
  }

  static Map<String, String> values(Map<String, Option> options) {
    Map<String, String> values = new LinkedHashMap<>();
    options.forEach((key, option) -> values.put(key, option.value()));
    return values;
  }

  /** Returns the options that the job gives the table, with their places. */
  Map<String, Option> options() {
    Map<String, Option> all = new LinkedHashMap<>(write.hints());
    if (definition != null) {
      definition.options().forEach(all::putIfAbsent);
    }
    return all;
  }

  /** Returns the place of the table's definition, or else that of its INSERT. */
  Token place() {
    return (definition != null ? definition.statement : queries.get(0).statement()).first();
  }

  /** Returns the place of an option, or else that of the table. */
  Token placeOf(String key) {
    Option option = options().get(key);
    return option == null ? place() : option.key();
  }

  /** Returns the value of a SET, or an empty text. */
  String setting(String key) {
    return values(settings).getOrDefault(key, "");
  }

  /** Returns the 'connector' option, or else the type of the table's catalog, or else null. */
  String connector() {
    String own = values(options()).get("connector");
    return own != null ? own : catalogType(name.catalog());
  }

  String catalogType(String catalog) {
    return values(catalogs.getOrDefault(catalog, Map.of())).get("type");
  }

  boolean isBatch() {
    return setting("execution.runtime-mode").equalsIgnoreCase("batch");
  }

  /** Returns whether the connector stores nothing. */
  boolean isDiscarding() {
    return "print".equals(connector()) || "blackhole".equals(connector());
  }

  /** Refuses what no jar would change. */
  void requireDestination(Flags flags) throws Refusal {
    String connector = connector();
    if (definition == null) {
      throw place().refusal(whyUndeclared());
    }
    if (options().containsKey("connector.type")) {
      throw placeOf("connector.type")
          .refusal("'connector.type' is the legacy form, which Flink 2 removed; use 'connector'");
    }
    for (String key : options().keySet()) {
      if (connector == null && key.equalsIgnoreCase("connector")) {
        throw placeOf(key).refusal("options are case-sensitive in Flink; write 'connector'");
      }
    }
    if (connector == null) {
      throw place().refusal("the table has no 'connector' option, and no CREATE CATALOG has it");
    }
    String lower = connector.toLowerCase(Locale.ROOT);
    if (flags.service() == null && !Rule.knows(connector) && Rule.knows(lower)) {
      throw placeOf("connector")
          .refusal("connectors are case-sensitive in Flink; write '" + lower + "'");
    }
    if (flags.service() == null && !Rule.knows(connector)) {
      throw placeOf("connector")
          .refusal(
              ("sinkproof has no destination for '%s'. If it writes to a service that sinkproof"
                      + " has, give --service, --destination, --guarantee, and --endpoint-option"
                      + " or --tls. These connectors need no flags: %s")
                  .formatted(connector, knownConnectors()));
    }
  }

  private static String knownConnectors() {
    return Rule.connectors().stream()
        .map(entry -> entry.split(" ")[0])
        .distinct()
        .sorted()
        .collect(joining(", "));
  }

  private String whyUndeclared() {
    for (Definition other : queries.get(0).uses()) {
      if (other.name.table().equals(name.table()) && !other.scope.equals(queries.get(0).scope())) {
        return ("this writes to %s, but %s declares %s, as it was read before the USE; name the"
                + " files in the order in which they run")
            .formatted(name, other.statement.first().place(), other.name);
      }
    }
    return catalogs.containsKey(name.catalog())
        ? ("sinkproof does not open the catalog %s, so it does not know the table %s; add a file"
                + " with the output of SHOW CREATE TABLE")
            .formatted(name.catalog(), name.table())
        : "no CREATE TABLE before this statement declares %s; if another file does, name it too"
            .formatted(name.table());
  }

  boolean writesLike(Target other) {
    return definition == other.definition
        && name.equals(other.name)
        && write.columns().equals(other.write.columns())
        && write.overwrites() == other.write.overwrites()
        && write.partition().keySet().equals(other.write.partition().keySet())
        && values(write.hints()).equals(values(other.write.hints()))
        && values(settingsOfJob()).equals(values(other.settingsOfJob()));
  }

  private Map<String, Option> settingsOfJob() {
    Map<String, Option> all = new LinkedHashMap<>(settings);
    all.remove("pipeline.name");
    return all;
  }
}
