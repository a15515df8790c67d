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
  /** Above Linux's ephemeral ports. Its bytes are no valid UTF-8. */
  private static final int PLACEHOLDER = 0xFDA9;

  private record Variant(int port, Map<String, Object> options, Plan.Settings settings) {}

  private final Planned<?> sql;
  private final Map<Variant, Plan> plans = new HashMap<>();
  private Boolean isPortable;

  KeptPlans(Planned<?> sql) {
    this.sql = sql;
  }

  synchronized Plan get(Setup setup, Map<String, Object> options, Plan.Settings settings)
      throws Exception {
    int port = setup.port();
    Plan general = plan(setup.host(), new Variant(PLACEHOLDER, options, settings));
    if (isPortable == null) {
      isPortable = !sql.usesEndpoint() || showsPlaceholder(general);
    }
    return isPortable && asText(port).length == asText(PLACEHOLDER).length
        ? general.adaptedBy(bytes -> withPort(bytes, port))
        : plan(setup.host(), new Variant(port, options, settings));
  }

  /** Java's serialization writes the port as an int, or as part of a text. */
  static byte[] withPort(byte[] serialized, int port) {
    return latin1(serialized)
        .replace(latin1(asText(PLACEHOLDER)), latin1(asText(port)))
        .replace(latin1(asInt(PLACEHOLDER)), latin1(asInt(port)))
        .getBytes(StandardCharsets.ISO_8859_1);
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

  /** A connector that keeps its port in another form needs a plan for each port. */
  private static boolean showsPlaceholder(Plan plan) {
    Plan other = plan.adaptedBy(bytes -> withPort(bytes, PLACEHOLDER + 1));
    return plan.vertices().stream()
        .anyMatch(vertex -> !plan.configuration(vertex).equals(other.configuration(vertex)));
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
