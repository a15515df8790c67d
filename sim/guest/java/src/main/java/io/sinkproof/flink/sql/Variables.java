package io.sinkproof.flink.sql;

import io.sinkproof.jvm.Refusal;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The values of ${NAME} and ${NAME:-DEFAULT}. One without a value stays in the text, because most
 * stand for addresses and credentials, which a check does not need.
 */
record Variables(Map<String, String> values) {
  static final Pattern USE = Pattern.compile("\\$\\{([\\w.:/-]+?)(?::-([^}\n]*))?}");

  /** A flag outranks the file, and the file the environment. */
  static Variables of(Flags flags, Map<String, String> environment) throws Refusal {
    Map<String, String> values = new HashMap<>(environment);
    if (flags.variables() != null) {
      Properties file = new Properties();
      String name = "--variables " + flags.variables();
      try {
        file.load(new StringReader(Source.read(Path.of(flags.variables()), name).text()));
      } catch (IOException | IllegalArgumentException e) {
        throw new Refusal(name + ": it is no properties file: " + e.getMessage());
      }
      for (String key : file.stringPropertyNames()) {
        if (key.equals("export")) {
          throw new Refusal(name + ": write NAME=VALUE without \"export\", or source the file");
        }
        values.put(key, file.getProperty(key).strip().replaceFirst("^\"(.*)\"$", "$1"));
      }
    }
    values.putAll(flags.defined());
    return new Variables(values);
  }

  static String missing(String name) {
    return "${%s} has no value; give it with --define, --variables or the environment"
        .formatted(name);
  }

  Source expand(Source source) {
    Matcher uses = USE.matcher(source.text());
    return new Source(source.name(), uses.replaceAll(use -> Matcher.quoteReplacement(value(uses))));
  }

  private String value(Matcher use) {
    String value = values.get(use.group(1));
    if (use.group(2) != null && (value == null || value.isEmpty())) {
      return use.group(2);
    }
    return value == null ? use.group() : value;
  }
}
