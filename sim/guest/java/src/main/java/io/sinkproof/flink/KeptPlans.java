package io.sinkproof.flink;

import io.sinkproof.Setup;
import io.sinkproof.jvm.Seeds;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;

/**
 * Plans a SQL statement once for each job configuration, because planning takes longer than a run.
 * The plan has a placeholder for the port, and each attempt gets a copy with its own.
 */
final class KeptPlans {
  /** Above Linux's ephemeral ports. Their bytes are no valid UTF-8. */
  private static final int FIRST_PLACEHOLDER = 0xFDA9;

  private static final int PLACEHOLDERS = 16;
  private static final int NO_PLACEHOLDER = 0;
  private static final int NO_PORT = -1;

  private record Variant(int port, Map<String, Object> options, Plan.Settings settings) {
    Variant with(int otherPort) {
      return new Variant(otherPort, options, settings);
    }
  }

  private final Planned<?> sql;
  private final Map<Variant, Plan> plans = new HashMap<>();
  private Integer placeholder;

  KeptPlans(Planned<?> sql) {
    this.sql = sql;
  }

  synchronized Plan get(Setup setup, Map<String, Object> options, Plan.Settings settings)
      throws Exception {
    int port = setup.port();
    Map<String, Object> ofPlan = new HashMap<>(options);
    ofPlan.keySet().removeIf(option -> !sql.shapesPlan(option));
    Variant variant = new Variant(port, ofPlan, settings);
    if (placeholder == null) {
      placeholder = sql.usesEndpoint() ? choosePlaceholder(setup.host(), variant) : NO_PORT;
    }
    if (placeholder == NO_PORT) {
      return plan(setup.host(), variant.with(FIRST_PLACEHOLDER));
    }
    int from = placeholder;
    boolean isPortable =
        from != NO_PLACEHOLDER
            && asText(port).length == asText(from).length
            && !options.toString().contains(Integer.toString(from));
    return isPortable
        ? plan(setup.host(), variant.with(from)).adaptedBy(bytes -> withPort(bytes, from, port))
        : plan(setup.host(), variant);
  }

  /** Java's serialization writes the port as an int, or as part of a text. */
  static byte[] withPort(byte[] serialized, int from, int port) {
    return latin1(serialized)
        .replace(latin1(asText(from)), latin1(asText(port)))
        .replace(latin1(asInt(from)), latin1(asInt(port)))
        .getBytes(StandardCharsets.ISO_8859_1);
  }

  /**
   * A number that a plan for another port contains, as in the name of a topic, must not be
   * replaced. A connector that keeps its port in another form needs a plan for each port.
   */
  private int choosePlaceholder(String host, Variant variant) throws Exception {
    Plan other = plan(host, variant.with(FIRST_PLACEHOLDER + PLACEHOLDERS));
    for (int number = FIRST_PLACEHOLDER; number < FIRST_PLACEHOLDER + PLACEHOLDERS; number++) {
      if (!contains(other, number)) {
        return contains(plan(host, variant.with(number)), number) ? number : NO_PLACEHOLDER;
      }
    }
    return NO_PLACEHOLDER;
  }

  private Plan plan(String host, Variant variant) throws Exception {
    if (!plans.containsKey(variant)) {
      Setup setup = new Setup(host + ":" + variant.port(), variant.options());
      plans.put(
          variant,
          Seeds.withFixedDraws(() -> Translator.translate(sql, setup, variant.settings())));
    }
    return plans.get(variant);
  }

  private static boolean contains(Plan plan, int number) {
    Plan other = plan.adaptedBy(bytes -> withPort(bytes, number, number + 1));
    return plan.vertices().stream()
        .anyMatch(
            vertex ->
                !plan.configuration(vertex).equals(other.configuration(vertex))
                    || !plan.coordinators(vertex).equals(other.coordinators(vertex)));
  }

  private static byte[] asText(int port) {
    return Integer.toString(port).getBytes(StandardCharsets.US_ASCII);
  }

  private static byte[] asInt(int port) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(port).array();
  }

  private static String latin1(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }
}
