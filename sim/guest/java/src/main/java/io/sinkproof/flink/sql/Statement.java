package io.sinkproof.flink.sql;

import io.sinkproof.flink.sql.Token.Kind;
import io.sinkproof.jvm.Refusal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The tokens of one statement, and a position among them. */
final class Statement {
  /** {@code 'key' = 'value'}, with the place of the key. */
  record Option(Token key, String value) {}

  private final String file;
  private final List<Token> tokens;
  private int at;

  Statement(List<Token> tokens) {
    file = tokens.get(0).source().text();
    this.tokens = tokens;
  }

  Token first() {
    return tokens.get(0);
  }

  List<Token> tokens() {
    return tokens;
  }

  /** Returns the first use of a keyword or function, or else the start. */
  Token placeOf(String word) {
    return tokens.stream().filter(it -> it.is(word)).findFirst().orElse(first());
  }

  /** Returns what has not been read as a statement of its own. */
  Statement rest() throws Refusal {
    if (isAtEnd()) {
      throw unexpected("more");
    }
    return new Statement(tokens.subList(at, tokens.size()));
  }

  /** Returns what has been read from a token on. */
  String textFrom(Token start) {
    return file.substring(start.start(), tokens.get(at - 1).end());
  }

  /**
   * Returns the text, indented so that Flink's lines and columns are those of the file. A table is
   * never temporary, or it would not get its catalog's stand-ins, and a function loads no jar.
   */
  String textInPlace() {
    int end = tokens.get(tokens.size() - 1).end();
    for (int i = 1; i < tokens.size(); i++) {
      if (tokens.get(i - 1).is("USING") && tokens.get(i).is("JAR")) {
        end = tokens.get(i - 1).start();
      }
    }
    StringBuilder text = new StringBuilder(file.substring(first().start(), end));
    if (tokens.size() > 2 && tokens.get(1).is("TEMPORARY") && tokens.get(2).is("TABLE")) {
      int from = tokens.get(1).start() - first().start();
      text.replace(from, from + "TEMPORARY".length(), " ".repeat("TEMPORARY".length()));
    }
    return "\n".repeat(first().line() - 1) + " ".repeat(first().column() - 1) + text;
  }

  boolean isAtEnd() {
    return at == tokens.size();
  }

  /** Returns the next token, or the last one at the end. */
  Token here() {
    return tokens.get(Math.min(at, tokens.size() - 1));
  }

  /** Returns whether these keywords or symbols come next. */
  boolean sees(String... words) {
    for (int i = 0; i < words.length; i++) {
      if (at + i >= tokens.size() || !tokens.get(at + i).is(words[i])) {
        return false;
      }
    }
    return true;
  }

  /** Moves past these keywords or symbols, if they come next. */
  boolean accept(String... words) {
    boolean found = sees(words);
    at += found ? words.length : 0;
    return found;
  }

  void expect(String word) throws Refusal {
    if (!accept(word)) {
      throw unexpected(word);
    }
  }

  /** Moves past one token, or past a whole group in parentheses. */
  void skip() throws Refusal {
    Token start = here();
    int depth = 0;
    do {
      if (isAtEnd()) {
        throw start.refusal("this ( is not closed");
      }
      depth += sees("(") ? 1 : sees(")") ? -1 : 0;
      at++;
    } while (depth > 0);
  }

  /** Reads names with the separator between them. */
  List<String> names(String separator) throws Refusal {
    List<String> names = new ArrayList<>();
    do {
      if (isAtEnd() || !here().isName()) {
        throw unexpected("a name");
      }
      names.add(tokens.get(at++).text());
    } while (accept(separator));
    return names;
  }

  /** Reads a string. Without quotes, as the SQL client's SET allows, it ends before = or ;. */
  String setting() throws Refusal {
    if (isAtEnd() || sees("=") || here().kind() == Kind.STRING) {
      return string().text();
    }
    int start = here().start();
    while (!isAtEnd() && !sees("=")) {
      at++;
    }
    return file.substring(start, tokens.get(at - 1).end());
  }

  /** Reads {@code ('key' = 'value', ...)}. */
  Map<String, Option> options() throws Refusal {
    Map<String, Option> options = new LinkedHashMap<>();
    expect("(");
    if (accept(")")) {
      return options;
    }
    do {
      Token key = !isAtEnd() && here().kind() == Kind.WORD ? tokens.get(at++) : string();
      expect("=");
      options.put(key.text(), new Option(key, string().text()));
    } while (accept(","));
    if (!accept(")")) {
      throw unexpected("a comma or )");
    }
    return options;
  }

  Token string() throws Refusal {
    if (isAtEnd() || here().kind() != Kind.STRING) {
      throw unexpected("a string in single quotes");
    }
    return tokens.get(at++);
  }

  /** Does not quote a string, which may be a password. */
  private Refusal unexpected(String expected) {
    String found = here().kind() == Kind.STRING ? "a string" : here().text();
    String instead = isAtEnd() ? "the statement ends" : "found " + found;
    return here().refusal("expected " + expected + ", but " + instead);
  }
}
