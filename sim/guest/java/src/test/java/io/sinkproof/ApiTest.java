package io.sinkproof;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class ApiTest {
  private final Contract contract =
      new Contract(Service.PUBSUB, Guarantee.AT_LEAST_ONCE, "projects/p/topics/t", "id");

  @Test
  void aRowKeepsNumbersExact() {
    Row row =
        new Row(
            """
            {"id": "\\u00e9", "n": 9007199254740993, "price": 0.10, "huge": 18446744073709551616,
             "paid": true, "tags": [null, 1]}\
            """);
    assertEquals("\u00e9", row.text("id"));
    assertEquals(9007199254740993L, row.integer("n"));
    assertEquals(new BigDecimal("0.10"), row.number("price"));
    assertEquals(new BigDecimal("18446744073709551616"), row.number("huge"));
    assertTrue(row.bool("paid"));
    assertEquals(Arrays.asList(null, 1L), row.fields().get("tags"));
    assertThrows(IllegalArgumentException.class, () -> row.integer("huge"));
    assertThrows(IllegalArgumentException.class, () -> row.text("absent"));
  }

  @Test
  void aRowMustBeOneObject() {
    for (String text : List.of("", "[]", "{", "{\"a\": [1", "{\"a\":", "{} {}")) {
      assertThrows(IllegalArgumentException.class, () -> new Row(text).fields(), text);
    }
  }

  @Test
  void aSetupReturnsEachTypeOfOption() {
    Duration second = Duration.ofSeconds(1);
    contract.count("n", 2, 1, 3).bytes("size", 1L << 40, 0, 1L << 41).flag("on", true);
    contract.duration("wait", second, Duration.ZERO, second).choice("mode", "a", "b");
    Setup setup = new Setup("127.0.0.1:80", contract.defaults());
    assertEquals(List.of("127.0.0.1", 80), List.of(setup.host(), setup.port()));
    assertEquals(2, setup.count("n"));
    assertEquals(1L << 40, setup.bytes("size"));
    assertEquals(second, setup.duration("wait"));
    assertTrue(setup.flag("on"));
    assertEquals("a", setup.choice("mode"));
    assertThrows(IllegalArgumentException.class, () -> setup.count("mode"));
    assertThrows(IllegalArgumentException.class, () -> setup.count("undeclared"));
  }

  @Test
  void aContractRefusesBadOptions() {
    assertThrows(IllegalArgumentException.class, () -> contract.count("n", 4, 1, 3));
    assertThrows(IllegalArgumentException.class, () -> contract.flag("f", true).flag("f", true));
  }
}
