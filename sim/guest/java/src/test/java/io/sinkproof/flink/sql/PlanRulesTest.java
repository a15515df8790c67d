package io.sinkproof.flink.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.sinkproof.Row;
import io.sinkproof.jvm.Refusal;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.table.api.bridge.java.StreamTableEnvironment;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Each rule of the plan, beside jobs that resemble its fault. Needs the jars of SqlSinkTest. */
@EnabledIfSystemProperty(named = "sinkproof.test.sql", matches = "true")
class PlanRulesTest {
  private static final String KAFKA =
      "'connector'='kafka', 'topic'='t', 'properties.bootstrap.servers'='127.0.0.1:1'";
  private static final String TABLES =
      """
      CREATE TABLE p (id INT PRIMARY KEY NOT ENFORCED, d INT) WITH (%s, 'format'='debezium-json');
      CREATE TABLE d (d BIGINT PRIMARY KEY NOT ENFORCED, c INT) WITH (%1$s, 'format'='ogg-json');
      CREATE TABLE s (id INT, d INT, w TIMESTAMP(3), WATERMARK FOR w AS w)
        WITH (%1$s, 'format'='json', 'scan.startup.mode'='earliest-offset');
      CREATE TABLE g (id INT, d INT) WITH ('connector'='datagen');
      CREATE TABLE t (id INT PRIMARY KEY NOT ENFORCED, c BIGINT, w TIMESTAMP(3))
        WITH ('connector'='jdbc', 'url'='jdbc:postgresql://127.0.0.1:1/x', 'table-name'='t');
      CREATE TABLE e (id INT, d INT) WITH (%1$s, 'format'='json',
        'sink.delivery-guarantee'='exactly-once', 'sink.transactional-id-prefix'='x');
      """
          .formatted(KAFKA);
  private static final String NONE = "SET 'table.exec.sink.upsert-materialize'='NONE';\n";
  private static final String JOIN = " FROM p JOIN d ON p.d = d.d";
  private static final String PAIRS = "INSERT INTO t (id, c) SELECT ";
  private static final Flags FLAGS = Flags.of(new Properties());

  private static SqlSink load(String table, String text) throws Refusal {
    return new SqlSink(table, ScriptTest.sinkOf(TABLES + text, table), FLAGS, true);
  }

  /** Takes each finding as RULE:LINE, and returns what else the host says. */
  private static Map<?, ?> assertFinds(String table, String text, String... rules) throws Refusal {
    Map<String, Object> hello = new HashMap<>();
    load(table, text).describe(hello);
    Map<?, ?> sql = (Map<?, ?>) hello.get("sql");
    assertHas("planned, and not run", sql.get("covers"));
    var findings = ((List<?>) sql.get("findings")).stream().map(it -> (Map<?, ?>) it);
    assertEquals(
        List.of(rules), findings.map(it -> it.get("rule") + ":" + it.get("line")).toList(), text);
    return sql;
  }

  private static void assertHas(String part, Object whole) {
    assertTrue(String.valueOf(whole).contains(part), String.valueOf(whole));
  }

  @Test
  void aJoinOnAColumnThatCanChangeNeedsItsMaterializer() throws Refusal {
    var off = assertFinds("t", NONE + PAIRS + "id, c" + JOIN, "materializer-off:10");
    assertHas("paths=several", off.get("pins"));
    assertHas("paths=several", assertFinds("t", PAIRS + "id, c" + JOIN).get("pins"));
  }

  @Test
  void aRowThatTheMaterializerRepeatsIsNotCountedAgainstTheSink() throws Refusal {
    String table =
        "CREATE TABLE u (id INT PRIMARY KEY NOT ENFORCED, c INT) WITH ('connector'='upsert-kafka',"
            + " 'topic'='u', 'key.format'='json', 'value.format'='json',"
            + " 'sink.delivery-guarantee'='exactly-once', 'sink.transactional-id-prefix'='u');";
    var sql = assertFinds("u", table + "INSERT INTO u SELECT id, c" + JOIN);
    assertEquals(List.of("upsert_key=other"), sql.get("pins"));
    assertHas("kept each key on one path", sql.get("cautions"));
  }

  @Test
  void changesThatStayOnOnePathNeedNone() throws Refusal {
    for (String text :
        List.of(
            "SET 'parallelism.default'='1';" + PAIRS + "id, c" + JOIN,
            PAIRS + "id + 1, c FROM p JOIN d ON p.id = d.d",
            PAIRS + "id + 1, COUNT(*)" + JOIN + " GROUP BY id",
            PAIRS + "id, c FROM g LEFT JOIN d ON g.d = d.d")) {
      var sql = assertFinds("t", NONE + text);
      assertHas("cannot prove", sql.get("cautions"));
      assertEquals(List.of("upsert_key=other"), sql.get("pins"));
    }
    assertEquals(List.of(), assertFinds("t", NONE + PAIRS + "id, d FROM p").get("cautions"));
  }

  @Test
  void aClockThatTheMaterializerComparesLosesDeletes() throws Refusal {
    for (String call : List.of("LOCALTIMESTAMP", "NOW()", "PROCTIME()")) {
      String insert = "INSERT INTO t SELECT id, c,\n" + call + JOIN;
      var sql = assertFinds("t", insert, "nondeterministic-update:11");
      assertHas("retractions=recomputed", sql.get("pins"));
    }
  }

  @Test
  void aClockThatMayDoNoHarmIsACaution() throws Refusal {
    for (String rest :
        List.of(
            "CAST(CURRENT_DATE AS TIMESTAMP)" + JOIN, "NOW() FROM g LEFT JOIN d ON g.d = d.d")) {
      var sql = assertFinds("t", "INSERT INTO t SELECT id, c, " + rest);
      assertHas("Flink's planner says: The column(s)", sql.get("cautions"));
    }
  }

  @Test
  void parsingATimeIsDeterministic() throws Refusal {
    String insert = PAIRS + "id, UNIX_TIMESTAMP(%s) FROM g LEFT JOIN d ON g.d = d.d";
    assertEquals(
        List.of(), assertFinds("t", insert.formatted("CAST(c AS STRING)")).get("cautions"));
    String random = insert.formatted("CAST(c + RAND_INTEGER(9) AS STRING)");
    assertHas("UNIX_TIMESTAMP", assertFinds("t", random).get("cautions"));
  }

  @Test
  void aValueFromAClockDiffersInAReplay() throws Refusal {
    String insert = "INSERT INTO t SELECT id, d, NOW() FROM p";
    var sql = assertFinds("t", insert);
    assertEquals(List.of(), sql.get("cautions"));
    assertHas("not compared, since a replay changes them: w", sql.get("covers"));
    SqlSink sink = load("t", insert);
    Row row = new Row("{\"id\":1,\"c\":2}");
    assertNotEquals(sink.record(row).getTimestamp(2, 3), sink.record(row).getTimestamp(2, 3));
    assertEquals(List.of("id", "c"), sink.contract().toMap().get("fields"));
  }

  @Test
  void aPrefixIsSharedByWhatRunsAtTheSameTime() throws Refusal {
    String like = "CREATE TABLE f WITH (%s) LIKE e;";
    String same = like.formatted("'topic'='f'");
    String both = "INSERT INTO e TABLE g; INSERT INTO f TABLE g;";
    String sync = "SET 'table.dml-sync'='true';";
    assertFinds("e", same + both, "shared-prefix:9");
    assertFinds("f", sync + same + "BEGIN STATEMENT SET;" + both + "END", "shared-prefix:9");
    assertHas("if they ever run together", assertFinds("e", sync + same + both).get("cautions"));
    for (String option : List.of("transactional-id-prefix'='y", "delivery-guarantee'='none")) {
      String other = like.formatted("'sink." + option + "'");
      assertEquals(List.of(), assertFinds("e", other + both).get("cautions"));
    }
  }

  @Test
  void oneTableSharesItsPrefixUnlessFlinkMergesItsSinks() throws Refusal {
    String set = "BEGIN STATEMENT SET; INSERT INTO e TABLE g; INSERT INTO e SELECT d, id FROM g;";
    assertFinds("e", set);
    assertFinds("e", "SET 'table.optimizer.reuse-sink-enabled'='false';" + set, "shared-prefix:9");
  }

  @Test
  void aKeyThatFilesDoNotEnforceIsACaution() throws Refusal {
    String text =
        "CREATE TABLE f (id INT PRIMARY KEY NOT ENFORCED, d INT) WITH ('connector'='filesystem',"
            + " 'path'='/f', 'format'='json'); INSERT INTO f TABLE g";
    assertHas("a repeated key leaves two rows", assertFinds("f", text).get("cautions"));
  }

  @Test
  void aWholeJobHasTheIdsThatFlinkGivesItWithItsRealSources() throws Refusal {
    for (String inserts :
        List.of(
            "INSERT INTO e TABLE g",
            "INSERT INTO e SELECT id, d FROM s WHERE d > 0",
            PAIRS + "id, COUNT(*) FROM s GROUP BY id; INSERT INTO e SELECT d, id FROM s")) {
      StreamExecutionEnvironment streams = new StreamExecutionEnvironment();
      var set = plainFlink(streams).createStatementSet();
      Stream.of(inserts.split(";")).forEach(set::addInsertSql);
      set.attachAsDataStream();
      Set<String> ids = new TreeSet<>();
      for (var vertex : streams.getStreamGraph().getJobGraph().getVertices()) {
        vertex.getOperatorIDs().forEach(it -> ids.add(it.getGeneratedOperatorID().toHexString()));
      }
      assertEquals(ids, idsOf("BEGIN STATEMENT SET;" + inserts + "; END"), inserts);
    }
  }

  @Test
  void theFileOfACompiledPlanDecidesTheIds(@TempDir Path folder) throws Refusal {
    String insert = "INSERT INTO e SELECT id, d FROM s";
    Path file = folder.resolve("plan.json");
    String compile = "COMPILE AND EXECUTE PLAN '" + file + "' FOR ";
    Set<String> fresh = idsOf(compile + insert);
    assertEquals(fresh, idsOf(compile + insert));
    assertTrue(Collections.disjoint(fresh, idsOf(insert)));
    plainFlink(new StreamExecutionEnvironment()).compilePlanSql(insert).writeToFile(file);
    Set<String> ofFile = idsOf("EXECUTE PLAN '" + file + "'");
    assertEquals(fresh.size(), ofFile.size());
    assertNotEquals(fresh, ofFile); // Its nodes have later numbers.
    assertEquals(ofFile, idsOf(compile + "INSERT INTO e TABLE g"));
  }

  private static StreamTableEnvironment plainFlink(StreamExecutionEnvironment streams) {
    StreamTableEnvironment tables = StreamTableEnvironment.create(streams.enableCheckpointing(99));
    Stream.of(TABLES.strip().split(";")).forEach(tables::executeSql);
    return tables;
  }

  private static Set<String> idsOf(String text) throws Refusal {
    Target target = ScriptTest.sinkOf(TABLES + text, "e");
    var job = new WholeJob(target.queries().get(0).submission(), target, FLAGS).toMap();
    assertNull(job.get("problem"));
    Set<String> ids = new TreeSet<>();
    ((List<?>) job.get("operators")).forEach(it -> ids.add((String) ((Map<?, ?>) it).get("id")));
    return ids;
  }
}
