package io.sinkproof;

import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/** The endpoint to build a sink for, and this run's values of the options in its contract. */
public final class Setup {
  private final String endpoint;
  private final Map<String, Object> options;

  /** Takes the options by name, as {@link Contract#defaults} returns them. */
  public Setup(String endpoint, Map<String, ?> options) {
    this.endpoint = endpoint;
    this.options = new TreeMap<>(options);
  }

  /** Returns {@code HOST:PORT}, which takes gRPC and REST in plaintext, without credentials. */
  public String endpoint() {
    return endpoint;
  }

  /** Returns the host of the endpoint. */
  public String host() {
    return endpoint.substring(0, endpoint.lastIndexOf(':'));
  }

  /** Returns the port of the endpoint. */
  public int port() {
    return Integer.parseInt(endpoint.substring(endpoint.lastIndexOf(':') + 1));
  }

  /** Returns an option declared with {@link Contract#count}. */
  public int count(String name) {
    return Math.toIntExact(option(name, Number.class).longValue());
  }

  /** Returns an option declared with {@link Contract#bytes}. */
  public long bytes(String name) {
    return option(name, Number.class).longValue();
  }

  /** Returns an option declared with {@link Contract#duration}. */
  public Duration duration(String name) {
    return Duration.ofMillis(option(name, Number.class).longValue());
  }

  /** Returns an option declared with {@link Contract#flag}. */
  public boolean flag(String name) {
    return option(name, Boolean.class);
  }

  /** Returns an option declared with {@link Contract#choice}. */
  public String choice(String name) {
    return option(name, String.class);
  }

  private <V> V option(String name, Class<V> type) {
    Object value = options.get(name);
    if (!type.isInstance(value)) {
      throw new IllegalArgumentException(
          "the contract declares no option %s of type %s; its options are %s"
              .formatted(name, type.getSimpleName(), options));
    }
    return type.cast(value);
  }
}
