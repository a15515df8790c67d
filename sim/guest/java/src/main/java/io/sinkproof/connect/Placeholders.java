package io.sinkproof.connect;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Fills in ${NAME}, ${NAME:-DEFAULT} and a config provider's ${PROVIDER:[PATH:]NAME}. No provider
 * is asked, since most of their values are addresses and credentials.
 */
final class Placeholders {
  static final String STAND_IN = "placeholder";

  private static final Pattern USE = Pattern.compile("\\$\\{([^{}]+?)(?::-([^{}]*))?}");

  private final Map<String, String> values;
  private final Set<String> missing = new TreeSet<>();

  Placeholders(Map<String, String> values) {
    this.values = values;
  }

  Map<String, String> fill(Map<String, String> settings) {
    Map<String, String> filled = new TreeMap<>();
    settings.forEach(
        (key, text) -> {
          Matcher uses = USE.matcher(text);
          filled.put(key, uses.replaceAll(use -> Matcher.quoteReplacement(value(key, uses))));
        });
    return filled;
  }

  /** Returns the settings in which {@link #STAND_IN} has taken the place of a value. */
  Set<String> missing() {
    return missing;
  }

  private String value(String key, Matcher use) {
    String whole = use.group(1);
    String value =
        values.getOrDefault(whole, values.get(whole.substring(whole.lastIndexOf(':') + 1)));
    if (value != null || use.group(2) != null) {
      return value != null ? value : use.group(2);
    }
    // Connectors and transforms have templates of their own, such as ${topic}.
    if (!whole.contains(":") && !whole.matches("[A-Z][A-Z0-9_]*")) {
      return use.group();
    }
    missing.add(key);
    return STAND_IN;
  }
}
