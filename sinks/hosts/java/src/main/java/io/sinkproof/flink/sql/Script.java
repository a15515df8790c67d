package io.sinkproof.flink.sql;

import io.sinkproof.flink.sql.Statement.Option;
import io.sinkproof.jvm.Refusal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the sink of a file, and the statements that define it. This reads only the outline of each
 * statement. Flink must not see the others, as it would open catalogs, jars and sources for them.
 */
final class Script {
  private static final List<String> IGNORED =
      List.of(
          "ADD", "ALTER", "ANALYZE", "BEGIN", "CALL", "COMPILE", "CREATE", "DELETE", "DESC",
          "DESCRIBE", "DROP", "END", "EXECUTE", "EXIT", "EXPLAIN", "LOAD", "QUIT", "REMOVE",
          "SELECT", "SHOW", "STOP", "TRUNCATE", "UNLOAD", "UPDATE", "USE", "VALUES", "WITH", "(");

  /** A table's full name. */
  record Name(String catalog, String database, String table) {
    @Override
    public String toString() {
      return catalog + "." + database + "." + table;
    }
  }

  /**
   * A CREATE TABLE, or an ALTER TABLE.
   *
   * @param scope has the catalog and the database that were in use
   * @param base the definition that this one alters or is LIKE, or null
   * @param query the AS of CREATE TABLE AS, or null
   */
  record Definition(
      Name name,
      Name scope,
      Statement statement,
      Map<String, Option> options,
      Definition base,
      Token query) {}

  /**
   * A table and how the file writes to it.
   *
   * @param columns the INSERT's list of columns, or none
   * @param hints the INSERT's OPTIONS
   * @param settings what SET has set by then
   * @param problem why this cannot be checked, or null
   */
  record Target(
      Name name,
      Definition definition,
      List<String> columns,
      Map<String, Option> hints,
      Map<String, String> settings,
      Refusal problem) {
    /** Returns the options that the file gives the table, with their places. */
    Map<String, Option> options() {
      Map<String, Option> all = new LinkedHashMap<>(hints);
      for (Definition step = definition; step != null; step = step.base()) {
        step.options().forEach(all::putIfAbsent);
      }
      return all;
    }

    /** Returns the place of an option, or else that of the table. */
    Token placeOf(String key) {
      Option option = options().get(key);
      return option == null ? definition.statement().first() : option.key();
    }

    private boolean writesLike(Target other) {
      return definition == other.definition
          && columns.equals(other.columns)
          && hints.keySet().equals(other.hints.keySet())
          && hints.keySet().stream()
              .allMatch(key -> hints.get(key).value().equals(other.hints.get(key).value()));
    }
  }

  private final Map<Name, Definition> tables = new LinkedHashMap<>();
  private final Map<Name, Target> written = new LinkedHashMap<>();
  private final Map<String, String> settings = new LinkedHashMap<>();
  private Name scope = new Name("default_catalog", "default_database", "");

  private Script() {}

  /** Takes the name that --table gives, or null. */
  static Target sinkOf(String text, String wanted) throws Refusal {
    Script script = new Script();
    for (Statement statement : Lexer.split(text)) {
      script.read(statement);
    }
    Target target = script.choose(wanted);
    if (target.problem() != null) {
      throw target.problem();
    }
    for (Definition step = target.definition(); step != null; step = step.base()) {
      if (step.query() != null) {
        throw step.query()
            .refusal("the columns of this table depend on a query; declare them, and use INSERT");
      }
    }
    return target;
  }

  private Target choose(String wanted) throws Refusal {
    List<Name> all = Stream.concat(tables.keySet().stream(), written.keySet().stream()).toList();
    List<Name> candidates =
        wanted != null
            ? all.stream().distinct().filter(name -> ("." + name).endsWith("." + wanted)).toList()
            : List.copyOf(written.isEmpty() ? tables.keySet() : written.keySet());
    if (all.isEmpty()) {
      throw new Refusal("the file has no CREATE TABLE");
    }
    if (candidates.isEmpty()) {
      throw new Refusal("--table " + wanted + ": no such table; the file has " + list(all));
    }
    if (candidates.size() > 1) {
      throw new Refusal("the sink could be any of " + list(candidates) + "; name it with --table");
    }
    Name name = candidates.get(0);
    return written.getOrDefault(
        name, new Target(name, tables.get(name), List.of(), Map.of(), settings, null));
  }

  private static String list(List<Name> names) {
    List<Name> distinct = names.stream().distinct().toList();
    boolean isClear = distinct.stream().map(Name::table).distinct().count() == distinct.size();
    return distinct.stream()
        .map(name -> isClear ? name.table() : name.toString())
        .collect(Collectors.joining(", "));
  }

  private void read(Statement statement) throws Refusal {
    if (statement.accept("EXECUTE", "STATEMENT", "SET", "BEGIN")
        || statement.sees("EXECUTE", "INSERT") && statement.accept("EXECUTE")
        || statement.sees("INSERT")) {
      insert(statement);
    } else if (statement.accept("CREATE", "TABLE")
        || statement.accept("CREATE", "TEMPORARY", "TABLE")
        || statement.accept("CREATE", "OR", "REPLACE", "TABLE")
        || statement.accept("REPLACE", "TABLE")) {
      create(statement);
    } else if (statement.accept("ALTER", "TABLE")) {
      alter(statement);
    } else if (statement.accept("DROP", "TABLE")
        || statement.accept("DROP", "TEMPORARY", "TABLE")) {
      statement.accept("IF", "EXISTS");
      tables.remove(name(statement));
    } else if (statement.accept("SET")) {
      set(statement);
    } else if (statement.accept("RESET")) {
      settings.keySet().removeAll(
          statement.isAtEnd() ? List.copyOf(settings.keySet()) : List.of(statement.setting()));
    } else if (statement.accept("USE", "CATALOG")) {
      scope = new Name(statement.names(".").get(0), "default_database", "");
    } else if (!statement.sees("USE", "MODULES") && statement.accept("USE")) {
      List<String> parts = statement.names(".");
      scope =
          new Name(parts.size() > 1 ? parts.get(0) : scope.catalog(), fromEnd(parts, 0, ""), "");
    } else if (IGNORED.stream().noneMatch(statement::sees)) {
      throw statement.first().refusal("no statement of Flink SQL starts like this");
    }
  }

  private void set(Statement statement) throws Refusal {
    if (!statement.isAtEnd()) {
      String key = statement.setting();
      statement.expect("=");
      settings.put(key, statement.setting());
      requireEnd(statement, statement.isAtEnd());
    }
  }

  private void create(Statement statement) throws Refusal {
    boolean mayExist = statement.accept("IF", "NOT", "EXISTS");
    Name name = name(statement);
    Map<String, Option> options = Map.of();
    Definition base = null;
    Token query = null;
    while (!statement.isAtEnd() && query == null) {
      requireEnd(statement, !statement.sees("CREATE") && !statement.sees("INSERT"));
      if (statement.accept("WITH")) {
        options = statement.options();
      } else if (statement.accept("LIKE")) {
        base = tables.get(name(statement));
      } else if (statement.sees("AS")) {
        query = statement.here();
      } else {
        statement.skip();
      }
    }
    if (mayExist && tables.containsKey(name)) {
      return;
    }
    Definition definition = new Definition(name, scope, statement, options, base, query);
    tables.put(name, definition);
    if (query != null) {
      written.put(name, new Target(name, definition, List.of(), Map.of(), Map.of(), null));
    }
  }

  private void alter(Statement statement) throws Refusal {
    statement.accept("IF", "EXISTS");
    Name name = name(statement);
    Definition base = tables.remove(name);
    Map<String, Option> options = statement.accept("SET") ? statement.options() : Map.of();
    if (statement.accept("RENAME", "TO")) {
      name = new Name(name.catalog(), name.database(), name(statement).table());
    }
    if (base != null) {
      tables.put(name, new Definition(name, scope, statement, options, base, null));
    }
  }

  private void insert(Statement statement) throws Refusal {
    Token start = statement.here();
    statement.expect("INSERT");
    Refusal problem = null;
    if (statement.accept("OVERWRITE")) {
      problem = start.refusal("INSERT OVERWRITE cannot be checked");
      statement.accept("TABLE");
    } else {
      statement.expect("INTO");
    }
    Token place = statement.here();
    Name name = name(statement);
    Map<String, Option> hints = hints(statement);
    if (statement.sees("PARTITION")) {
      problem = statement.here().refusal("an INSERT into a static partition cannot be checked");
    }
    List<String> columns = new ArrayList<>();
    if (Stream.of("SELECT", "WITH", "VALUES", "TABLE", "(").noneMatch(w -> statement.sees("(", w))
        && statement.accept("(")) {
      columns.addAll(statement.names(","));
      statement.expect(")");
    }
    if (!tables.containsKey(name)) {
      problem = place.refusal("no CREATE TABLE before this statement declares " + name.table());
    }
    Target target =
        new Target(name, tables.get(name), columns, hints, Map.copyOf(settings), problem);
    Target earlier = written.get(name);
    if (earlier != null && problem == null) {
      problem =
          earlier.writesLike(target)
              ? earlier.problem()
              : start.refusal("an earlier statement writes to this table in another way");
      target = new Target(name, target.definition(), columns, hints, target.settings(), problem);
    }
    written.put(name, target);
  }

  private static Map<String, Option> hints(Statement statement) throws Refusal {
    Map<String, Option> hints = new LinkedHashMap<>();
    if (statement.accept(Lexer.HINT_START)) {
      while (!statement.accept(Lexer.HINT_END)) {
        if (statement.accept("OPTIONS")) {
          hints.putAll(statement.options());
        } else if (statement.isAtEnd()) {
          statement.expect(Lexer.HINT_END);
        } else {
          statement.skip();
        }
      }
    }
    return hints;
  }

  private Name name(Statement statement) throws Refusal {
    Token place = statement.here();
    List<String> parts = statement.names(".");
    if (parts.size() > 3) {
      throw place.refusal("a table's name has at most three parts");
    }
    return new Name(
        fromEnd(parts, 2, scope.catalog()),
        fromEnd(parts, 1, scope.database()),
        fromEnd(parts, 0, ""));
  }

  private static String fromEnd(List<String> parts, int index, String byDefault) {
    return index < parts.size() ? parts.get(parts.size() - 1 - index) : byDefault;
  }

  private static void requireEnd(Statement statement, boolean isAsExpected) throws Refusal {
    if (!isAsExpected) {
      throw statement.here().refusal("expected ; before this");
    }
  }
}
