package io.sinkproof.flink.sql;

import io.sinkproof.flink.sql.Statement.Option;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A statement that creates or alters a table, a view or a function. */
final class Definition {
  /** A full name. */
  record Name(String catalog, String database, String table) {
    @Override
    public String toString() {
      return catalog + "." + database + "." + table;
    }
  }

  final Name name;

  /** Has the catalog and the database that were in use. */
  final Name scope;

  final Statement statement;

  /** The earlier definitions whose names occur in the statement. */
  final List<Definition> uses;

  /** Those of the statement itself. */
  Map<String, Option> ownOptions = Map.of();

  /** The table that this one alters or is LIKE, or null. */
  Definition base;

  /** What follows the AS of CREATE TABLE AS, or null. */
  Statement query;

  Definition(Name name, Name scope, Statement statement, List<Definition> uses) {
    this.name = name;
    this.scope = scope;
    this.statement = statement;
    this.uses = uses;
  }

  Map<String, Option> options() {
    Map<String, Option> all = new LinkedHashMap<>(ownOptions);
    for (Definition step = base; step != null; step = step.base) {
      step.ownOptions.forEach(all::putIfAbsent);
    }
    return all;
  }
}
