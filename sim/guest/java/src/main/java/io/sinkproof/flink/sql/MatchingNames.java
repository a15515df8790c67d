package io.sinkproof.flink.sql;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.IntStream;

/** Makes up names of destinations that match a regular expression. */
final class MatchingNames {
  private static final int VARIANTS = 3;

  /** What Kafka allows in the name of a topic, in the order of preference. */
  private static final String ALPHABET =
      "abcdefghijklmnopqrstuvwxyz0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ-_.";

  private static final int LENGTH_MAX = 249;

  private static final Pattern GROUP = Pattern.compile("\\((\\?[a-z]*:|\\?<\\w+>)?");
  private static final Pattern WITHOUT_TEXT = Pattern.compile("[$^]|\\(\\?[a-z]+\\)|\\\\[bAZz]");
  private static final Pattern CHARACTER =
      Pattern.compile("\\[(\\\\.|[^]\\\\])++]|\\\\[pP]\\{\\w+}|\\\\?.", Pattern.DOTALL);
  private static final Pattern QUANTIFIER =
      Pattern.compile("(?:[*+?]|\\{(\\d{1,3})(?:,\\d*)?})[?+]?");

  private final String pattern;
  private final int variant;
  private int position;

  private MatchingNames(String pattern, int variant) {
    this.pattern = pattern;
    this.variant = variant;
  }

  /** Returns up to three. There are none for a wrong pattern, or one that needs a look-around. */
  static List<String> of(String pattern) {
    try {
      return IntStream.range(0, VARIANTS)
          .mapToObj(variant -> new MatchingNames(pattern, variant).alternatives())
          .filter(name -> !name.matches("\\.{0,2}") && name.length() <= LENGTH_MAX)
          .filter(Pattern.compile(pattern).asMatchPredicate())
          .distinct()
          .toList();
    } catch (PatternSyntaxException e) {
      return List.of();
    }
  }

  private String alternatives() {
    StringBuilder all = new StringBuilder();
    while (position < pattern.length() && pattern.charAt(position) != ')') {
      if (pattern.charAt(position) == '|') {
        all.append(pattern.charAt(position++));
      } else if (take(WITHOUT_TEXT) == null) {
        all.append(repeated(take(GROUP) == null ? character() : restOfGroup()));
      }
    }
    String[] choices = all.toString().split("\\|", -1);
    return choices[variant % choices.length];
  }

  private String restOfGroup() {
    String text = alternatives();
    position = Math.min(position + 1, pattern.length());
    return text;
  }

  private String character() {
    Pattern one = Pattern.compile(take(CHARACTER).group());
    List<String> allowed =
        ALPHABET.chars().mapToObj(Character::toString).filter(one.asMatchPredicate()).toList();
    return allowed.isEmpty() ? "" : allowed.get(variant % allowed.size());
  }

  /** A text that is too long already is not repeated, since nested counts multiply. */
  private String repeated(String text) {
    Matcher quantifier = take(QUANTIFIER);
    boolean hasCount = quantifier != null && quantifier.group(1) != null;
    return hasCount && text.length() <= LENGTH_MAX
        ? text.repeat(Integer.parseInt(quantifier.group(1)))
        : text;
  }

  /** Returns null unless the pattern goes on with such a token. */
  private Matcher take(Pattern token) {
    Matcher match = token.matcher(pattern).region(position, pattern.length());
    if (!match.lookingAt()) {
      return null;
    }
    position = match.end();
    return match;
  }
}
