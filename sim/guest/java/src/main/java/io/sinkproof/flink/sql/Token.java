package io.sinkproof.flink.sql;

import io.sinkproof.jvm.Refusal;

/**
 * A lexical unit of the file.
 *
 * @param text without quotes and escapes
 * @param start the index of its first character in the file
 * @param end the index after its last character
 */
record Token(Source source, Kind kind, String text, int start, int end, int line, int column) {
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
    return new Refusal(
        "%sline %d, column %d: %s".formatted(source.prefix(), line, column, message));
  }

  /** Returns the line, for the middle of a sentence. */
  String place() {
    return source.name().isEmpty() ? "line " + line : source.name() + ":" + line;
  }

  boolean isName() {
    return kind == Kind.WORD || kind == Kind.QUOTED_NAME;
  }
}
