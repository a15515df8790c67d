package io.sinkproof.flink.sql;

import io.sinkproof.flink.sql.Statement.Option;
import io.sinkproof.jars.Catalog;
import io.sinkproof.jvm.Linkage;
import io.sinkproof.jvm.Refusal;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.flink.runtime.util.EnvironmentInformation;

/** Gives an exception of Flink its place in the file. */
final class FlinkErrors {
  private static final int MAX_CAUSES = 32;
  private static final Pattern POSITION = Pattern.compile("line (\\d+), column (\\d+)");
  private static final Pattern UNEXPECTED_WORD = Pattern.compile("Encountered \"([A-Za-z]\\w*)\"");

  /** What follows is a long list, which may have the values of all options. */
  private static final Pattern LIST =
      Pattern.compile("Was expecting one of:|Supported options:|Table options are:");

  private static final Pattern ADDRESS = Pattern.compile("(\\w://)[^\\s'\"]+");

  private FlinkErrors() {}

  /** For a statement of the file, whose positions Flink reports itself. */
  static Refusal inStatement(Throwable failure, Statement statement) {
    String message = message(failure);
    Matcher word = UNEXPECTED_WORD.matcher(message);
    if (word.find()) {
      message +=
          " If %s is a name, this Flink may reserve it: write `%1$s`.".formatted(word.group(1));
    }
    Matcher position = POSITION.matcher(message);
    return position.find()
        ? new Refusal(statement.first().source().prefix() + position.group() + ": " + message)
        : statement.first().refusal(message);
  }

  /** Points at the option that the message names first, by its key or its quoted value. */
  static Refusal inOptions(Throwable failure, Target target, Token table) {
    String message = message(failure);
    Token place = table;
    int earliest = message.length();
    for (Option option : target.options().values()) {
      String key = Pattern.quote(option.key().text());
      String value = Pattern.quote("identifier '" + option.value() + "'");
      String form = option.key().text().matches("\\w+") ? "'%s'|: %1$s( |$)" : "(?<![\\w.-])%s\\b";
      Matcher mention = Pattern.compile(form.formatted(key) + "|" + value).matcher(message);
      if (mention.find() && mention.start() < earliest) {
        earliest = mention.start();
        place = option.key();
      }
    }
    boolean lacksFactory = message.matches(".*Could not find any .*factor(y|ies).*");
    return place.refusal(lacksFactory ? message + missingJars(target) : message);
  }

  private static String missingJars(Target target) {
    try {
      Catalog catalog = new Catalog(EnvironmentInformation.getVersion());
      List<Catalog.Part> missing = catalog.missingFor(SinkOptions.of(target));
      for (Catalog.Part part : missing) {
        if (part.artifacts().isEmpty()) {
          return "; for " + part.name() + ", " + catalog.adviceFor(part);
        }
      }
      String names =
          missing.stream()
              .flatMap(part -> part.artifacts().stream())
              .map(Object::toString)
              .collect(Collectors.joining(", "));
      return names.isEmpty() ? "" : "; add " + names + ", or let --flink fetch the jars";
    } catch (Refusal e) {
      return "; " + e.getMessage();
    }
  }

  /** Joins the messages of the causes, without the wrappers that only repeat them. */
  static String message(Throwable failure) {
    Optional<String> advice = Linkage.advice(failure);
    if (advice.isPresent()) {
      return advice.get();
    }
    String text = "";
    Throwable cause = failure;
    for (int i = 0; i < MAX_CAUSES && cause != null; i++, cause = cause.getCause()) {
      String own = cause.getMessage() == null ? cause.toString() : cause.getMessage();
      own = ADDRESS.matcher(own).replaceAll("$1...");
      boolean isWrapper = own.contains("Table options are:") && cause.getCause() != null;
      own = LIST.split(own, 2)[0].strip().replaceAll("\\s+", " ");
      if (!isWrapper && !text.contains(own)) {
        text += (text.isEmpty() ? "" : " ") + own;
      }
    }
    return text;
  }
}
