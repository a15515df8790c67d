package io.sinkproof.connect;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;

/** The flags of the command line, by their names without dashes. */
record Flags(Map<String, String> values) {
  private static final String PREFIX = "sinkproof.connect.";

  static Flags of(Properties properties) {
    Map<String, String> all = new TreeMap<>();
    properties.stringPropertyNames().forEach(key -> all.put(key, properties.getProperty(key)));
    return new Flags(Settings.under(all, PREFIX));
  }

  Optional<String> get(String name) {
    return Optional.ofNullable(values.get(name));
  }

  List<String> list(String name) {
    return Settings.items(get(name).orElse(""));
  }

  /** Applies each --endpoint-option that names no endpoint, as if the file had been edited. */
  Map<String, String> changed(Map<String, String> settings) {
    Map<String, String> changed = new TreeMap<>(settings);
    for (String option : list("endpoint-option")) {
      String[] parts = option.split("=", 2);
      if (parts.length == 2 && !parts[1].contains("{")) {
        changed.put(parts[0], parts[1]);
      }
    }
    return changed;
  }

  Map<String, String> defined() {
    return Settings.under(values, "define.");
  }
}
