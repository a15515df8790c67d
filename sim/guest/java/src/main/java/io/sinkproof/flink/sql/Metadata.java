package io.sinkproof.flink.sql;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.flink.table.catalog.Column;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;

/**
 * The valid values of a column of writable metadata, by its entry in a connector's "metadata". An
 * empty entry allows any value of the type, and metadata without an entry stays NULL.
 *
 * <ul>
 *   <li>samples: the values to use
 *   <li>derived: a value that follows from the row. {key} is its key, {version}, {hex} and {time}
 *       rise with its version, and {OPTION} is the first item of an option. A list gives the fields
 *       of a ROW. A position with several parts has {transaction} or {commit_time}, then {event}
 *       and {row}; each of them alone orders some neighbouring versions.
 *   <li>times: values with milliseconds, which replace the derived one if each key is sent once
 *   <li>truncates: whether the service keeps only milliseconds, so a finer column is not compared
 *   <li>derived_with: by option, the value to derive instead if the table has that option
 *   <li>picks: the option that lists the destinations among which the value chooses
 *   <li>matches: the option that has a regular expression in place of that list
 *   <li>stored: its name at the service; for a map, what precedes the name of an entry
 *   <li>null_entry: what is known about a NULL value in a map, which no row has
 *   <li>required: whether the connector fails the job for NULL
 *   <li>filled: whether an option supplies the value for NULL
 *   <li>identifies: whether it can tell rows apart that are sent without a body
 *   <li>deduplicates: whether the service drops a second row with this value
 * </ul>
 */
record Metadata(Column column, Rule rule, Map<String, String> options) {
  private static final Pattern PLACEHOLDER = Pattern.compile("\\{([^}]+)}");
  private static final int MILLISECOND_DIGITS = 3;
  private static final int STEP_MS = 251;

  /** So many versions in a row lie around each multiple of 2^31. */
  private static final int NEIGHBORS = 4;

  /** A transaction has an event with two rows, and then an event with one. */
  private static final int ROWS_OF_TRANSACTION = 3;

  /** The next event has one more digit, so their texts sort the other way round. */
  private static final long FIRST_EVENT = 9_999_999;

  static final Instant FIRST_TIME = Instant.parse("2026-01-01T00:00:00Z");

  /** Returns nothing for a physical column, and for unknown metadata. */
  static Optional<Metadata> of(Column column, Wiring wiring) {
    Rule all = wiring.rule().part("metadata");
    return Optional.ofNullable(Columns.metadataKey(column))
        .filter(all.names()::contains)
        .map(key -> new Metadata(column, all.part(key), wiring.options()));
  }

  Optional<String> storedName() {
    return Optional.ofNullable(rule.text("stored", null));
  }

  boolean picksDestination() {
    return rule.names().contains("picks");
  }

  boolean isDerived() {
    return rule.names().contains("derived");
  }

  /** Returns whether the column can take the rule's times, which can then be compared. */
  boolean takesTimes() {
    LogicalType type = Columns.type(column);
    return rule.names().contains("times")
        && type.is(LogicalTypeRoot.TIMESTAMP_WITH_LOCAL_TIME_ZONE)
        && hasMilliseconds(type)
        && !(rule.flag("truncates") && LogicalTypeChecks.getPrecision(type) > MILLISECOND_DIGITS);
  }

  /** Returns whether the rule has times that the column cannot take. */
  boolean lacksTimes() {
    return rule.names().contains("times") && !takesTimes();
  }

  /** Never returns null. */
  Object sample(Samples kind) {
    if (rule.members().get(takesTimes() ? "times" : "samples") instanceof List<?> samples) {
      return samples.get(kind.ordinal() % samples.size());
    }
    return (kind == Samples.EXTREME ? kind : Samples.PLAIN).of(Columns.type(column));
  }

  /** Takes the text of a row's key. Its version is positive. */
  Object derive(String key, long version) {
    Rule others = rule.part("derived_with");
    Object template =
        others.names().stream()
            .filter(options::containsKey)
            .findFirst()
            .<Object>map(others.members()::get)
            .orElse(rule.members().get("derived"));
    return fill(template, Columns.type(column), key, version);
  }

  private Object fill(Object template, LogicalType type, String key, long version) {
    Map<Object, Object> parts = new LinkedHashMap<>();
    if (template instanceof List<?> fields && type instanceof RowType row) {
      for (int i = 0; i < Math.min(fields.size(), row.getFieldCount()); i++) {
        parts.put(row.getFieldNames().get(i), fill(fields.get(i), row.getTypeAt(i), key, version));
      }
      return parts;
    }
    if (template instanceof Map<?, ?> entries) {
      entries.forEach((name, it) -> parts.put(name, fill(it, type, key, version)));
      return parts;
    }
    if (!(template instanceof String text)) {
      return template;
    }
    // Flink casts the column to the type of the metadata.
    if (type.is(LogicalTypeFamily.NUMERIC) && text.equals("{row}")) {
      return Long.valueOf(valueOf("row", type, key, version));
    }
    if (type.is(LogicalTypeFamily.NUMERIC)) {
      return text.contains("{key}") ? key.hashCode() & (long) Integer.MAX_VALUE : version;
    }
    return PLACEHOLDER
        .matcher(text)
        .replaceAll(it -> Matcher.quoteReplacement(valueOf(it.group(1), type, key, version)));
  }

  private String valueOf(String placeholder, LogicalType type, String key, long version) {
    long step = version % ROWS_OF_TRANSACTION;
    return switch (placeholder) {
      case "key" -> key;
      case "version" -> Long.toString(position(version));
      case "hex" -> Long.toHexString(position(version));
      case "time" ->
          FIRST_TIME.plusMillis(version * (hasMilliseconds(type) ? STEP_MS : 1000)).toString();
      case "transaction" -> valueOf("version", type, key, version - step + 1);
      case "commit_time" -> valueOf("time", type, key, version - step + 1);
      case "event" -> Long.toString(FIRST_EVENT + step / 2);
      case "row" -> Long.toString(step % 2);
      default -> options.get(placeholder).split(";")[0].strip();
    };
  }

  /** Returns a position in a log: 1, 2, 3, and then those just below and above 2^31, 2^32, ... */
  static long position(long version) {
    long boundary = version / NEIGHBORS << (Integer.SIZE - 1);
    return boundary == 0 ? version : boundary + version % NEIGHBORS - NEIGHBORS / 2;
  }

  private static boolean hasMilliseconds(LogicalType type) {
    return type.is(LogicalTypeFamily.TIMESTAMP)
        && LogicalTypeChecks.getPrecision(type) >= MILLISECOND_DIGITS;
  }
}
