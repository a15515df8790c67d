package io.sinkproof.flink.sql;

import io.sinkproof.flink.sql.Token.Kind;
import io.sinkproof.jvm.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;

/** Splits a file into statements. Comments are dropped, but the content of a hint is kept. */
final class Lexer {
  static final String HINT_START = "/*+";
  static final String HINT_END = "*/";
  private static final char BYTE_ORDER_MARK = '\uFEFF';

  private final Source source;
  private final String text;
  private int at;
  private int line = 1;
  private int lineStart;
  private Token openHint;

  private Lexer(Source source) {
    this.source = source;
    text = source.text();
  }

  static List<Statement> split(Source source) throws Refusal {
    Lexer lexer = new Lexer(source);
    List<Statement> statements = new ArrayList<>();
    List<Token> tokens = new ArrayList<>();
    Token token;
    do {
      token = lexer.next();
      if (token != null && !token.is(";")) {
        tokens.add(token);
      } else if (lexer.openHint != null) {
        throw lexer.openHint.refusal("this hint is not closed");
      } else if (!tokens.isEmpty()) {
        statements.add(new Statement(List.copyOf(tokens)));
        tokens.clear();
      }
    } while (token != null);
    return statements;
  }

  private Token next() throws Refusal {
    skipBlanksAndComments();
    if (at == text.length()) {
      return null;
    }
    char first = text.charAt(at);
    if (first == '\'' || first == '`') {
      return quoted(first == '`' ? Kind.QUOTED_NAME : Kind.STRING, String.valueOf(first));
    }
    if (text.startsWith(HINT_START, at)) {
      openHint = take(Kind.SYMBOL, HINT_START, at + HINT_START.length());
      return openHint;
    }
    if (openHint != null && text.startsWith(HINT_END, at)) {
      openHint = null;
      return take(Kind.SYMBOL, HINT_END, at + HINT_END.length());
    }
    if (Character.isSpaceChar(first) || Character.getType(first) == Character.FORMAT) {
      throw take(Kind.SYMBOL, "", at)
          .refusal(
              "Flink does not take the character U+%04X (%s) here; use a plain space"
                  .formatted((int) first, Character.getName(first).toLowerCase(Locale.ROOT)));
    }
    int end = at;
    Matcher variable = Variables.USE.matcher(text);
    while (end < text.length() && isOfWord(text.charAt(end))) {
      if (text.charAt(end) == '$' && variable.region(end, text.length()).lookingAt()) {
        throw take(Kind.SYMBOL, "", at).refusal(Variables.missing(variable.group(1)));
      }
      end++;
    }
    return end > at
        ? take(Kind.WORD, text.substring(at, end), end)
        : take(Kind.SYMBOL, String.valueOf(first), at + 1);
  }

  private static boolean isOfWord(char next) {
    return Character.isJavaIdentifierPart(next) && Character.getType(next) != Character.FORMAT;
  }

  private void skipBlanksAndComments() throws Refusal {
    while (at < text.length()) {
      if (Character.isWhitespace(text.charAt(at)) || text.charAt(at) == BYTE_ORDER_MARK) {
        moveTo(at + 1);
      } else if (text.startsWith("--", at) || text.startsWith("//", at)) {
        int end = text.indexOf('\n', at);
        moveTo(end < 0 ? text.length() : end);
      } else if (text.startsWith("/*", at) && !text.startsWith(HINT_START, at)) {
        int end = text.indexOf("*/", at + 2);
        if (end < 0) {
          throw take(Kind.SYMBOL, "", at).refusal("this comment is not closed");
        }
        moveTo(end + 2);
      } else {
        return;
      }
    }
  }

  /** A quote inside is written twice. */
  private Token quoted(Kind kind, String quote) throws Refusal {
    int end = text.indexOf(quote, at + 1);
    while (end >= 0 && text.startsWith(quote, end + 1)) {
      end = text.indexOf(quote, end + 2);
    }
    if (end < 0) {
      throw take(kind, "", at).refusal("this " + quote + " is not closed");
    }
    return take(kind, text.substring(at + 1, end).replace(quote + quote, quote), end + 1);
  }

  private Token take(Kind kind, String value, int end) {
    Token token = new Token(source, kind, value, at, end, line, at - lineStart + 1);
    moveTo(end);
    return token;
  }

  private void moveTo(int end) {
    for (; at < end; at++) {
      if (text.charAt(at) == '\n') {
        line++;
        lineStart = at + 1;
      }
    }
  }
}
