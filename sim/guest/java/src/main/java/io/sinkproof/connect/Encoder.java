package io.sinkproof.connect;

import io.sinkproof.jvm.Json;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.runtime.WorkerConfig;
import org.apache.kafka.connect.runtime.isolation.Plugins;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.storage.Converter;
import org.apache.kafka.connect.storage.HeaderConverter;

/** Turns a row into a Kafka record, as a producer for the task's converters would. */
final class Encoder {
  /** A row with this field becomes bytes that no converter of structured data can read. */
  static final String UNREADABLE = "sinkproof_unreadable";

  /** The time at which every run starts, in milliseconds. */
  static final long START = 1_767_225_600_000L;

  /** What a converter gives the task. */
  enum Form {
    /** The row's JSON, as a string or as bytes. */
    TEXT,
    /** A map without a schema. */
    MAP,
    STRUCT
  }

  /** The first letters are Debezium's names. */
  enum Change {
    CREATE,
    UPDATE,
    DELETE
  }

  /** What is open after the {@link Shape}, and is chosen by trying the transforms. */
  record Style(boolean hasHeaders, boolean deletesByEvent, boolean hasOneTimestamp) {
    static final Style USUAL = new Style(true, false, false);
  }

  /** A row, as JSON, in its place in the log. */
  record Entry(TopicPartition partition, long offset, long timestamp, Change change, String row) {}

  private record Side(Converter converter, Form form) {}

  final Shape shape;
  private final Side keys;
  private final Side values;
  private final HeaderConverter headers;

  /** The settings have the converters that the task gets. */
  Encoder(Plugins plugins, WorkerConfig settings, Shape shape) {
    this.shape = shape;
    keys = side(plugins, settings, "key.converter");
    values = side(plugins, settings, "value.converter");
    headers =
        plugins.newHeaderConverter(settings, "header.converter", Plugins.ClassLoaderUsage.PLUGINS);
  }

  private static Side side(Plugins plugins, WorkerConfig settings, String name) {
    String type = settings.getClass(name).getName();
    Map<String, Object> own = settings.originalsWithPrefix(name + ".");
    Converter converter = plugins.newConverter(settings, name, Plugins.ClassLoaderUsage.PLUGINS);
    if (type.endsWith(".StringConverter") || type.endsWith(".ByteArrayConverter")) {
      return new Side(converter, Form.TEXT);
    }
    boolean hasSchemas = !"false".equalsIgnoreCase(("" + own.get("schemas.enable")).strip());
    return new Side(converter, hasSchemas ? Form.STRUCT : Form.MAP);
  }

  Form form() {
    return values.form();
  }

  static String json(Object value) {
    return new String(Json.toLine(value), StandardCharsets.UTF_8).strip();
  }

  /** Debezium's topics are PREFIX.SCHEMA.TABLE. Returns those names, as in its events. */
  static Map<String, String> sourceOf(String topic) {
    String[] parts = topic.split("\\.", -1);
    String schema = parts.length > 2 ? parts[parts.length - 2] : "public";
    Map<String, String> source = new LinkedHashMap<>();
    source.put("connector", "postgresql");
    source.put("name", parts[0]);
    source.put("db", schema);
    source.put("schema", schema);
    source.put("table", parts[parts.length - 1]);
    return source;
  }

  synchronized ConsumerRecord<byte[], byte[]> write(
      Entry entry, Map<String, Object> fields, Style style) {
    return write(entry, fields, style, Oddity.NONE);
  }

  /** A negative timestamp stands for none. */
  synchronized ConsumerRecord<byte[], byte[]> write(
      Entry entry, Map<String, Object> fields, Style style, Oddity oddity) {
    String topic = entry.partition().topic();
    boolean isTombstone = entry.change() == Change.DELETE && !style.deletesByEvent();
    byte[] key = oddity.key(fields, shape.key(), it -> key(topic, it));
    byte[] value = oddity.value(isTombstone ? null : value(entry, fields));
    RecordHeaders written = new RecordHeaders();
    if (style.hasHeaders() && oddity.keepsHeaders()) {
      for (String name : shape.headers()) {
        written.add(name, headers.fromConnectHeader(topic, name, Schema.STRING_SCHEMA, "shop"));
      }
    }
    for (String text : oddity.headers()) {
      Schema type = Schema.OPTIONAL_STRING_SCHEMA;
      written.add(Oddity.HEADER, headers.fromConnectHeader(topic, Oddity.HEADER, type, text));
    }
    long timestamp = style.hasOneTimestamp() ? START : entry.timestamp();
    return new ConsumerRecord<>(
        topic,
        entry.partition().partition(),
        entry.offset(),
        timestamp,
        timestamp < 0 ? TimestampType.NO_TIMESTAMP_TYPE : TimestampType.CREATE_TIME,
        key == null ? ConsumerRecord.NULL_SIZE : key.length,
        value == null ? ConsumerRecord.NULL_SIZE : value.length,
        key,
        value,
        written,
        Optional.empty());
  }

  /** Converts a record as the worker does before its transforms. */
  synchronized SinkRecord read(ConsumerRecord<byte[], byte[]> written) {
    String topic = written.topic();
    SchemaAndValue key = keys.converter().toConnectData(topic, written.key());
    SchemaAndValue value = values.converter().toConnectData(topic, written.value());
    SinkRecord record =
        new SinkRecord(
            topic,
            written.partition(),
            key.schema(),
            key.value(),
            value.schema(),
            value.value(),
            written.offset(),
            written.timestamp(),
            written.timestampType());
    for (Header it : written.headers()) {
      record.headers().add(it.key(), headers.toConnectHeader(topic, it.key(), it.value()));
    }
    return record;
  }

  private byte[] key(String topic, Map<String, Object> fields) {
    Map<String, Object> parts = new LinkedHashMap<>();
    shape.key().forEach(it -> parts.put(it.replaceFirst(".*\\.", ""), Shape.valueAt(fields, it)));
    Object first = parts.values().iterator().next();
    if (first == null) {
      return null;
    }
    String converter = keys.converter().getClass().getSimpleName();
    if (first instanceof Long number && converter.equals("LongConverter")) {
      return keys.converter().fromConnectData(topic, Schema.INT64_SCHEMA, number);
    }
    if (first instanceof Long number && converter.equals("IntegerConverter")) {
      return keys.converter().fromConnectData(topic, Schema.INT32_SCHEMA, Math.toIntExact(number));
    }
    boolean isText = keys.form() == Form.TEXT && shape.keyForm() != Shape.KeyForm.DOCUMENT;
    if (isText) {
      return first.toString().getBytes(StandardCharsets.UTF_8);
    }
    SchemaBuilder struct = TypedData.ofRow(parts, parts, parts.keySet(), shape.types());
    return shape.keyForm() == Shape.KeyForm.PLAIN
        ? encode(keys, topic, struct.fields().get(0).schema(), first)
        : encode(keys, topic, struct, parts);
  }

  private byte[] value(Entry entry, Map<String, Object> fields) {
    if (fields.containsKey(UNREADABLE)) {
      return ("}" + entry.row()).getBytes(StandardCharsets.UTF_8);
    }
    if (form() != Form.STRUCT && shape.wrapper().isEmpty()) {
      return entry.row().getBytes(StandardCharsets.UTF_8);
    }
    String topic = entry.partition().topic();
    Map<String, Object> sample = new LinkedHashMap<>(shape.sample());
    sample.keySet().removeIf(name -> !shape.hasOneSchema() && !fields.containsKey(name));
    SchemaBuilder row = TypedData.ofRow(fields, sample, shape.key(), shape.types());
    if (shape.isChangeEvent()) {
      return changeEvent(entry, row, fields);
    }
    if (shape.wrapper().isEmpty()) {
      return encode(values, topic, row, fields);
    }
    SchemaBuilder outer = SchemaBuilder.struct().field(shape.wrapper(), row.build());
    return encode(values, topic, outer, Map.of(shape.wrapper(), fields));
  }

  /** An update has no former row, as with PostgreSQL's default replica identity. */
  private byte[] changeEvent(Entry entry, SchemaBuilder row, Map<String, Object> fields) {
    String topic = entry.partition().topic();
    String name = "_" + topic.replaceAll("\\W", "_");
    Map<String, Object> source = new LinkedHashMap<>(sourceOf(topic));
    source.put("snapshot", "false");
    source.put("ts_ms", entry.timestamp());
    source.put("txId", entry.offset());
    source.put("lsn", entry.offset());
    Map<String, Object> event = new LinkedHashMap<>();
    event.put("before", entry.change() == Change.DELETE ? fields : null);
    event.put(Shape.AFTER, entry.change() == Change.DELETE ? null : fields);
    event.put("source", source);
    event.put("op", Character.toString(Character.toLowerCase(entry.change().name().charAt(0))));
    event.put("ts_ms", entry.timestamp());
    Schema state = row.name(name + ".Value").optional().build();
    SchemaBuilder schema =
        SchemaBuilder.struct()
            .name(name + ".Envelope")
            .field("before", state)
            .field(Shape.AFTER, state)
            .field("source", TypedData.of(source, null).name(name + ".Source").build())
            .field("op", Schema.STRING_SCHEMA)
            .field("ts_ms", Schema.OPTIONAL_INT64_SCHEMA);
    return encode(values, topic, schema, event);
  }

  private static byte[] encode(Side side, String topic, Schema type, Object value) {
    if (side.form() != Form.STRUCT) {
      return json(value).getBytes(StandardCharsets.UTF_8);
    }
    Schema schema = type.schema(); // A builder builds it.
    byte[] data = side.converter().fromConnectData(topic, schema, TypedData.typed(schema, value));
    return side.converter().getClass().getName().endsWith(".JsonConverter")
        ? TypedSamples.withInfinities(data)
        : data;
  }
}
