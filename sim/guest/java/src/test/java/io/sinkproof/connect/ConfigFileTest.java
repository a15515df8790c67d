package io.sinkproof.connect;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.sinkproof.jvm.Refusal;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigFileTest {
  private static final Map<String, String> FILES =
      new TreeMap<>(
          Map.of(
              "a.JSON", "{\"config\": {\"connector.class\": \"C\", \"password\": \"Hidden\"}}",
              "flat.yaml", "connector.class: C\npassword: Hidden\n",
              "google.yaml", "configs:\n  connector.class: C\n  password: Hidden\n",
              "strimzi.yml", "kind: KafkaConnector\nspec: {class: C, config: {password: Hidden}}",
              "a.properties", "connector.class=C\npassword=Hidden\n"));

  @TempDir private Path folder;

  @Test
  void allFormsGiveTheSameSettingsAlsoInUtf16() throws IOException, Refusal {
    for (String name : FILES.keySet()) {
      Path file = Files.writeString(folder.resolve(name), FILES.get(name), StandardCharsets.UTF_16);
      assertEquals(
          Map.of("connector.class", "C", "password", "Hidden", "name", "connector"),
          ConfigFile.ofConnector(file.toString()).settings());
    }
  }

  @Test
  void anUnquotedDateStaysAsItWasTyped() throws Refusal {
    for (String date : new String[] {"2026-01-02", "2026-01-02T03:04:05Z", "2026-1-2 3:04:05 +1"}) {
      var connector = ConfigFile.parseConnector("a.yaml", "connector.class: C\nday: " + date);
      assertEquals(date, connector.settings().get("day"));
    }
  }

  @Test
  void autoRestartCountsOnlyIfItRestarts() throws Refusal {
    assertTrue(restarts("{enabled: true, maxRestarts: 3}"));
    assertTrue(restarts("{}"));
    assertFalse(restarts("{enabled: false}"));
    assertFalse(restarts("{maxRestarts: 0}"));
    assertFalse(restarts("null"));
    assertThrows(Refusal.class, () -> restarts("true"));
    assertThrows(Refusal.class, () -> restarts("{enabled: always}"));
  }

  private static boolean restarts(String section) throws Refusal {
    String text = "kind: KafkaConnector\nspec: {class: C, autoRestart: " + section + "}";
    return ConfigFile.parseConnector("a.yaml", text).autoRestart().isPresent();
  }

  @Test
  void aTypoIsRefusedWithoutThePassword() {
    Random random = new Random(1);
    String marks = "@*&!\"'{}[],:%\\\t\n\0";
    int refused = 0;
    for (String name : FILES.keySet()) {
      for (int i = 0; i < 400; i++) {
        StringBuilder text = new StringBuilder(FILES.get(name));
        int at = random.nextInt(text.length());
        text.replace(at, at + random.nextInt(2), "" + marks.charAt(random.nextInt(marks.length())));
        try {
          ConfigFile.parseConnector(name, text.toString());
        } catch (Refusal e) {
          assertFalse(e.getMessage().contains("Hidden"), e.getMessage());
          refused++;
        }
      }
    }
    assertTrue(refused > 500);
  }

  @Test
  void aLargeFileIsRefusedWithTheLimit() throws IOException {
    Path file = Files.write(folder.resolve("a.json"), new byte[(1 << 20) + 1]);
    Refusal refusal = assertThrows(Refusal.class, () -> ConfigFile.ofConnector(file.toString()));
    assertEquals(file + ": it is too large; allowed: 1 MiB", refusal.getMessage());
  }
}
