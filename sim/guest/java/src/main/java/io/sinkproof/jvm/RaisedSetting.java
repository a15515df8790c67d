package io.sinkproof.jvm;

import io.sinkproof.Contract;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;

/** Lets a run raise a small number among a connector's settings, to see which calls follow it. */
public final class RaisedSetting {
  /** The option whose value names the setting. */
  public static final String OPTION = "raised_setting";

  private static final String NONE = "none";
  private static final int SMALL_MAX = 20;

  private RaisedSetting() {}

  /** Returns the settings that can be raised. The test gets a name and all changed settings. */
  public static List<String> among(
      Map<String, String> settings, BiPredicate<String, Map<String, String>> isAccepted) {
    return settings.keySet().stream()
        .filter(name -> name.matches("[\\w.-]+") && !name.equals(NONE))
        .filter(name -> isSmall(settings.get(name)))
        .filter(name -> isAccepted.test(name, apply(settings, name)))
        .sorted()
        .toList();
  }

  /** Adds the option to a contract, unless no setting can be raised. */
  public static Contract declare(Contract contract, List<String> names) {
    return names.isEmpty() ? contract : contract.choice(OPTION, NONE, names.toArray(String[]::new));
  }

  /** Returns the settings of a run in which the option has this value, which may be null. */
  public static Map<String, String> apply(Map<String, String> settings, Object choice) {
    if (!(choice instanceof String name) || !isSmall(settings.get(name))) {
      return settings;
    }
    Map<String, String> changed = new TreeMap<>(settings);
    changed.put(name, Integer.toString(10 * Integer.parseInt(settings.get(name).strip()) + 10));
    return changed;
  }

  private static boolean isSmall(String value) {
    return value != null
        && value.strip().matches("\\d{1,2}")
        && Integer.parseInt(value.strip()) <= SMALL_MAX;
  }
}
