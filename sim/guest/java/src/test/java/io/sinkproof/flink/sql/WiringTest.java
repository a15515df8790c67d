package io.sinkproof.flink.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.sinkproof.Contract;
import io.sinkproof.Guarantee;
import io.sinkproof.Service;
import io.sinkproof.Setup;
import io.sinkproof.jvm.Refusal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WiringTest {
  private static final Setup SETUP = new Setup("127.0.0.1:7", Map.of("transaction_timeout", 9));
  private static final String KAFKA = "'connector'='kafka', 'topic'='orders'";

  /** Takes the flags as names and values in turn. */
  static Wiring wiring(String with, String factory, String... flags) throws Refusal {
    Target target = ScriptTest.sinkOf("CREATE TABLE t WITH (\n" + with + ")", null);
    Map<String, String> options = new HashMap<>();
    target.options().forEach((key, option) -> options.put(key, option.value()));
    Properties properties = new Properties();
    for (int i = 0; i < flags.length; i += 2) {
      properties.put("sinkproof.sql." + flags[i], flags[i + 1]);
    }
    Rule rule = Rule.of(options.get("connector"), factory, options);
    return new Wiring(target, options, rule, Flags.of(properties));
  }

  static Wiring kafka(String more, String... flags) throws Refusal {
    return wiring(KAFKA + more, "org.apache.flink.Factory", flags);
  }

  private static void assertRefused(String part, Executable action) {
    String message = assertThrows(Refusal.class, action).getMessage();
    assertTrue(message.contains(part), message);
  }

  @Test
  void theContractFollowsFromTheOptions() throws Refusal {
    Wiring wiring =
        kafka(",'sink.delivery-guarantee'='EXACTLY_ONCE','properties.transaction.timeout.ms'='60'");
    Contract contract = new Contract(wiring.service(), wiring.guarantee(), "t", "id");
    wiring.declareDurations(contract);
    assertEquals(Service.KAFKA, wiring.service());
    assertEquals(Guarantee.EXACTLY_ONCE, wiring.guarantee());
    assertEquals("orders", wiring.destination());
    assertEquals(Map.of("transaction_timeout", 60L), contract.defaults());
    assertEquals(Guarantee.AT_LEAST_ONCE, kafka("").guarantee());
  }

  private static List<String> windowOf(String more) throws Refusal {
    String with = "'connector'='cloud-tasks','project'='p','location'='l','queue'='q'" + more;
    return wiring(with, "io.github.flink.gcp.Factory").recoveryWindow().pins();
  }

  @Test
  void optionsDeclareARecoveryWindow() throws Refusal {
    String staged = ",'sink.delivery-guarantee'='exactly-once'";
    assertEquals(List.of(), windowOf(""));
    assertEquals(
        List.of("model.tombstone_ttl=7200000ms", "sink.recovery_window=6880000ms"),
        windowOf(staged + ",'sink.staged.name-retention'='2 h'"));
    assertEquals(
        List.of("model.tombstone_ttl=3600000ms"),
        windowOf(staged + ",'sink.staged.expired-envelope-policy'='drop'"));
    assertRefused("a duration", () -> windowOf(staged + ",'sink.staged.request-timeout'='soon'"));
  }

  @Test
  void onlyStagedTasksTakeTheProductionPath() throws Refusal {
    for (String guarantee : List.of("at-least-once", "exactly-once")) {
      String with = "'connector'='cloud-tasks','sink.delivery-guarantee'='" + guarantee + "'";
      Wiring wiring = wiring(with, "io.github.flink.gcp.Factory", "tls", "true");
      Map<String, String> options = wiring.optionsFor(new Setup("127.0.0.1:1", Map.of()));
      boolean isStaged = guarantee.equals("exactly-once");
      assertEquals(isStaged, Rule.mayNeedTls("cloud-tasks", wiring.options()));
      assertEquals(!isStaged, options.containsKey("emulator-endpoint"));
    }
  }

  @Test
  void noGuaranteeIsAssumedWhereNoneIsPromised() throws Refusal {
    String none = ",\n'sink.delivery-guarantee'='none'";
    assertRefused("line 3, column 1", () -> kafka(none).guarantee());
    assertEquals(Guarantee.EXACTLY_ONCE, kafka(none, "guarantee", "exactly-once").guarantee());
  }

  @Test
  void addressesAreReplacedAndCredentialsRemoved() throws Refusal {
    Map<String, String> options =
        kafka(
                ",'properties.bootstrap.servers'='a:1', 'properties.ssl.keystore.location'='/k',"
                    + "'properties.metric.reporters'='mine', 'x'='12:30', 'y'='1.5'")
            .optionsFor(SETUP);
    assertEquals("127.0.0.1:7", options.get("properties.bootstrap.servers"));
    assertFalse(options.containsKey("properties.ssl.keystore.location"));
    assertEquals("mine", options.get("properties.metric.reporters"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "'x'='https://registry'",
        "'x'='file:/a'",
        "'x'='/etc/a'",
        "'x'='../a'",
        "'x'='a.example:1,b.example:2'",
        "'x'='[::1]:80'",
        "'x'='localhost'",
        "'x'='192.0.2.1'",
        "'x.hostname'='db'"
      })
  void anyOtherAddressIsRefused(String option) {
    assertRefused("line 3, column 1: 'x", () -> kafka(",\n" + option).optionsFor(SETUP));
  }

  @Test
  void flagsDescribeAnUnknownConnector() throws Refusal {
    String with = "'connector'='kafka', 'url'='http://a', 'host'='b', 'key-file'='/k'";
    String factory = "com.example.Factory";
    assertRefused("no rules", () -> wiring(with, factory).service());
    assertRefused("no rules", () -> wiring("'connector'='x'", factory).optionsFor(SETUP));
    assertRefused("allowed: bigquery", () -> wiring(with, factory, "service", "s3").service());
    String endpoints = "url=http://{host}:{port}/v1,host,key-file=";
    assertEquals(
        Map.of("connector", "kafka", "url", "http://127.0.0.1:7/v1", "host", "127.0.0.1:7"),
        wiring(with, factory, "endpoint-option", endpoints, "guarantee", "exactly-once")
            .optionsFor(SETUP));
  }

  @Test
  void aJdbcUrlKeepsOnlyTheParametersThatShapeItsWrites() throws Refusal {
    String with = "'connector'='jdbc', 'table-name'='Shop.Orders', 'password'='secret', 'url'=";
    String url = "'jdbc:postgresql://db.example/x?sslkey=/a&reWriteBatchedInserts=true&host=b'";
    Wiring wiring = wiring(with + url, "org.apache.flink.Factory");
    assertEquals("shop.orders", wiring.destination());
    assertEquals("none", wiring.optionsFor(SETUP).get("password"));
    assertEquals(
        "jdbc:postgresql://127.0.0.1:7/sinkproof?reWriteBatchedInserts=true",
        wiring.optionsFor(SETUP).get("url"));
    Wiring mysql = wiring(with + "'jdbc:mysql://db.example/x'", "org.apache.flink.Factory");
    assertEquals("Shop.Orders", mysql.destination());
    assertEquals("jdbc:mysql://127.0.0.1:7/sinkproof", mysql.optionsFor(SETUP).get("url"));
    Wiring other = wiring(with + "'jdbc:oracle://db.example/x'", "org.apache.flink.Factory");
    assertRefused("starts with jdbc:postgresql: or jdbc:mysql:", () -> other.optionsFor(SETUP));
  }

  @Test
  void aVariableNeedsAValueOnlyWhereThatMatters() throws Refusal {
    Wiring wiring = kafka(",'topic'='a-${ENV}', 'properties.bootstrap.servers'='${KAFKA}'");
    assertEquals("a-ENV", wiring.destination());
    assertEquals("a-ENV", wiring.optionsFor(SETUP).get("topic"));
    assertRefused(
        "line 3, column 1: ${F} has no value", () -> kafka(",\n'format'='${F}'").optionsFor(SETUP));
  }

  @Test
  void aConnectorWithoutAnEndpointNeedsTls() throws Refusal {
    String with = "'connector'='bigquery', 'credentials.file'='/key.json'";
    String factory = "com.google.cloud.flink.Factory";
    assertRefused("add --tls", () -> wiring(with, factory).optionsFor(SETUP));
    assertEquals(
        Map.of("connector", "bigquery"), wiring(with, factory, "tls", "").optionsFor(SETUP));
  }

  @Test
  void everyRuleGivesAServiceAGuaranteeAndAnEndpoint() throws Refusal {
    for (String name : Rule.connectors()) {
      String connector = name.split(" ")[0];
      String factory =
          switch (connector) {
            case "kafka", "upsert-kafka", "filesystem", "jdbc" -> "org.apache.flink";
            case "mongodb", "opensearch", "opensearch-2", "elasticsearch-7" -> "org.apache.flink";
            case "iceberg", "paimon" -> "org.apache." + connector;
            default -> "io.github.flink.gcp";
          };
      Wiring wiring = wiring("'connector'='" + connector + "'", factory + ".Factory");
      assertEquals(wiring.service() == Service.FILES, wiring.guarantee() == Guarantee.EXACTLY_ONCE);
      // The catalog of a lake has the address, and not its table.
      assertEquals(
          wiring.lake() == null,
          wiring.optionsFor(SETUP).values().stream()
              .anyMatch(it -> it.contains(SETUP.endpoint()) || it.startsWith("sinkproof:")));
    }
  }
}
