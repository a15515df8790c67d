package io.sinkproof.flink.sql;

import io.sinkproof.jvm.Refusal;
import java.util.Map;
import java.util.Optional;
import org.apache.flink.table.catalog.Column;

/** A column whose value chooses the destination of its row. */
interface Router {
  /** Returns nothing for a table with one destination. */
  static Optional<Router> of(Columns columns) {
    return DynamicIndex.of(columns).map(Router.class::cast).or(() -> ListedRoutes.of(columns));
  }

  Column column();

  Object sample();

  /** Returns the destination for each value that rows get. */
  Map<String, String> routes() throws Refusal;

  /**
   * Throws IllegalArgumentException for a row of the user's that would go to a destination which is
   * not read, and would then seem to be lost.
   */
  void requireKnownValue(Map<String, Object> row);

  /** Returns the destination of {@link #sample}. */
  default String destination() throws Refusal {
    return routes().get(sample().toString());
  }
}
