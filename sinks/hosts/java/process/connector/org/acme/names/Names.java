package org.acme.names;

import java.util.UUID;
import java.util.function.UnaryOperator;

/** Gives a name a prefix that each process draws anew. */
public final class Names implements UnaryOperator<String> {
  private static final String PREFIX = UUID.randomUUID().toString();

  @Override
  public String apply(String name) {
    return PREFIX + name;
  }
}
