package io.sinkproof.flink.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.sinkproof.Setup;
import io.sinkproof.jvm.Refusal;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Needs the planner and the connectors of docs/examples/sql, which make sql-unit gives it. */
@EnabledIfSystemProperty(named = "sinkproof.test.sql", matches = "true")
class SqlSinkTest {
  private static final String SOURCES =
      "CREATE TEMPORARY TABLE s (a STRING, b STRING, n INT, t AS PROCTIME()) WITH"
          + " ('connector'='kafka', 'properties.bootstrap.servers'='source.example:1');"
          + " CREATE TABLE u (a STRING PRIMARY KEY NOT ENFORCED, b STRING) WITH"
          + " ('connector'='upsert-kafka');\n";
  private static final String KAFKA = "WITH ('connector'='kafka', 'topic'='t', 'format'='json'";
  private static final String JDBC =
      "WITH ('connector'='jdbc', 'url'='jdbc:postgresql://db.example/x', 'table-name'='public.t')";
  private static final String BY_A =
      "CREATE TABLE t (a STRING PRIMARY KEY NOT ENFORCED, b STRING, n BIGINT) " + JDBC + ";\n";

  private static SqlSink load(String text) throws Refusal {
    return new SqlSink(
        "t", ScriptTest.sinkOf(SOURCES + text, "t"), Flags.of(new Properties()), true);
  }

  /** Also has Flink plan the sink, and returns the protocol's first line. */
  private static Map<String, Object> hello(String text) throws Exception {
    SqlSink sink = load(text);
    Map<String, Object> hello = new HashMap<>(sink.contract().toMap());
    sink.describe(hello);
    ((Map<?, ?>) hello.get("sql")).forEach((key, value) -> hello.put((String) key, value));
    Setup setup = new Setup("127.0.0.1:1", sink.contract().defaults());
    if (!hello.get("service").equals("files")) {
      sink.enter(setup);
    }
    var rows = new StreamExecutionEnvironment().fromSequence(0, 0);
    sink.attach(rows.map(new StandIns.Nothing()).returns(sink.type()), setup);
    return hello;
  }

  private static void assertHas(String part, Object whole) {
    assertTrue(String.valueOf(whole).contains(part), String.valueOf(whole));
  }

  private static void assertRefused(String part, String text) {
    assertHas(part, assertThrows(Refusal.class, () -> load(text)).getMessage());
  }

  @Test
  void aRunCanRaiseASmallOption() throws Exception {
    String options = ", 'sink.max-retries'='3', 'sink.parallelism'='2', 'lookup.max-retries'='21')";
    SqlSink sink = load("CREATE TABLE t (a STRING) " + JDBC.replace(")", options));
    sink.findSmallOptions();
    assertHas("values=[none, sink.max-retries]", sink.contract().toMap().get("options"));
    Map<String, Object> values = sink.contract().defaults();
    assertEquals("3", sink.optionsFor(new Setup("127.0.0.1:1", values)).get("sink.max-retries"));
    values.put("raised_setting", "sink.max-retries");
    assertEquals("40", sink.optionsFor(new Setup("127.0.0.1:1", values)).get("sink.max-retries"));
  }

  @Test
  void theSinkGetsTheChangesOfItsQuery() throws Exception {
    var grouped = hello(BY_A + "INSERT INTO t SELECT a, MAX(b), COUNT(*) FROM s GROUP BY a");
    assertEquals(List.of("upsert_key=same"), grouped.get("pins"));
    assertEquals(true, grouped.get("never_deletes"));
    assertEquals(List.of(), grouped.get("cautions"));
    assertEquals("t", grouped.get("destination"));
    var other = hello(BY_A + "INSERT INTO t (a, b) SELECT b, a FROM u");
    assertEquals(List.of("upsert_key=other"), other.get("pins"));
    assertEquals(false, other.get("never_deletes"));
    var lookup = "SELECT s.a, d.b, 1 FROM s JOIN u FOR SYSTEM_TIME AS OF s.t d ON s.a = d.a";
    assertEquals(List.of("upsert_key=none"), hello(BY_A + "INSERT INTO t " + lookup).get("pins"));
  }

  @Test
  void aKeyThatIsNarrowerThanTheQuerysIsNamed() throws Exception {
    assertHas(
        "line 3 has a row for each (a, b), but the table keeps one for each (a)",
        hello(BY_A + "INSERT INTO t SELECT a, b, COUNT(*) FROM s GROUP BY a, b").get("cautions"));
  }

  @Test
  void aKeyThatAReplayChangesIsComputedInTheRun() throws Exception {
    String view = "CREATE VIEW v AS SELECT b, UUID() AS id FROM s;\n";
    var hello = hello(BY_A + view + "INSERT INTO t (b, a) SELECT b, 'x' || id FROM v");
    assertHas("line 4 computes the key column a from UUID()", hello.get("cautions"));
    assertEquals("effectively-once", hello.get("guarantee"));
    assertEquals("b", hello.get("key"));
    var elsewhere = hello(BY_A + "INSERT INTO t SELECT a, UUID(), 1 FROM s WHERE NOW() > t");
    assertEquals("at-least-once", elsewhere.get("guarantee"));
    assertEquals("a", elsewhere.get("key"));
  }

  @Test
  void aWindowOfProcessingTimeIsSuchAKey() throws Exception {
    var hello =
        hello(
            "CREATE TABLE t (w TIMESTAMP(3) PRIMARY KEY NOT ENFORCED, n BIGINT) "
                + JDBC
                + "; INSERT INTO t SELECT window_start, COUNT(*) FROM TABLE(TUMBLE(TABLE s,"
                + " DESCRIPTOR(t), INTERVAL '1' MINUTE)) GROUP BY window_start, window_end");
    assertHas("w from PROCTIME()", hello.get("cautions"));
    assertEquals("w", hello.get("key"));
  }

  @Test
  void whatFlinkRefusesIsRefusedWithItsPlace() {
    String table = "CREATE TABLE t (a STRING, n BIGINT) " + KAFKA + ");\n";
    assertRefused(
        "line 3, column 1: Table sink 'default_catalog.default_database.t' doesn't support",
        table + "INSERT INTO t SELECT a, COUNT(*) FROM s GROUP BY a");
    assertRefused("line 3, column 22", table + "INSERT INTO t SELECT x, 1 FROM s");
    assertRefused("line 3, column 19", table + "CREATE TABLE z (a STRNG);INSERT INTO t TABLE z");
  }

  @Test
  void withoutAFunctionOrSourceTheTableIsCheckedAlone() throws Exception {
    String function = "CREATE FUNCTION f AS 'com.example.F' USING JAR '/a.jar';";
    for (String query : List.of("SELECT f(a), b, 1 FROM s", "SELECT * FROM elsewhere")) {
      var hello = hello(BY_A + function + "INSERT INTO t " + query);
      assertHas("the table was checked alone", hello.get("cautions"));
      assertEquals(List.of(), hello.get("pins"));
    }
  }

  @Test
  void aTableTakesItsColumnsFromItsQuery() throws Exception {
    var hello = hello("CREATE TABLE t " + JDBC + " AS SELECT a, n * 1.5 AS price FROM s");
    assertEquals(List.of("a", "price"), hello.get("fields"));
    assertFalse(hello.containsKey("changelog"));
  }

  @Test
  void aColumnThatIsNotComparedIsNamed() throws Exception {
    var hello =
        hello(
            "CREATE TABLE t (a STRING, d STRING, h INT) PARTITIONED BY (d, h) WITH"
                + " ('connector'='filesystem', 'path'='s3://b/t', 'format'='json');"
                + " INSERT OVERWRITE t PARTITION (d='x') SELECT a, n FROM s");
    assertHas("not compared: h (in the path)", hello.get("cautions"));
    assertHas("s3:// (line 2) did not run", hello.get("cautions"));
    assertHas("only the connector's streaming writer", hello.get("cautions"));
  }

  @Test
  void aKafkaKeyImpliesAnOrder() throws Exception {
    var hello =
        hello(
            "CREATE TABLE t (a STRING, b STRING, headers MAP<STRING, BYTES> METADATA) "
                + KAFKA
                + ", 'key.format'='raw', 'key.fields'='a')");
    assertEquals("a", hello.get("order_by"));
    assertEquals(
        List.of("b", "a", "headers:sinkproof-sample=sinkproof-sample"), hello.get("fields"));
  }

  @Test
  void aHeaderThatCanBeNullGetsACaution() throws Exception {
    String job =
        "CREATE TABLE t (a STRING, headers MAP<STRING, BYTES> METADATA) "
            + KAFKA
            + "); INSERT INTO t SELECT a, MAP['h', CAST(%s AS BYTES)] FROM s";
    assertHas("a NULL value in headers", hello(job.formatted("b")).get("cautions"));
    assertFalse(hello(job.formatted("'x'")).get("cautions").toString().contains("NULL value"));
  }

  @Test
  void aNestedKeyVariesInOnePartAndIsComparedWhole() throws Exception {
    var hello = hello("CREATE TABLE t (b BOOLEAN, r ROW<f BOOLEAN, i INT>) " + KAFKA + ")");
    assertEquals("r.i", hello.get("key"));
    assertEquals(List.of("b", "r"), hello.get("fields"));
  }

  @Test
  void aSinkMayDeclareAWatermark() throws Exception {
    String columns = "(a STRING, w TIMESTAMP(3), WATERMARK FOR w AS w) ";
    assertEquals(List.of("a", "w"), hello("CREATE TABLE t " + columns + KAFKA + ")").get("fields"));
  }

  @Test
  void aChangedOptionReachesTheContract() throws Exception {
    String options =
        ", 'sink.delivery-guarantee'='exactly-once', 'sink.transactional-id-prefix'='t'";
    Properties flags = new Properties();
    flags.put("sinkproof.sql.endpoint-option", "properties.transaction.timeout.ms=70000");
    Target target = ScriptTest.sinkOf("CREATE TABLE t (a STRING) " + KAFKA + options + ")", "t");
    assertEquals(
        Map.of("transaction_timeout", 70000L),
        new SqlSink("t", target, Flags.of(flags), true).contract().defaults());
  }

  @Test
  void theTablesFormatReadsAValueBack() throws Exception {
    String columns = "(a STRING, p DECIMAL(5, 2), t TIMESTAMP(3), m MAP<STRING, INT>) ";
    SqlSink sink = load("CREATE TABLE t " + columns + KAFKA.replace("json", "canal-json") + ")");
    String row = "{\"a\":\"k\",\"p\":1.50,\"t\":\"2026-01-02 03:04:05.5\",\"m\":{\"x\":null}}";
    String event = "{\"type\":\"INSERT\",\"data\":[" + row + "]}";
    assertEquals(List.of(row), sink.decode(event.getBytes(StandardCharsets.UTF_8)));
  }
}
