package io.sinkproof.flink.sql;

import io.sinkproof.jvm.Refusal;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.flink.table.catalog.Column;

/**
 * A column of metadata that picks one of the destinations in an option, as in {@code 'a;b'}, or one
 * that matches a pattern.
 */
record ListedRoutes(Column column, Wiring wiring, String option, List<String> names)
    implements Router {
  /** Generated rows use only so many of them. */
  private static final int ROUTES_MAX = 32;

  static Optional<Router> of(Columns columns) {
    Wiring wiring = columns.wiring();
    for (Column column : columns.written().filter(Columns::isText).toList()) {
      Rule rule = Metadata.of(column, wiring).map(Metadata::rule).orElse(Rule.NONE);
      String option = rule.text("picks", "");
      String list = wiring.options().get(option);
      List<String> names =
          list == null
              ? MatchingNames.of(wiring.options().getOrDefault(rule.text("matches", ""), ""))
              : several(Wiring.withStandIns(list));
      if (!names.isEmpty() && wiring.flags().destination() == null) {
        return Optional.of(new ListedRoutes(column, wiring, option, names));
      }
    }
    return Optional.empty();
  }

  /** Returns no names for a list of one. */
  private static List<String> several(String list) {
    List<String> names =
        Stream.of(list.split(";")).map(String::strip).distinct().limit(ROUTES_MAX).toList();
    return names.size() > 1 ? names : List.of();
  }

  @Override
  public Object sample() {
    return names.get(0);
  }

  @Override
  public Map<String, String> routes() throws Refusal {
    Map<String, String> routes = new LinkedHashMap<>();
    Map<String, String> options = new HashMap<>(wiring.options());
    for (String name : names) {
      options.put(option, name);
      Wiring one = new Wiring(wiring.target(), options, wiring.rule(), wiring.flags());
      routes.put(name, one.destination());
    }
    return routes;
  }

  @Override
  public void requireKnownValue(Map<String, Object> row) {
    if (names.stream().noneMatch(name -> name.equals(row.get(column.getName())))) {
      throw new IllegalArgumentException(
          "%s names the destination, so it must be one of %s".formatted(column.getName(), names));
    }
  }
}
