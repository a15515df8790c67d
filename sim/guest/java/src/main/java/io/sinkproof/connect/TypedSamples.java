package io.sinkproof.connect;

import io.sinkproof.connect.FieldType.Kind;
import io.sinkproof.jvm.Refusal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Makes rows with further fields, so that a task meets each of Connect's types. Few connectors take
 * them all, so these rows get runs and tables of their own.
 *
 * @param compared the fields of the usual rows that the contract compares
 */
record TypedSamples(Transforms transforms, List<FileContract.Route> routes, List<?> compared) {
  private static final List<Kind> KINDS = List.of(Kind.values());

  static Map<String, FieldType> fields() {
    Map<String, FieldType> fields = new LinkedHashMap<>();
    KINDS.forEach(kind -> fields.put(nameOf(kind), new FieldType(kind, 2)));
    return fields;
  }

  /**
   * JsonConverter writes an infinity as a text, which it then reads as zero. It does read an
   * infinity from a number that is too large.
   */
  static byte[] withInfinities(byte[] json) {
    String text = new String(json, StandardCharsets.ISO_8859_1);
    return text.contains("Infinity")
        ? text.replaceAll("(\"some_float..\":)\"(-?)Infinity\"", "$1$21e999")
            .getBytes(StandardCharsets.ISO_8859_1)
        : json;
  }

  private static String nameOf(Kind kind) {
    return "some_" + kind.word();
  }

  /**
   * Returns a group for each edge. Its first sample has all types that the transforms pass on, and
   * each of the others has one.
   */
  List<Map<String, Object>> describe() throws Refusal {
    List<Map<String, Object>> samples = new ArrayList<>();
    List<Kind> passed = KINDS.stream().filter(this::arrives).toList();
    for (TypeEdge edge : TypeEdge.values()) {
      List<Kind> kinds =
          passed.stream().filter(edge::appliesTo).filter(it -> isTransformed(it, edge)).toList();
      if (!kinds.isEmpty()) {
        samples.add(sampleWith("all", kinds, edge));
      }
      for (Kind kind : kinds) {
        samples.add(sampleWith(kind.word(), List.of(kind), edge));
      }
    }
    return samples;
  }

  private boolean isTransformed(Kind kind, TypeEdge edge) {
    try {
      transforms.on(routes.get(0).topic()).arrival(rowWith(List.of(kind), edge));
      return true;
    } catch (Refusal e) {
      return false;
    }
  }

  private boolean arrives(Kind kind) {
    try {
      for (FileContract.Route route : routes) {
        Arrival arrival = transforms.on(route.topic()).arrival(rowWith(List.of(kind)));
        if (!arrival.values().containsKey(nameOf(kind))) {
          return false;
        }
      }
      return true;
    } catch (Refusal e) {
      return false; // The converter or a transform fails on it, so no task can get it.
    }
  }

  private Map<String, Object> rowWith(List<Kind> kinds) {
    Map<String, Object> row = new LinkedHashMap<>(transforms.encoder().shape.sample());
    kinds.forEach(kind -> row.put(nameOf(kind), kind.sample));
    return row;
  }

  private Map<String, Object> rowWith(List<Kind> kinds, TypeEdge edge) {
    Map<String, Object> row = rowWith(kinds);
    kinds.forEach(kind -> row.put(nameOf(kind), edge.valueOf(kind)));
    return row;
  }

  private Map<String, Object> sampleWith(String name, List<Kind> kinds, TypeEdge edge)
      throws Refusal {
    Map<String, Object> row = rowWith(kinds);
    Set<String> tables = new LinkedHashSet<>();
    for (FileContract.Route route : routes) {
      Tables.schema(route.rule(), transforms.on(route.topic()).arrival(row)).ifPresent(tables::add);
    }
    List<Object> fields = new ArrayList<>(compared);
    // A cell of Bigtable does not say how its bytes encode a number.
    if (!routes.get(0).rule().text("service").orElseThrow().equals("bigtable")) {
      boolean shiftsTimes = routes.get(0).rule().flag("shifts_times");
      kinds.stream()
          .filter(kind -> kind.hasOneEncoding(!tables.isEmpty(), shiftsTimes))
          .filter(edge::isComparable)
          .forEach(kind -> fields.add(nameOf(kind)));
    }
    return Map.of(
        "name", name,
        "is_group", name.equals("all"),
        "value", edge == TypeEdge.USUAL ? "" : Encoder.json(edge.valueOf(kinds.get(0))),
        "row", Encoder.json(rowWith(kinds, edge)),
        "schema", String.join(" ", tables),
        "fields", fields);
  }
}
