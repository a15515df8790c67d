package io.sinkproof.flink.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.sinkproof.jvm.Refusal;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ScriptTest {
  private static final String JOB =
      """
      -- it's a comment; with a semicolon
      SET 'a' = 'one'; SET b.c = 10 s; SET 'd' = 'x'; RESET 'd';
      CREATE CATALOG hive WITH ('hive-conf-dir' = '/etc/hive');
      USE CATALOG hive; USE shop;
      CREATE TABLE source (id INT) WITH ('format' = 'json', 'x' = 'a;''b');
      /* CREATE TABLE hidden (id INT); */ CREATE TEMPORARY TABLE `the``sink` (n AS id + 1)
        WITH ('topic' = 'old') LIKE source;
      ALTER TABLE `the``sink` SET ('linger' = '5');
      EXECUTE STATEMENT SET BEGIN
      insert into hive.shop.`the``sink` /*+ OPTIONS('topic' = 'new') */ (id) SELECT id FROM source;
      END;
      SET 'a' = 'later'
      """;

  static Target sinkOf(String text, String wanted) throws Refusal {
    return Sinks.of(new Source("", text)).only(wanted).getValue();
  }

  @Test
  void aJobSeesAllTablesButOnlyTheSettingsOfFilesWithoutAnInsert() throws Refusal {
    Sinks sinks =
        Sinks.of(
            new Source("a.sql", "SET 'x' = 'a'; INSERT INTO t SELECT 1"),
            new Source("b.sql", "INSERT OVERWRITE t PARTITION (d = DATE '2026-01-02', h) VALUES 1"),
            new Source("c.sql", "CRATE"),
            new Source("tables.sql", "SET 'y' = 'all';\nCREATE TABLE t (i INT)"));
    Map<String, Target> all = sinks.named(null);
    assertEquals(Map.of("x", "a", "y", "all"), Target.values(all.get("t").settings()));
    assertEquals(Map.of("y", "all"), Target.values(all.get("t-2").settings()));
    assertEquals(Map.of("d", "DATE '2026-01-02'"), all.get("t-2").write().partition());
    assertEquals("tables.sql:2", all.get("t").place().place());
    assertTrue(sinks.problems().get(0).getMessage().startsWith("c.sql: line 1"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
  void everyEncodingGivesTheSameText(String charset) throws Refusal {
    String text = JOB + "-- \u00e9\n";
    for (String saved : List.of("\uFEFF" + text, "\uFEFF" + text.replace("\n", "\r\n"))) {
      assertEquals(text, Source.decode("", saved.getBytes(Charset.forName(charset))).text());
    }
  }

  @Test
  void aWideEncodingNeedsItsByteOrderMark() {
    byte[] saved = JOB.getBytes(StandardCharsets.UTF_16LE);
    String message = assertThrows(Refusal.class, () -> Source.decode("", saved)).getMessage();
    assertTrue(message.startsWith("line 1: the file is not valid UTF-8"), message);
  }

  @Test
  void aLegacyCodePageIsRefusedWithItsLine() {
    byte[] saved = "SET;\n-- \u00e9\n".getBytes(StandardCharsets.ISO_8859_1);
    String message = assertThrows(Refusal.class, () -> Source.decode("", saved)).getMessage();
    assertTrue(message.startsWith("line 2: the file is not valid UTF-8"), message);
  }

  @Test
  void aFlagOutranksTheEnvironmentAndThatADefault() throws Refusal {
    Properties flags = new Properties();
    flags.put("sinkproof.sql.define.A", "$1");
    Variables variables = Variables.of(Flags.of(flags), Map.of("A", "no", "B", "b"));
    Source source = new Source("", "${A} ${B:-no} ${C:-c} ${D}");
    assertEquals("$1 b c ${D}", variables.expand(source).text());
  }

  @Test
  void theInsertNamesTheSinkAndAddsItsHints() throws Refusal {
    Target target = sinkOf(JOB, null);
    assertEquals("hive.shop.the`sink", target.name().toString());
    assertEquals(List.of("id"), target.write().columns());
    assertEquals("new", target.options().get("topic").value());
    assertEquals("5", target.options().get("linger").value());
    assertEquals("a;'b", target.options().get("x").value());
    assertEquals(10, target.placeOf("topic").line());
  }

  @Test
  void settingsAreThoseAtTheInsert() throws Refusal {
    assertEquals(
        Map.of("a", "one", "b.c", "10 s"), Target.values(sinkOf(JOB, null).settings()));
  }

  @Test
  void theFlagOutranksTheInsert() throws Refusal {
    assertEquals("source", sinkOf(JOB, "shop.source").name().table());
  }

  @Test
  void flinkSeesAStatementAtItsPlaceInTheFile() throws Refusal {
    Target target = sinkOf("SET;\n  CREATE TABLE t (id INT);", null);
    assertEquals("\n  CREATE TABLE t (id INT)", target.definition().statement.textInPlace());
  }

  @Test
  void aQueryInParenthesesIsNoListOfColumns() throws Refusal {
    String text = "CREATE TABLE t (id INT); INSERT INTO t (SELECT 1)";
    assertEquals(List.of(), sinkOf(text, null).write().columns());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          -- nothing | the job has no CREATE TABLE
          SET 'a' = 'b | line 1, column 11: this ' is not closed
          SET; /* | line 1, column 6: this comment is not closed
          SET 'a' = 'b' CREATE TABLE t (i INT) | line 1, column 15: expected ;
          CREATE TABLE\u00a0t | line 1, column 13: Flink does not take the character U+00A0
          CREATE TABLE t\u200b (i INT) | line 1, column 15: Flink does not take the character U+200B
          COMPILE PLAN 'p' INSERT INTO t | line 1, column 18: expected FOR
          CRATE TABLE t (i INT) | line 1, column 1: no statement
          CREATE TABLE t (i INT | line 1, column 16: this ( is not closed
          CREATE TABLE t WITH ('a'='b' 'c'='d') | line 1, column 30: expected a comma
          CREATE TABLE t (i INT) INSERT INTO t | line 1, column 24: expected ;
          CREATE TABLE t (i INT); CREATE TABLE u (i INT) | the sink could be any of t, u;
          CREATE TABLE t_${ENV} (i INT) | line 1, column 14: ${ENV} has no value
          CREATE TABLE t; INSERT INTO t (i); INSERT INTO t | the sink could be any of t, t-2;
          CREATE TABLE t; INSERT INTO T | line 1, column 17: names are case-sensitive
          CREATE TABLE t; INSERT INTO t /*+ A | line 1, column 31: this hint
          """)
  void anErrorGivesItsPlace(String text, String start) {
    String message = assertThrows(Refusal.class, () -> sinkOf(text, null)).getMessage();
    assertTrue(message.startsWith(start), message);
  }

  @Test
  void aTableThatWasDeclaredBeforeItsCatalogIsPointedAt() throws Refusal {
    Target target = sinkOf("CREATE TABLE t (i INT);\nUSE CATALOG c; INSERT INTO t VALUES 1", null);
    Flags flags = Flags.of(new Properties());
    String text = assertThrows(Refusal.class, () -> target.requireDestination(flags)).getMessage();
    assertTrue(text.contains("line 1 declares default_catalog.default_database.t"), text);
  }

  @Test
  void aStatementSetOrACompiledPlanIsOneJob() throws Refusal {
    String two = "INSERT INTO t VALUES 1; INSERT INTO t VALUES 2;";
    String text =
        "%s BEGIN STATEMENT SET; %1$s END; COMPILE PLAN 'p' FOR STATEMENT SET BEGIN %1$s END; %1$s";
    var jobs = sinkOf(text.formatted(two), null).queries().stream().map(Target.Query::submission);
    assertEquals(List.of(1, 1, 2, 2, 1, 1), jobs.distinct().map(it -> it.inserts.size()).toList());
  }

  @Test
  void aDamagedPlanIsRefusedOrNamesItsSink(@TempDir Path folder) throws IOException {
    String plan = "{'nodes':[1,{'dynamicTableSink':{'table':{'identifier':'`c`.`d`.`t`'}}}]}";
    Path file = folder.resolve("plan.json");
    Random random = new Random(1);
    for (int round = 0; round < 300; round++) {
      StringBuilder text = new StringBuilder(plan.replace('\'', '"'));
      int at = random.nextInt(text.length());
      Files.writeString(file, text.delete(at, at + round % 6));
      try {
        Target target = sinkOf("EXECUTE PLAN '" + file + "'", null);
        assertTrue(round % 6 != 0 || target.name().toString().equals("c.d.t"));
      } catch (Refusal e) {
        assertTrue(round % 6 != 0 && e.getMessage().contains("compiled plan"), e.getMessage());
      }
    }
  }

  @Test
  void aDamagedFileIsRefusedOrGivesOnlyDefinitions() {
    Random random = new Random(1);
    int refused = 0;
    int rounds = 5000;
    for (int round = 0; round < rounds; round++) {
      StringBuilder text = new StringBuilder(JOB);
      for (int edits = 1 + random.nextInt(3); edits > 0; edits--) {
        int at = random.nextInt(text.length());
        int from = random.nextInt(JOB.length() - 8);
        text.replace(at, at + random.nextInt(8), JOB.substring(from, from + random.nextInt(8)));
      }
      try {
        Definition step = sinkOf(text.toString(), null).definition();
        for (; step != null; step = step.base) {
          String statement = step.statement.textInPlace().strip();
          assertTrue(statement.matches("(?s)(CREATE|ALTER)\\b.*"), statement);
        }
      } catch (Refusal e) {
        refused++;
      }
    }
    assertTrue(refused > rounds / 10 && refused < rounds * 9 / 10, refused + " were refused");
  }
}
