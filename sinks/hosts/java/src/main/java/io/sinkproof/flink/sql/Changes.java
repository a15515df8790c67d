package io.sinkproof.flink.sql;

import io.sinkproof.Contract;
import io.sinkproof.Setup;
import org.apache.flink.table.connector.ChangelogMode;

/** The kinds of query result that a table may be given. They lead to different plans. */
enum Changes {
  INSERTS,

  /** Changes under the table's own key, as from a GROUP BY on it. The planner adds nothing. */
  BY_KEY,

  /**
   * Upserts under a key that the table lacks, as from an upsert-kafka source. A delete holds only
   * that key, so the planner adds a ChangelogNormalize, and a SinkMaterializer for a primary key.
   */
  BY_OTHER_KEY;

  private static final String OPTION = "upsert_key";
  private static final String OTHER = "other";

  /** Lets the runs of a changelog vary between both kinds. */
  static void declare(Contract contract) {
    contract.choice(OPTION, "same", OTHER);
  }

  static Changes ofChangelog(Setup setup) {
    return setup.choice(OPTION).equals(OTHER) ? BY_OTHER_KEY : BY_KEY;
  }

  ChangelogMode mode() {
    return switch (this) {
      case INSERTS -> ChangelogMode.insertOnly();
      case BY_KEY -> ChangelogMode.all();
      case BY_OTHER_KEY -> ChangelogMode.upsert();
    };
  }
}
