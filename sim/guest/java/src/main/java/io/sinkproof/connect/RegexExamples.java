package io.sinkproof.connect;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;

/** Finds names that match a regular expression: one for each alternative, two for a wildcard. */
final class RegexExamples {
  private static final int PATTERN_MAX = 1000;
  private static final int COUNT_MAX = 32;
  private static final Pattern ATOM = Pattern.compile("\\[[^]]*]|\\\\.|.", Pattern.DOTALL);
  private static final Pattern OPENING = Pattern.compile("\\((\\?(<?[=!]|<\\w+>|\\w*:?))?");
  private static final Pattern REPEAT = Pattern.compile("(?:[*+?]|\\{(\\d\\d?)(?:,\\d*)?})[?+]?");
  private static final List<String> WORDS = List.of("orders", "refunds", "ORDERS", "1", "2");

  private final String pattern;
  private int at;

  private RegexExamples(String pattern) {
    this.pattern = pattern;
  }

  /** Returns none if the expression is invalid or too intricate. */
  static List<String> of(String pattern) {
    if (pattern.length() > PATTERN_MAX) {
      return List.of();
    }
    try {
      Pattern whole = Pattern.compile(pattern);
      List<String> guesses = new RegexExamples(pattern).alternatives();
      return guesses.stream().filter(whole.asMatchPredicate()).distinct().toList();
    } catch (PatternSyntaxException e) {
      return List.of();
    }
  }

  private List<String> alternatives() {
    List<String> all = new ArrayList<>(sequence());
    while (pattern.startsWith("|", at)) {
      at++;
      all.addAll(sequence());
    }
    return all;
  }

  /** Uses each choice of each part once, rather than all their combinations. */
  private List<String> sequence() {
    List<String> all = List.of("");
    while (at < pattern.length() && "|)".indexOf(pattern.charAt(at)) < 0) {
      List<String> part = pattern.charAt(at) == '(' ? group() : atom();
      List<String> longer = new ArrayList<>();
      for (int i = 0; i < Math.min(Math.max(all.size(), part.size()), COUNT_MAX); i++) {
        longer.add(all.get(i % all.size()) + part.get(i % part.size()));
      }
      all = longer;
    }
    return all;
  }

  private List<String> group() {
    boolean isLookaround = take(OPENING).group().matches(".*[=!]");
    List<String> inner = alternatives();
    at = Math.min(at + 1, pattern.length());
    take(REPEAT);
    return isLookaround ? List.of("") : inner;
  }

  private List<String> atom() {
    String atom = take(ATOM).group();
    Matcher repeat = take(REPEAT);
    if (repeat != null) {
      List<String> words =
          WORDS.stream().filter(word -> word.matches(atom + repeat.group())).limit(2).toList();
      if (!words.isEmpty()) {
        return words;
      }
    }
    // An unescaped dot mostly stands for itself.
    String letter =
        Stream.concat(Stream.of(atom, "a", "1", "A", "_"), Stream.of(atom.split("")))
            .filter(it -> it.length() == 1 && it.matches(atom))
            .findFirst()
            .orElse("");
    boolean isCounted = repeat != null && repeat.group(1) != null;
    return List.of(letter.repeat(isCounted ? Integer.parseInt(repeat.group(1)) : 1));
  }

  /** Returns null if the token is not next. */
  private Matcher take(Pattern token) {
    Matcher match = token.matcher(pattern).region(at, pattern.length());
    if (!match.lookingAt()) {
      return null;
    }
    at = match.end();
    return match;
  }
}
