package io.sinkproof.connect;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.sinkproof.jvm.Refusal;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.sink.SinkRecord;
import org.junit.jupiter.api.Test;

class InputTest {
  private static final Flags NONE = new Flags(Map.of());
  private static final String JDBC =
      "connector.class=io.confluent.connect.jdbc.JdbcSinkConnector @topic=orders ";
  private static final String MONGO = "connector.class=MongoSinkConnector database=d ";

  private static Rule rule(String settings) throws Refusal {
    return Rule.of(
        ConfigFile.parseConnector("a.properties", settings.replace(' ', '\n')).settings(), NONE);
  }

  private static String table(String settings) throws Refusal {
    Shape shape = Input.of(rule(settings), NONE).shape();
    Schema schema = TypedData.ofRow(shape.sample(), Map.of(), shape.key(), Map.of()).build();
    Object value = TypedData.typed(schema, shape.sample());
    SinkRecord record = new SinkRecord("orders", 0, Schema.STRING_SCHEMA, "k", schema, value, 0);
    return Tables.schema(rule(settings), Arrival.of(record, shape)).orElseThrow();
  }

  @Test
  void aTableHasOnlyTheKeyThatTheConnectorWouldMake() throws Refusal {
    assertFalse(table(JDBC).contains("KEY"));
    assertEquals(
        "CREATE TABLE \"orders\" (\"no\" text, \"quantity\" bigint, \"payload\" text,"
            + " PRIMARY KEY (\"no\"));",
        table(JDBC + "pk.mode=record_value pk.fields=no"));
    String onMySql = table(JDBC + "pk.mode=kafka pk.fields=t,p,o connection.url=jdbc:mysql://h/d");
    assertTrue(onMySql.matches(".*`t` varchar.*PRIMARY KEY \\(`t`, `p`, `o`\\).*"), onMySql);
  }

  @Test
  void bigQueryColumnsHaveTheModesOfTheRecords() throws Refusal {
    String schema = table("connector.class=BigQuerySinkConnector");
    assertTrue(schema.startsWith("[{\"name\":\"id\",\"type\":\"STRING\",\"mode\":\"REQUIRED\"}"));
  }

  @Test
  void theKeyIsFollowedBackThroughTheTransforms() throws Refusal {
    String settings =
        "pk.mode=record_value pk.fields=user_id transforms=u,r"
            + " transforms.u.type=io.debezium.transforms.ExtractNewRecordState"
            + " transforms.r.type=ReplaceField$Value transforms.r.renames=userId:user_id";
    Input input = Input.of(rule(JDBC + settings), NONE);
    assertEquals(List.of("userId"), input.identity());
    assertTrue(input.shape().isChangeEvent());
    Flags other = new Flags(Map.of("key", "id"));
    assertThrows(Refusal.class, () -> Input.of(rule(JDBC + settings), other));
  }

  @Test
  void rowsHaveOnlyTheFieldsThatTheConnectorIsToStore() throws Refusal {
    Input input = Input.of(rule(JDBC + "fields.whitelist=a,b"), NONE);
    assertEquals(List.of("a"), input.identity());
    assertEquals(Set.of("a", "b"), input.shape().sample().keySet());
  }

  @Test
  void anAddressKeepsWhatAffectsDeliveryAndNothingElse() throws Refusal {
    Rule rule = rule(MONGO + "connection.uri=mongodb://a:b@far/?replicaSet=r&w=0");
    assertEquals("mongodb://127.0.0.1:5/?w=0", rule.wire("127.0.0.1:5").get("connection.uri"));
    assertEquals(List.of("replicaSet=r"), rule.parameters(false));
  }

  @Test
  void eachTopicHasItsOwnDestination() throws Refusal {
    assertEquals("d.a", rule(MONGO + "@topic=a topic.override.b.collection=c").destination());
    assertEquals("d.c", rule(MONGO + "@topic=b topic.override.b.collection=c").destination());
    String debezium = "connector.class=io.debezium.connector.jdbc.JdbcSinkConnector @topic=A.b ";
    assertEquals("s.a_b", rule(debezium + "table.name.format=s.${topic}").destination());
  }

  @Test
  void onlyAConverterThatNeedsARegistryIsReplaced() {
    for (String type :
        List.of("avro.AvroConverter", "protobuf.ProtobufConverter", "json.JsonSchemaConverter")) {
      Map<String, String> given =
          Map.of("key.converter", "io.confluent.connect." + type, "key.converter.x", "y");
      assertEquals(Map.of("key.converter", Settings.JSON), Registries.replace(given));
    }
    Map<String, String> left =
        Map.of("key.converter", Settings.JSON, "key.converter.schema.registry.url", "u");
    assertEquals(left, Registries.replace(left));
  }

  @Test
  void topicsAreFoundForAPattern() {
    assertEquals(List.of("a.b", "a.c"), RegexExamples.of("^a\\.(b|c)$"));
    assertEquals(List.of("db.orders", "db.refunds"), RegexExamples.of("db.(.*)"));
    assertEquals(List.of("log-1111"), RegexExamples.of("(?!x)log-[0-9]{4}"));
    Random random = new Random(1);
    String[] parts = "a . \\. ( ) (?: | * + ? [a-c] [^.] \\d {2} ^ $ \\ [ ]".split(" ");
    int found = 0;
    for (int i = 0; i < 3000; i++) {
      String pattern =
          String.join("", random.ints(6, 0, parts.length).mapToObj(k -> parts[k]).toList());
      for (String name : RegexExamples.of(pattern)) {
        assertTrue(name.matches(pattern), pattern);
        found++;
      }
    }
    assertTrue(found > 100);
  }
}
