package io.sinkproof.jvm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.sql.SQLException;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FailuresTest {
  @Test
  void secretsAreMaskedInExceptionsAndLogs() {
    Map<String, String> settings =
        Map.of(
            "private.key", "Hush1\nHush2",
            "private.key.passphrase", "Hush3",
            "headers", "Accept:text,Authorization:Bearer Hush4",
            "uri", "mongodb://app:Hush5@db/?w=1&password=Hush6",
            "sasl.jaas.config", "Login required password=\"Hush7 Hush8\";");
    Secrets.register(settings);
    String text = Failures.describe(new IOException(new Error("with " + settings))).toString();
    assertFalse(text.contains("Hush"), text);
    assertTrue(text.contains("mongodb://app:***@db/?w=1"), text);
    ByteArrayOutputStream log = new ByteArrayOutputStream();
    PrintStream masking = Secrets.masking(new PrintStream(log));
    masking.print("as Hu");
    masking.println("sh3.");
    assertEquals("as ***.\n", log.toString());
  }

  @Test
  void secretsAreFoundInSqlWithTypos() {
    Secrets.registerSql(
        "('user' = 'me', 'password' 'Sql1', 'a.secret' = Sql2@Sql3, 'token' = 'Sql4'Sql5',"
            + " 'url'='jdbc:x://h?password=Sql6', 'pwd' = 'Sql''7')");
    assertEquals("me" + " ***".repeat(7), Secrets.mask("me Sql1 Sql2 Sql3 Sql4 Sql5 Sql6 Sql'7"));
  }

  @Test
  void aPasswordThatIsPartOfAClassNameLeavesThatName() {
    Secrets.register(Map.of("password", "acmedb"));
    assertEquals("org.acmedb.Driver: '***'", Secrets.mask("org.acmedb.Driver: 'acmedb'"));
  }

  @Test
  void onlyTheClassPathCausesALinkageError() {
    assertTrue(Linkage.isError(new IOException(new NoSuchMethodError("m"))));
    assertFalse(Linkage.isError(new ExceptionInInitializerError(new IOException())));
    assertFalse(Linkage.isError(new NoClassDefFoundError("Could not initialize class a.B")));
    assertFalse(Linkage.isError(new ClassNotFoundException("a.OldState")));
  }

  @Test
  void adviceNamesTheArtifactOrTheVersion() {
    Map.of(
            new ClassNotFoundException("org.postgresql.Driver"), "add org.postgresql:postgresql",
            new SQLException("No suitable driver found for jdbc:mysql://h"), "mysql-connector-j",
            new NoClassDefFoundError("org/apache/flink/api/Old"), "another version of Flink")
        .forEach((failure, text) -> assertTrue(Linkage.advice(failure).get().contains(text)));
  }
}
