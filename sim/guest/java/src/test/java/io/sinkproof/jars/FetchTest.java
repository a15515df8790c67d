package io.sinkproof.jars;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.sinkproof.jvm.Refusal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A script stands in for Maven. It keeps each POM, and resolves everything to one jar. */
class FetchTest {
  private static final Map<String, String> KAFKA = Map.of("connector", "kafka", "format", "csv");
  private static final String RESOLVES =
      "cat \"$4\" >>poms; touch kafka-clients-4.2.0.jar; ls \"$PWD\"/*.jar >\"${6#*=}\"";

  @TempDir Path folder;

  private Fetch fetch(String script, String own) throws Exception {
    Path program = folder.resolve("mvn");
    Files.writeString(program, "#!/bin/sh\ncd '" + folder + "'\n" + script);
    assertTrue(program.toFile().setExecutable(true));
    return new Fetch(new Maven(program.toString(), folder.resolve("cache")), OwnJars.of(own));
  }

  private Map<String, Object> forKafkaTable(String script, String own) throws Exception {
    return fetch(script, own).forFlink(Catalog.of("1.20"), List.of(KAFKA));
  }

  @Test
  void mavenRunsAgainOnlyIfAJarIsGone() throws Exception {
    Map<String, Object> first = forKafkaTable(RESOLVES, "");
    assertEquals(
        "Flink 1.20.3, flink-connector-kafka 3.4.0-1.20, flink-csv 1.20.3", first.get("versions"));
    assertEquals(first, forKafkaTable("exit 1", ""));
    Files.delete(Path.of((String) first.get("classpath")));
    String fails = "echo '[ERROR] no x at https://me:secret@repo.example -> [Help 1] ...'; exit 1";
    assertEquals(
        "Maven failed: no x at https://repo.example",
        assertThrows(Refusal.class, () -> forKafkaTable(fails, "")).getMessage());
  }

  @Test
  void theUsersConnectorAndJarsReplaceOurs() throws Exception {
    Path services = Files.createDirectories(folder.resolve("own/META-INF/services"));
    Files.writeString(
        services.resolve("org.apache.flink.table.factories.Factory"),
        "# a fork\ncom.shop.KafkaDynamicTableFactory\n");
    Files.createFile(folder.resolve("own/kafka-clients-3.9.1.jar"));
    Map<String, Object> result = forKafkaTable(RESOLVES, folder + "/own:" + folder + "/own/*");
    assertFalse(Files.readString(folder.resolve("poms")).contains("flink-connector-kafka"));
    assertEquals("", result.get("classpath"));
    assertTrue(result.get("versions").toString().contains("kafka-clients-3.9.1.jar in place of"));
  }

  @Test
  void aConnectorWithoutAKnownReleaseIsNamed() throws Exception {
    var tables = List.of(Map.of("connector", "spanner"));
    Object notes = fetch(RESOLVES, "").forFlink(Catalog.of("2.2"), tables).get("notes");
    assertTrue(notes.toString().contains("flink-connector-gcp is known for Flink 2.2.0"));
  }

  @Test
  void onlyAVersionReachesThePom() throws Refusal {
    for (String text : List.of("", "2", "latest", "2.2.0</version>", "2.2.0 a:b", "${env.X}")) {
      assertThrows(Refusal.class, () -> Catalog.of(text));
      assertThrows(Refusal.class, () -> fetch(RESOLVES, "").forKafka(text));
    }
    assertThrows(Refusal.class, () -> Catalog.of("1.19.1"));
    assertEquals("1.19.1", Catalog.ofWholeJob("1.19.1").flink());
    assertEquals("1.17.2", Catalog.ofWholeJob("1.17").flink());
    assertThrows(Refusal.class, () -> Catalog.ofWholeJob("1.16.3"));
  }
}
