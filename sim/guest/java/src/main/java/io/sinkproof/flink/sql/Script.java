package io.sinkproof.flink.sql;

import io.sinkproof.flink.sql.Definition.Name;
import io.sinkproof.flink.sql.Statement.Option;
import io.sinkproof.flink.sql.Target.Query;
import io.sinkproof.flink.sql.Target.Write;
import io.sinkproof.jvm.Refusal;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the sinks of a job, and the statements that each depends on. This reads only the outline of
 * a statement. Flink must not see the others, as it would open catalogs and jars for them.
 */
final class Script {
  private static final List<String> IGNORED =
      List.of(
          "ADD", "ALTER", "ANALYZE", "BEGIN", "CALL", "CREATE", "DELETE", "DESC", "DESCRIBE",
          "DROP", "EXECUTE", "EXIT", "EXPLAIN", "LOAD", "QUIT", "REMOVE", "SELECT", "SHOW", "STOP",
          "TRUNCATE", "UNLOAD", "UPDATE", "USE", "VALUES", "WITH", "(");

  private final Map<Name, Definition> tables = new LinkedHashMap<>();
  private final Map<Name, Definition> views = new LinkedHashMap<>();
  private final Map<Name, Definition> functions = new LinkedHashMap<>();
  private final Map<String, Map<String, Option>> catalogs = new LinkedHashMap<>();
  private final List<Target> written = new ArrayList<>();
  private Map<String, Option> settings = new LinkedHashMap<>();
  private Name scope = new Name("default_catalog", "default_database", "");
  private final List<Submission> submissions = new ArrayList<>();
  private final String job;

  /** The statement set that has begun and not ended, or null. */
  private Submission open;

  /** Takes the path of a source that has no name. */
  Script(String job) {
    this.job = job;
  }

  /** Returns whether a file has an INSERT, unlike one that the SQL client reads with -i. */
  static boolean isJob(List<Statement> file) {
    return file.stream().anyMatch(it -> it.first().is("EXECUTE"))
        || file.stream().flatMap(it -> it.tokens().stream()).anyMatch(it -> it.is("INSERT"));
  }

  /** Later files see its definitions. They get its SET and USE only if it is no job. */
  void read(List<Statement> file) throws Refusal {
    Map<String, Option> settingsBefore = new LinkedHashMap<>(settings);
    Name scopeBefore = scope;
    try {
      for (Statement statement : file) {
        read(statement);
      }
    } finally {
      open = null;
      if (isJob(file) && !written.isEmpty()) {
        settings = settingsBefore;
        scope = scopeBefore;
      }
    }
  }

  List<Target> written() {
    return List.copyOf(written);
  }

  /** Returns each table as if the job ended with a plain INSERT into it. */
  List<Target> declared() {
    return tables.values().stream()
        .map(it -> new Target(it.name, it, Write.PLAIN, List.of(), settings, catalogs))
        .toList();
  }

  private void read(Statement statement) throws Refusal {
    if (statement.sees("INSERT")
        || statement.sees("EXECUTE", "INSERT")
        || statement.sees("EXECUTE", "STATEMENT", "SET", "BEGIN")) {
      statement.accept("EXECUTE");
      submit(statement, open != null ? open : begin(statement, null));
    } else if (statement.accept("BEGIN", "STATEMENT", "SET")) {
      open = begin(statement, null);
    } else if (statement.accept("END")) {
      open = null;
    } else if (statement.accept("COMPILE")) {
      compile(statement);
    } else if (statement.accept("EXECUTE", "PLAN")) {
      executePlan(statement);
    } else if (statement.accept("CREATE", "TABLE")
        || statement.accept("CREATE", "TEMPORARY", "TABLE")
        || statement.accept("CREATE", "OR", "REPLACE", "TABLE")
        || statement.accept("REPLACE", "TABLE")) {
      create(statement);
    } else if (statement.accept("CREATE", "VIEW")
        || statement.accept("CREATE", "TEMPORARY", "VIEW")) {
      define(statement, views);
    } else if (statement.accept("CREATE", "FUNCTION")
        || statement.accept("CREATE", "TEMPORARY", "FUNCTION")
        || statement.accept("CREATE", "TEMPORARY", "SYSTEM", "FUNCTION")) {
      define(statement, functions);
    } else if (statement.accept("CREATE", "CATALOG")) {
      catalog(statement);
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
      String catalog = statement.names(".").get(0);
      scope = new Name(catalog, defaultDatabase(catalog), "");
    } else if (!statement.sees("USE", "MODULES") && statement.accept("USE")) {
      List<String> parts = statement.names(".");
      scope =
          new Name(parts.size() > 1 ? parts.get(0) : scope.catalog(), fromEnd(parts, 0, ""), "");
    } else if (IGNORED.stream().noneMatch(statement::sees)) {
      throw statement.first().refusal("no statement of Flink SQL starts like this");
    }
  }

  private Submission begin(Statement statement, PlanFile plan) {
    return new Submission(statement.first(), plan, submissions);
  }

  private void submit(Statement statement, Submission submission) throws Refusal {
    if (statement.accept("STATEMENT", "SET", "BEGIN")) {
      open = submission;
    }
    insert(statement.rest(), submission);
  }

  private void compile(Statement statement) throws Refusal {
    boolean executes = statement.accept("AND", "EXECUTE");
    statement.expect("PLAN");
    boolean isReused = statement.accept("IF", "NOT", "EXISTS") || executes;
    Token path = statement.string();
    isReused |= statement.accept("IF", "NOT", "EXISTS");
    statement.expect("FOR");
    Submission submission = begin(statement, planFile(path, isReused));
    submission.isExecuted = executes;
    submit(statement, submission);
  }

  /** A plan that is neither compiled here nor at hand names no sink. */
  private void executePlan(Statement statement) throws Refusal {
    Token path = statement.string();
    for (Submission earlier : submissions) {
      if (earlier.plan != null && earlier.plan.path().equals(path.text())) {
        earlier.isExecuted = true;
        return;
      }
    }
    Submission submission = begin(statement, planFile(path, true));
    List<Definition> all =
        Stream.of(functions, tables).flatMap(each -> each.values().stream()).toList();
    for (Name name : new LinkedHashSet<>(submission.plan.sinks())) {
      add(name, Write.PLAIN, new Query(statement, scope, all, submission));
    }
  }

  private PlanFile planFile(Token path, boolean isReused) throws Refusal {
    String file = path.source().name();
    return PlanFile.find(path, isReused, Path.of(file.isEmpty() ? job : file));
  }

  private void set(Statement statement) throws Refusal {
    if (!statement.isAtEnd()) {
      Token place = statement.here();
      String key = statement.setting();
      statement.expect("=");
      settings.put(key, new Option(place, statement.setting()));
      requireEnd(statement, statement.isAtEnd());
    }
  }

  private void catalog(Statement statement) throws Refusal {
    statement.accept("IF", "NOT", "EXISTS");
    String name = statement.names(".").get(0);
    while (!statement.isAtEnd() && !statement.sees("WITH")) {
      statement.skip();
    }
    catalogs.put(name, statement.accept("WITH") ? statement.options() : Map.of());
  }

  private String defaultDatabase(String catalog) {
    return catalogs.containsKey(catalog)
        ? Target.values(catalogs.get(catalog)).getOrDefault("default-database", "default")
        : "default_database";
  }

  private void define(Statement statement, Map<Name, Definition> all) throws Refusal {
    statement.accept("IF", "NOT", "EXISTS");
    Name name = name(statement);
    all.remove(name);
    all.put(name, new Definition(name, scope, statement, namedIn(statement)));
  }

  private void create(Statement statement) throws Refusal {
    boolean mayExist = statement.accept("IF", "NOT", "EXISTS");
    Name name = name(statement);
    Definition definition = new Definition(name, scope, statement, namedIn(statement));
    while (!statement.isAtEnd() && definition.query == null) {
      requireEnd(statement, !statement.sees("CREATE") && !statement.sees("INSERT"));
      if (statement.accept("WITH")) {
        definition.ownOptions = statement.options();
      } else if (statement.accept("LIKE")) {
        definition.base = tables.get(name(statement));
      } else if (statement.accept("AS")) {
        definition.query = statement.rest();
      } else {
        statement.skip();
      }
    }
    // Each job of a folder may declare the table again, for a session of its own.
    Definition earlier = tables.get(name);
    if (mayExist && earlier != null && isSameFile(earlier.statement, statement)) {
      return;
    }
    tables.put(name, definition);
    if (definition.query != null) {
      Submission submission = open != null ? open : begin(statement, null);
      add(name, Write.PLAIN, query(definition.query, submission));
    }
  }

  private static boolean isSameFile(Statement first, Statement second) {
    return first.first().source().name().equals(second.first().source().name());
  }

  private void alter(Statement statement) throws Refusal {
    statement.accept("IF", "EXISTS");
    Name name = name(statement);
    List<Definition> uses = namedIn(statement);
    Definition base = tables.remove(name);
    Map<String, Option> options = statement.accept("SET") ? statement.options() : Map.of();
    if (statement.accept("RENAME", "TO")) {
      name = new Name(name.catalog(), name.database(), name(statement).table());
    }
    if (base != null) {
      Definition definition = new Definition(name, scope, statement, uses);
      definition.ownOptions = options;
      definition.base = base;
      tables.put(name, definition);
    }
  }

  private void insert(Statement statement, Submission submission) throws Refusal {
    statement.expect("INSERT");
    boolean overwrites = statement.accept("OVERWRITE");
    if (!overwrites) {
      statement.expect("INTO");
    }
    statement.accept("TABLE");
    Name name = name(statement);
    for (Name other : tables.containsKey(name) ? Set.<Name>of() : tables.keySet()) {
      if (other.toString().equalsIgnoreCase(name.toString())) {
        throw statement
            .first()
            .refusal("names are case-sensitive in Flink; the table is " + other.table());
      }
    }
    Map<String, Option> hints = hints(statement);
    Map<String, String> partition = partition(statement);
    List<String> columns = new ArrayList<>();
    if (Stream.of("SELECT", "WITH", "VALUES", "TABLE", "(").noneMatch(w -> statement.sees("(", w))
        && statement.accept("(")) {
      columns.addAll(statement.names(","));
      statement.expect(")");
    }
    add(name, new Write(columns, hints, partition, overwrites), query(statement, submission));
  }

  private Query query(Statement statement, Submission submission) {
    return new Query(statement, scope, namedIn(statement), submission);
  }

  private void add(Name name, Write write, Query query) {
    Target target =
        new Target(
            name,
            tables.get(name),
            write,
            new ArrayList<>(List.of(query)),
            new LinkedHashMap<>(settings),
            Map.copyOf(catalogs));
    query.submission().inserts.add(new Submission.Insert(target, query));
    written.stream()
        .filter(target::writesLike)
        .findFirst()
        .ifPresentOrElse(earlier -> earlier.queries().add(query), () -> written.add(target));
  }

  /** This may find too much, such as a table that has the name of a column. */
  private List<Definition> namedIn(Statement statement) {
    Set<String> words =
        statement.tokens().stream()
            .filter(Token::isName)
            .map(token -> token.text().toLowerCase(Locale.ROOT))
            .collect(Collectors.toSet());
    return Stream.of(functions, tables, views)
        .flatMap(all -> all.values().stream())
        .filter(it -> words.contains(it.name.table().toLowerCase(Locale.ROOT)))
        .toList();
  }

  private static Map<String, String> partition(Statement statement) throws Refusal {
    Map<String, String> partition = new LinkedHashMap<>();
    if (statement.accept("PARTITION")) {
      statement.expect("(");
      do {
        String column = statement.names(".").get(0);
        if (statement.accept("=")) {
          Token start = statement.here();
          do {
            statement.skip();
          } while (!statement.sees(",") && !statement.sees(")"));
          partition.put(column, statement.textFrom(start));
        }
      } while (statement.accept(","));
      statement.expect(")");
    }
    return partition;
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
