package io.sinkproof.jvm;

import static java.util.stream.Collectors.joining;

import io.sinkproof.Contract;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A connector's limits on batches, files and work in flight. Some runs lower them, so that a few
 * rows do what a large load does.
 *
 * <p>A connector declares the type of a setting but not its meaning, so a limit is known by its
 * name. Retries, timeouts, limits on one record, and a zero that means "off" are left alone.
 */
public final class Limits {
  public static final Limits NONE = new Limits();

  private static final Set<String> BATCHES =
      words("batch batching buffer flush bulk rolling file append request");
  private static final Set<String> QUEUES = words("flight inflight pending outstanding buffered");
  private static final Set<String> BYTES = words("byte bytes");
  private static final Set<String> COUNTS =
      words("size count rows records messages mutations entries actions requests tasks events");
  private static final Set<String> OTHERS =
      words(
          "retry retries attempts backoff timeout interval delay ms millis sec secs seconds time"
              + " min record row message scan lookup source read fetch poll pool thread threads"
              + " connections cache kb mb gb");

  /** A "size" with such a value is taken for bytes, and a smaller one for a count. */
  private static final long BYTES_MIN = 1 << 16;

  private static final long BATCH_COUNT = 3;
  private static final long BATCH_BYTES = 256;

  /** A queue must take more than a batch, and its bytes more than any generated row. */
  private static final long QUEUE_COUNT = 4;

  private static final long QUEUE_BYTES = 16 << 10;

  /** The flag that lowers each kind. The generator has the same names. */
  private enum Kind {
    SIZES,
    COUNTS;

    String flag() {
      return "lower_" + name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * A numeric setting that the connector declares.
   *
   * @param value the user's or the default, in bytes for a memory size; null if neither is known
   * @param isMemorySize whether its text needs a unit
   */
  public record Setting(String name, Long value, boolean isMemorySize) {
    String text(long number) {
      return number + (isMemorySize ? "b" : "");
    }
  }

  private record Lowered(Kind kind, Setting setting, long value) {
    String inWords() {
      String own = setting.value == null ? "the default" : setting.text(setting.value);
      return "%s=%s (yours: %s)".formatted(setting.name, setting.text(value), own);
    }
  }

  private final Map<Kind, List<Lowered>> byKind = new EnumMap<>(Kind.class);

  private Limits() {}

  /**
   * Returns the limits among the declared settings that the connector lets sinkproof lower.
   *
   * @param isAccepted gets all settings of a run
   */
  public static Limits among(
      Collection<Setting> declared,
      Map<String, String> given,
      Predicate<Map<String, String>> isAccepted) {
    return accepted(declared.stream().flatMap(it -> lower(it).stream()), given, isAccepted);
  }

  /** Takes settings that are all known to bound a batch or a file, whatever their names. */
  public static Limits of(Collection<Setting> known) {
    Stream<Lowered> all = known.stream().flatMap(it -> lower(it, it.isMemorySize, false).stream());
    return accepted(all, Map.of(), any -> true);
  }

  private static Limits accepted(
      Stream<Lowered> all, Map<String, String> given, Predicate<Map<String, String>> isAccepted) {
    Limits limits = new Limits();
    // Batches come first, because a connector may require its queue to be the larger.
    List<Lowered> candidates =
        all.sorted(Comparator.comparingLong(Lowered::value).thenComparing(it -> it.setting.name))
            .toList();
    for (Lowered candidate : candidates) {
      var ofKind = limits.byKind.computeIfAbsent(candidate.kind, any -> new ArrayList<>());
      ofKind.add(candidate);
      if (!isAccepted.test(limits.apply(given, candidate.kind.flag()::equals))) {
        ofKind.remove(candidate);
      }
      limits.byKind.values().removeIf(List::isEmpty);
    }
    return limits;
  }

  /** Adds a flag for each kind of limit that the connector has. */
  public Contract declare(Contract contract) {
    byKind.keySet().forEach(kind -> contract.flag(kind.flag(), false));
    return contract;
  }

  /** Adds what each flag does to the protocol's first line. */
  public void describe(Map<String, Object> hello) {
    Map<String, Object> texts = new LinkedHashMap<>();
    byKind.forEach(
        (kind, all) ->
            texts.put(kind.flag(), all.stream().map(Lowered::inWords).collect(joining(" and "))));
    hello.put("limits", texts);
  }

  /** Returns the settings of a run. The test gets the name of a flag. */
  public Map<String, String> apply(Map<String, String> settings, Predicate<String> isSet) {
    Map<String, String> changed = new TreeMap<>(settings);
    byKind.forEach(
        (kind, all) -> {
          if (isSet.test(kind.flag())) {
            all.forEach(it -> changed.put(it.setting.name, it.setting.text(it.value)));
          }
        });
    return changed.equals(settings) ? settings : changed;
  }

  private static Optional<Lowered> lower(Setting setting) {
    Set<String> name = words(setting.name.replaceAll("(?<=[a-z])(?=[A-Z])|[^A-Za-z]", " "));
    boolean isQueue = meet(name, QUEUES);
    boolean isLarge = setting.value != null && setting.value >= BYTES_MIN;
    boolean isSize = setting.isMemorySize || meet(name, BYTES) || name.contains("size") && isLarge;
    if (meet(name, OTHERS) || !isQueue && !meet(name, BATCHES) || !isSize && !meet(name, COUNTS)) {
      return Optional.empty();
    }
    return lower(setting, isSize, isQueue);
  }

  private static Optional<Lowered> lower(Setting setting, boolean isSize, boolean isQueue) {
    long count = isQueue ? QUEUE_COUNT : BATCH_COUNT;
    long value = !isSize ? count : isQueue ? QUEUE_BYTES : BATCH_BYTES;
    return setting.value != null && setting.value <= value
        ? Optional.empty()
        : Optional.of(new Lowered(isSize ? Kind.SIZES : Kind.COUNTS, setting, value));
  }

  private static Set<String> words(String text) {
    return Set.copyOf(List.of(text.toLowerCase(Locale.ROOT).split(" +")));
  }

  private static boolean meet(Set<String> some, Set<String> others) {
    return some.stream().anyMatch(others::contains);
  }
}
