package io.sinkproof.connect;

import io.sinkproof.Setup;
import io.sinkproof.jvm.Refusal;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** The connector that the user has named: a file, or a class that describes it. */
interface Subject {
  String UNSERVED_ENDPOINT = "127.0.0.1:1";

  /**
   * How it is checked.
   *
   * @param contract the keys of a contract
   * @param lingerMillis how long it must run after its last commit
   */
  record Plan(
      Map<String, Object> contract, Topics topics, Encoder.Style style, long lingerMillis) {}

  static Subject named(String name, Flags flags) throws Refusal {
    return ConfigFile.isNamed(name) ? new FileSubject(name, flags) : ClassSubject.load(name, flags);
  }

  String name();

  /** Returns the connector's settings with default options, for an endpoint that nobody serves. */
  Map<String, String> config() throws Refusal;

  Map<String, String> config(Setup setup) throws Refusal;

  Shape shape() throws Refusal;

  /** Chooses among the topics. Cautions are for the report. */
  Plan plan(Transforms transforms, List<String> topics, Consumer<String> cautions) throws Refusal;

  /** Returns the converter to assume if no setting names one, and the usual one would not work. */
  default Optional<String> valueConverter() throws Refusal {
    return Optional.empty();
  }

  /** Returns whether its file says that failed tasks are restarted. */
  default boolean restartsTasks() {
    return false;
  }

  /** Returns what to add to a message about a wrong setting, or "". */
  default String advice() {
    return "";
  }
}
