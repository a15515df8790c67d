package io.sinkproof.flink.sql;

import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.temporal.TemporalAccessor;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.flink.table.catalog.Column;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;

/**
 * An index that is named after a column, as in {@code users-{region}} or {@code users-{at|yyyy}}.
 * The names follow the section "Dynamic Index" in the manual of Flink's Elasticsearch connector.
 *
 * @param zone the session's time zone, in which Flink shows a TIMESTAMP_LTZ
 */
record DynamicIndex(Column column, MatchResult parts, String zone) implements Router {
  private static final Pattern FORM = Pattern.compile("([^{]*)\\{([^{|}]+)(?:\\|([^}]+))?}([^{]*)");
  private static final int PREFIX = 1;
  private static final int COLUMN = 2;
  private static final int FORMAT = 3;
  private static final int SUFFIX = 4;

  /** Any shift of the clock moves one of these into another day, month and year. */
  private static final List<String> TIMES = List.of("2025-12-31 23:59:59", "2026-01-01 00:00:00");

  /** Returns nothing for a fixed index, and for a pattern that cannot be judged. */
  static Optional<DynamicIndex> of(Columns columns) {
    Wiring wiring = columns.wiring();
    Matcher parts = FORM.matcher(Wiring.withStandIns(wiring.optionNamedBy("dynamic_index")));
    if (!parts.matches() || wiring.flags().destination() != null) {
      return Optional.empty();
    }
    String zone = wiring.target().setting("table.local-time-zone");
    return columns
        .written()
        .filter(it -> it.getName().equals(parts.group(COLUMN)))
        .filter(it -> !columns.primaryKey().contains(it.getName()))
        .map(it -> new DynamicIndex(it, parts, zone.matches("|default") ? "UTC" : zone))
        .filter(DynamicIndex::hasNames)
        .findFirst();
  }

  @Override
  public Object sample() {
    return values().get(0);
  }

  @Override
  public Map<String, String> routes() {
    Map<String, String> routes = new LinkedHashMap<>();
    values().forEach(value -> routes.put(value.toString(), indexOf(value)));
    return routes;
  }

  @Override
  public void requireKnownValue(Map<String, Object> row) {
    if (values().stream().noneMatch(value -> value.equals(row.get(column.getName())))) {
      throw new IllegalArgumentException(
          "%s names the index, so it must be one of %s; --endpoint-option index=NAME allows any"
              .formatted(column.getName(), values()));
    }
  }

  private boolean hasNames() {
    try {
      return !routes().isEmpty();
    } catch (DateTimeException | IllegalArgumentException e) {
      return false;
    }
  }

  private List<?> values() {
    LogicalType type = Columns.type(column);
    if (parts.group(FORMAT) == null) {
      return switch (type.getTypeRoot()) {
        case CHAR, VARCHAR -> List.of(text("east", type), text("west", type));
        case TINYINT, INTEGER, BIGINT -> List.of(1L, 2L);
        default -> List.of();
      };
    }
    return switch (type.getTypeRoot()) {
      case DATE -> TIMES.stream().map(time -> time.split(" ")[0]).toList();
      case TIMESTAMP_WITHOUT_TIME_ZONE -> TIMES;
      case TIMESTAMP_WITH_LOCAL_TIME_ZONE -> TIMES.stream().map(time -> time + "Z").toList();
      default -> List.of();
    };
  }

  private static String text(String text, LogicalType type) {
    return Samples.text(text, LogicalTypeChecks.getLength(type), type.is(LogicalTypeRoot.CHAR));
  }

  private String indexOf(Object value) {
    String format = parts.group(FORMAT);
    Object part = format == null ? value : DateTimeFormatter.ofPattern(format).format(time(value));
    return parts.group(PREFIX) + part + parts.group(SUFFIX);
  }

  private TemporalAccessor time(Object value) {
    String text = value.toString().replace(' ', 'T');
    return switch (Columns.type(column).getTypeRoot()) {
      case DATE -> LocalDate.parse(text);
      case TIMESTAMP_WITHOUT_TIME_ZONE -> LocalDateTime.parse(text);
      default -> OffsetDateTime.parse(text).atZoneSameInstant(ZoneId.of(zone));
    };
  }
}
