package io.sinkproof.connect;

import java.util.List;
import java.util.Map;

/**
 * How a row becomes a Kafka record.
 *
 * @param sample a row with a value in each field, which gives the types
 * @param hasOneSchema whether the schema of a row also has the fields that only the sample has
 * @param key the fields of the record's key
 * @param wrapper the field of the value that holds the row; "" if the value is the row
 * @param types of the fields whose values do not tell them
 */
record Shape(
    Map<String, Object> sample,
    boolean hasOneSchema,
    List<String> key,
    KeyForm keyForm,
    String wrapper,
    Map<String, FieldType> types,
    List<String> headers) {
  /** With this wrapper, the value is a change event of Debezium. */
  static final String AFTER = "after";

  enum KeyForm {
    /** The value of the first field. */
    PLAIN,
    /** An object of the fields, unless the converter is one of text. */
    STRUCT,
    /** Always an object, if need be as JSON text. */
    DOCUMENT
  }

  boolean isChangeEvent() {
    return wrapper.equals(AFTER);
  }

  /** Returns the value of a field, or of a path such as "customer.id"; or null. */
  static Object valueAt(Object row, String path) {
    if (!(row instanceof Map<?, ?> object)) {
      return null;
    }
    int dot = path.indexOf('.');
    return object.containsKey(path) || dot < 0
        ? object.get(path)
        : valueAt(object.get(path.substring(0, dot)), path.substring(dot + 1));
  }
}
