package io.sinkproof.flink.sql;

import io.sinkproof.flink.sql.Statement.Option;
import io.sinkproof.jvm.Refusal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.flink.configuration.GlobalConfiguration;

/** The configuration of a distribution of Flink, as far as it shapes a plan. */
final class Distribution {
  private Distribution() {}

  /** Returns the target with the settings that its job does not set. Takes null too. */
  static Target withSettings(Target target, String home) throws Refusal {
    Path folder = home == null ? null : Path.of(home, "conf");
    if (folder == null
        || Stream.of("config.yaml", "flink-conf.yaml")
            .noneMatch(name -> Files.exists(folder.resolve(name)))) {
      return target;
    }
    Map<String, Option> settings = new LinkedHashMap<>();
    try {
      GlobalConfiguration.loadConfiguration(folder.toString())
          .toMap()
          .forEach((key, value) -> settings.put(key, new Option(target.place(), value)));
    } catch (RuntimeException e) {
      throw new Refusal(folder + ": " + FlinkErrors.message(e));
    }
    settings.putAll(target.settings());
    return new Target(
        target.name(),
        target.definition(),
        target.write(),
        target.queries(),
        settings,
        target.catalogs());
  }
}
