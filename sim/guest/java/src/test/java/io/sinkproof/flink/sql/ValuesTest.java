package io.sinkproof.flink.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.sinkproof.jvm.Json;
import java.nio.charset.StandardCharsets;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeParser;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ValuesTest {
  private static RowType rowOf(String type) {
    return (RowType) LogicalTypeParser.parse("ROW<c " + type + ">", Values.class.getClassLoader());
  }

  private static GenericRowData convert(String type, String value) {
    return new Values(true).row(Json.parseObject("{\"c\":" + value + "}"), rowOf(type), "");
  }

  /** Flink's getter casts each field to the class that it expects for the type. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "CHAR(3)", "CHAR(20)", "VARCHAR(1)", "STRING", "BINARY(2)", "BYTES", "BOOLEAN", "TINYINT",
        "SMALLINT", "INT", "BIGINT", "FLOAT", "DOUBLE", "DECIMAL(38, 0)", "DECIMAL(2, 2)", "DATE",
        "TIME", "TIMESTAMP(9)", "TIMESTAMP_LTZ(3)", "ARRAY<INT>", "MAP<INT, BYTES>",
        "MULTISET<STRING>", "ROW<a INT NOT NULL, b ARRAY<ROW<d DATE>>>"
      })
  void everySampleIsAValueOfItsType(String type) {
    RowType row = rowOf(type + " NOT NULL");
    for (Samples kind : Samples.values()) {
      String json = new String(Json.toLine(kind.of(row.getTypeAt(0))), StandardCharsets.UTF_8);
      RowData.FieldGetter getter = RowData.createFieldGetter(row.getTypeAt(0), 0);
      assertNotNull(getter.getFieldOrNull(convert(type + " NOT NULL", json)), json);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          DATE | "1970-01-03" | 2
          TIME(3) | "00:00:01.5" | 1500
          TIMESTAMP_LTZ | "2026-01-02T03:04:05+01:00" | 2026-01-02T02:04:05
          DECIMAL(4, 2) | 3 | 3.00
          BIGINT | 9223372036854775807 | 9223372036854775807
          INT | null | null
          """)
  void aValueKeepsItsMeaning(String type, String json, String expected) {
    assertEquals(expected, String.valueOf(convert(type, json).getField(0)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          INT NOT NULL | null
          ARRAY<INT NOT NULL> | [null]
          TINYINT | 128
          INT | 1.5
          INT | "1"
          BOOLEAN | 1
          DECIMAL(2, 1) | 10
          VARCHAR(2) | "abc"
          CHAR(2) | "a"
          BYTES | "?"
          DATE | "today"
          """)
  void aValueThatDoesNotFitIsRejected(String type, String json) {
    Exception e = assertThrows(IllegalArgumentException.class, () -> convert(type, json));
    assertTrue(e.getMessage().startsWith("the column c has the type"), e.getMessage());
  }
}
