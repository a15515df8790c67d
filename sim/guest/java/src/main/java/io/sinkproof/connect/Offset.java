package io.sinkproof.connect;

import java.util.Collection;
import java.util.List;
import java.util.Map;

/** A place in a partition, which has its number from {@link Topics}. */
record Offset(int partition, long offset) {
  static List<Map<String, Object>> toJson(Collection<Offset> offsets) {
    return offsets.stream()
        .map(it -> Map.<String, Object>of("partition", it.partition, "offset", it.offset))
        .toList();
  }
}
