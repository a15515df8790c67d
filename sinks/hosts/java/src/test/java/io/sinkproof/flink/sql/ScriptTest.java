package io.sinkproof.flink.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.sinkproof.flink.sql.Script.Target;
import io.sinkproof.jvm.Refusal;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

  @Test
  void theInsertNamesTheSinkAndAddsItsHints() throws Refusal {
    Target target = Script.sinkOf(JOB, null);
    assertEquals("hive.shop.the`sink", target.name().toString());
    assertEquals(List.of("id"), target.columns());
    assertEquals("new", target.options().get("topic").value());
    assertEquals("5", target.options().get("linger").value());
    assertEquals("a;'b", target.options().get("x").value());
    assertEquals(10, target.placeOf("topic").line());
  }

  @Test
  void settingsAreThoseAtTheInsert() throws Refusal {
    assertEquals(Map.of("a", "one", "b.c", "10 s"), Script.sinkOf(JOB, null).settings());
  }

  @Test
  void theFlagOutranksTheInsert() throws Refusal {
    assertEquals("source", Script.sinkOf(JOB, "shop.source").name().table());
  }

  @Test
  void flinkSeesAStatementAtItsPlaceInTheFile() throws Refusal {
    Target target = Script.sinkOf("SET;\n  CREATE TABLE t (id INT);", null);
    assertEquals("\n  CREATE TABLE t (id INT)", target.definition().statement().textInPlace());
  }

  @Test
  void aQueryInParenthesesIsNoListOfColumns() throws Refusal {
    String text = "CREATE TABLE t (id INT); INSERT INTO t (SELECT 1)";
    assertEquals(List.of(), Script.sinkOf(text, null).columns());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          -- nothing | the file has no CREATE TABLE
          SET 'a' = 'b | line 1, column 11: this ' is not closed
          SET; /* | line 1, column 6: this comment is not closed
          SET 'a' = 'b' CREATE TABLE t (i INT) | line 1, column 15: expected ;
          CRATE TABLE t (i INT) | line 1, column 1: no statement
          CREATE TABLE t (i INT | line 1, column 16: this ( is not closed
          CREATE TABLE t WITH ('a'='b' 'c'='d') | line 1, column 30: expected a comma
          CREATE TABLE t (i INT) INSERT INTO t | line 1, column 24: expected ;
          CREATE TABLE t (i INT); CREATE TABLE u (i INT) | the sink could be any of t, u;
          CREATE TABLE t (i INT); INSERT INTO u | line 1, column 37: no CREATE TABLE
          CREATE TABLE t (i INT); INSERT OVERWRITE t | line 1, column 25: INSERT OVERWRITE
          CREATE TABLE t; INSERT INTO t PARTITION (i=1) | line 1, column 31: an INSERT into
          CREATE TABLE t; INSERT INTO t (i); INSERT INTO t | line 1, column 36: an earlier
          CREATE TABLE t; INSERT INTO t /*+ A | line 1, column 31: this hint
          CREATE TABLE t AS SELECT 1 | line 1, column 16: the columns
          """)
  void anErrorGivesItsPlace(String text, String start) {
    String message = assertThrows(Refusal.class, () -> Script.sinkOf(text, null)).getMessage();
    assertTrue(message.startsWith(start), message);
  }

  /** Flink would run the query of a CREATE TABLE AS, and with it the file's sources. */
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
        Script.Definition step = Script.sinkOf(text.toString(), null).definition();
        for (; step != null; step = step.base()) {
          String statement = step.statement().textInPlace().strip();
          assertTrue(statement.matches("(?s)(CREATE|ALTER)\\b.*"), statement);
        }
      } catch (Refusal e) {
        refused++;
      }
    }
    assertTrue(refused > rounds / 10 && refused < rounds * 9 / 10, refused + " were refused");
  }
}
