package io.sinkproof.jvm;

import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/** A line from sinkproof. */
public record Command(Map<String, Object> keys) {
  public String op() {
    return text("op");
  }

  public String text(String key) {
    return required(key, String.class);
  }

  public long number(String key) {
    return required(key, Long.class);
  }

  public int count(String key) {
    return Math.toIntExact(number(key));
  }

  public OptionalLong optionalNumber(String key) {
    return keys.get(key) == null ? OptionalLong.empty() : OptionalLong.of(number(key));
  }

  public boolean flag(String key) {
    return Boolean.TRUE.equals(keys.get(key));
  }

  @SuppressWarnings("unchecked") // The keys of a JSON object are strings.
  public Map<String, Object> options() {
    return (Map<String, Object>) keys.getOrDefault("options", Map.of());
  }

  List<byte[]> data() {
    List<?> data = (List<?>) keys.getOrDefault("data", List.of());
    return data.stream().map(text -> Base64.getDecoder().decode((String) text)).toList();
  }

  private <V> V required(String key, Class<V> type) {
    Object value = keys.get(key);
    if (!type.isInstance(value)) {
      throw new IllegalArgumentException("the command has no valid \"" + key + "\"");
    }
    return type.cast(value);
  }
}
