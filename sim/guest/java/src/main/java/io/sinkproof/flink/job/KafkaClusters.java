package io.sinkproof.flink.job;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Leads each Kafka cluster of a job to its own port of the model; see edge/kafka/clusters.h. Lists
 * of brokers that have one in common name the same cluster.
 */
public final class KafkaClusters {
  private static final List<List<String>> ROUTES =
      Stream.of(9092, 19191, 19192, 19193).map(port -> List.of("localhost:" + port)).toList();
  private static final List<Set<String>> KNOWN = new ArrayList<>();

  private KafkaClusters() {}

  static synchronized void begin() {
    KNOWN.clear();
  }

  /** Takes bootstrap.servers of a source or sink. False if the job has too many clusters. */
  static synchronized boolean add(String servers) {
    Set<String> brokers = brokersOf(List.of(servers.replaceAll("^\\[|]$", "").split(",")));
    int index = indexOf(brokers);
    if (index < 0) {
      KNOWN.add(brokers);
    } else {
      KNOWN.get(index).addAll(brokers);
    }
    return KNOWN.size() <= ROUTES.size();
  }

  /** Takes the brokers of any client. Unknown ones are taken for those of the first source. */
  public static synchronized List<String> route(Object brokers) {
    for (List<String> route : ROUTES) {
      if (route == brokers) {
        return route; // One overload of the patched method calls another.
      }
    }
    return ROUTES.get(Math.max(indexOf(brokersOf((List<?>) brokers)), 0));
  }

  private static int indexOf(Set<String> brokers) {
    for (int i = 0; i < KNOWN.size(); i++) {
      if (!Collections.disjoint(KNOWN.get(i), brokers)) {
        return i;
      }
    }
    return -1;
  }

  private static Set<String> brokersOf(Collection<?> addresses) {
    Set<String> brokers = new HashSet<>();
    for (Object address : addresses) {
      brokers.add(
          String.valueOf(address)
              .strip()
              .toLowerCase(Locale.ROOT)
              .replaceFirst("^\\w+://", "")
              .replaceFirst("^127\\.0\\.0\\.1:", "localhost:"));
    }
    return brokers;
  }
}
