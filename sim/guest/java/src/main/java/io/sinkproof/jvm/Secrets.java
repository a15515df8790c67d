package io.sinkproof.jvm;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Masks the secrets of the user's settings in exceptions, messages and logs.
 *
 * <p>A short secret is masked only as a whole word. Passwords such as "kafka" are common in
 * development, and the names of classes must stay, because findings are identified by them.
 */
public final class Secrets {
  public static final String MASK = "***";

  private static final int DISTINCTIVE_LENGTH = 16;
  private static final String WORDS =
      "pass(?:word|wd|phrase)|pwd|secret|token|credentials?|authorization|signature"
          + "|(?:api|access|account|private|secret|keystore|license|encryption|sas)[._-]?key";
  private static final Pattern KEY =
      Pattern.compile(
          "(?i).*(?:"
              + WORDS
              + "|keyfile|jaas[._-]config|user[._-]info|[._-]pass)"
              + "(?:[._-]?(?:json|base64|pem|key|id|value|data))?");

  /** Group 1 of each is a secret within a longer value. */
  private static final List<Pattern> PARTS =
      List.of(
          Pattern.compile("://[^:/@\\s]*+:([^/\\s]+)@"),
          Pattern.compile("(?i)\\b(?:Bearer|Basic|ApiKey|Token) ++([^\\s,;|\"']+)"),
          Pattern.compile("(?i)(?:" + WORDS + ")[\"']?\\s*+[=:]\\s*+\"([^\"]+)"),
          Pattern.compile("(?i)(?:" + WORDS + ")\\s*+[=:]\\s*+'?([^\\s&;,|\"']+)"));

  /** An option of SQL, also without its equals sign or with wrong quotes. */
  private static final Pattern OPTION =
      Pattern.compile(
          "['\"]([\\w.-]++)(?=['\"]\\s*+[=:]?\\s*+(?:'((?:[^']|'')*+)'(?!\\w)|([^\\s,;)]++)))");

  private static final Set<String> NO_SECRETS = Set.of("", "none", "true", "false", "null");
  private static final Set<String> KNOWN =
      new TreeSet<>(Comparator.comparing(String::length).reversed().thenComparing(it -> it));

  private static volatile Pattern any;

  private Secrets() {}

  /** From now on, masks the secrets in these settings. */
  public static synchronized void register(Map<String, String> settings) {
    List<String> found = new ArrayList<>();
    settings.forEach((key, value) -> found.addAll(within(key, String.valueOf(value))));
    if (KNOWN.addAll(found)) {
      any = Pattern.compile(KNOWN.stream().map(Secrets::pattern).collect(Collectors.joining("|")));
    }
  }

  /** Takes the text of a SQL file, which need not be valid. A parser may quote any word of it. */
  public static void registerSql(String text) {
    for (Matcher option = OPTION.matcher(text); option.find(); ) {
      String quoted = option.group(2);
      String key = option.group(1);
      register(Map.of(key, quoted != null ? quoted : option.group(3).replaceAll("\\W+", "\n")));
      register(Map.of(key, quoted != null ? quoted.replace("''", "'") : option.group(3)));
    }
  }

  public static String mask(String text) {
    Pattern secrets = any;
    return secrets == null || text == null ? text : secrets.matcher(text).replaceAll(MASK);
  }

  /** Returns a stream that passes on what it gets, masked, a line at a time. */
  static PrintStream masking(PrintStream target) {
    ByteArrayOutputStream lines =
        new ByteArrayOutputStream() {
          @Override
          public synchronized void flush() {
            if (count > 0 && (any == null || buf[count - 1] == '\n')) {
              String text = mask(toString(StandardCharsets.UTF_8));
              reset();
              target.writeBytes(text.getBytes(StandardCharsets.UTF_8));
              target.flush();
            }
          }
        };
    return new PrintStream(lines, true, StandardCharsets.UTF_8);
  }

  /** Each line counts by itself, since logs and summaries break or join lines. */
  private static List<String> within(String key, String value) {
    List<String> found = new ArrayList<>();
    if (KEY.matcher(key).matches()) {
      found.add(value);
    }
    for (Pattern part : PARTS) {
      for (Matcher match = part.matcher(value); match.find(); ) {
        found.add(match.group(1).replace("\\n", "\n"));
      }
    }
    return found.stream()
        .flatMap(String::lines)
        .map(String::strip)
        .filter(line -> !NO_SECRETS.contains(line) && line.length() > 1 && !line.startsWith("${"))
        .toList();
  }

  private static String pattern(String secret) {
    return secret.length() >= DISTINCTIVE_LENGTH
        ? Pattern.quote(secret)
        : "(?<![\\w$])(?<!\\w\\.)" + Pattern.quote(secret) + "(?!\\.?[\\w$])";
  }
}
