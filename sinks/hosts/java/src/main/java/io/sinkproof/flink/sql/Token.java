package io.sinkproof.flink.sql;

import io.sinkproof.jvm.Refusal;

/**
 * A lexical unit of the file.
 *
 * @param text without quotes and escapes
 * @param start the index of its first character in the file
 * @param end the index after its last character
 */
record Token(Kind kind, String text, int start, int end, int line, int column) {
  enum Kind {
    WORD,
    QUOTED_NAME,
    STRING,
    SYMBOL
  }

  /** Returns whether this is the given keyword or symbol. */
  boolean is(String expected) {
    return (kind == Kind.WORD || kind == Kind.SYMBOL) && text.equalsIgnoreCase(expected);
  }

  Refusal refusal(String message) {
    return new Refusal("line %d, column %d: %s".formatted(line, column, message));
  }
}
