package io.sinkproof.connect;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * What the settings of transforms and predicates say about the records, by transforms.json.
 *
 * <p>Its keys are patterns of class names, and every entry that matches applies. In an entry,
 * {@code reads}, {@code keeps}, {@code makes}, {@code renames}, {@code key}, {@code header} and
 * {@code unwraps} are patterns of the settings that list such fields. {@code value} is a value for
 * those that are read. {@code key_form} and {@code wrapper} are as in {@link Shape}.
 */
final class TransformNeeds {
  /** The fields that a row must have, each with a suitable value. */
  final Map<String, Object> fields = new LinkedHashMap<>();

  final List<String> key = new ArrayList<>();
  final List<String> kept = new ArrayList<>(); // Empty if all fields are.
  final List<String> headers = new ArrayList<>();
  Shape.KeyForm keyForm; // Null if no transform uses the key.
  String wrapper = "";

  private final Map<String, String> originals = new HashMap<>();
  private final Set<String> made = new HashSet<>();

  TransformNeeds(Map<String, String> settings) {
    Map<String, Object> entries = Rule.resource("transforms.json");
    for (String kind : List.of("predicates", "transforms")) {
      for (String alias : Settings.items(settings.getOrDefault(kind, ""))) {
        Map<String, String> own = Settings.under(settings, kind + "." + alias + ".");
        entries.forEach(
            (pattern, entry) -> {
              if (own.getOrDefault("type", "").strip().matches("(.*\\.)?(" + pattern + ")")) {
                add((Map<?, ?>) entry, own);
              }
            });
      }
    }
  }

  /** Returns the names that fields had before the transforms, without those that they make. */
  List<String> originals(List<String> names) {
    return names.stream()
        .map(name -> originals.getOrDefault(name, name))
        .filter(name -> !made.contains(name))
        .toList();
  }

  private void add(Map<?, ?> entry, Map<String, String> own) {
    for (String name : originals(names(entry.get("reads"), own))) {
      if (entry.containsKey("value")) {
        fields.put(name, entry.get("value"));
      } else {
        fields.putIfAbsent(name, "some " + name);
      }
    }
    if (key.isEmpty()) {
      key.addAll(originals(names(entry.get("key"), own)));
    }
    if (keyForm == null && entry.get("key_form") instanceof String form) {
      keyForm = Shape.KeyForm.valueOf(form.toUpperCase(Locale.ROOT));
    }
    if (wrapper.isEmpty()) {
      List<String> named = originals(names(entry.get("unwraps"), own));
      wrapper = entry.get("wrapper") instanceof String fixed ? fixed : String.join("", named);
    }
    kept.addAll(originals(names(entry.get("keeps"), own)));
    headers.addAll(names(entry.get("header"), own));
    made.addAll(names(entry.get("makes"), own));
    for (String item : items(entry.get("renames"), own)) {
      String[] pair = item.split("\\s*:\\s*", 2);
      originals.put(pair[pair.length - 1], originals.getOrDefault(pair[0], pair[0]));
    }
  }

  /** An item may be NAME:TYPE or NAME:NEW_NAME. InsertField marks a name with ! or ?. */
  private static List<String> names(Object pattern, Map<String, String> own) {
    return items(pattern, own).stream().map(it -> it.replaceFirst("\\s*:.*|[!?]$", "")).toList();
  }

  private static List<String> items(Object pattern, Map<String, String> own) {
    return own.keySet().stream()
        .filter(setting -> pattern != null && setting.matches(pattern.toString()))
        .flatMap(setting -> Settings.items(own.get(setting)).stream())
        .toList();
  }
}
