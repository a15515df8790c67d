package io.sinkproof.flink.sql;

import io.sinkproof.Guarantee;
import io.sinkproof.Service;
import io.sinkproof.jvm.Refusal;
import io.sinkproof.jvm.SettingChange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.flink.util.TimeUtils;

/** What a report says about a table in the terms of SQL, for the protocol's first line. */
final class Advice {
  private static final int KEYS_OF_SPLIT = 3;
  private static final int ROWS = 40;


  /** Printed with every verdict. */
  final List<String> cautions = new ArrayList<>();

  final List<PlanFinding> findings = new ArrayList<>();

  /** Settings that follow from the job, as --set takes them. */
  final List<String> pins = new ArrayList<>();

  private final Wiring wiring;
  private final Target target;

  Advice(Wiring wiring) throws Refusal {
    this.wiring = wiring;
    target = wiring.target();
    String path = wiring.options().getOrDefault("path", "");
    if (wiring.lake() != null) {
      cautions.add(
          "the table was created in a catalog without a service, on sinkproof's model of HDFS; the"
              + " job's own catalog and file system did not run");
    } else if (wiring.service() == Service.STORAGE) {
      cautions.add("gs:// was written by flink-gs-fs-hadoop, to the model of Cloud Storage");
    } else if (wiring.service() == Service.FILES && path.matches("(?s)(?!file:)\\w+:/.*")) {
      cautions.add(
          ("the file system for %s:// (%s) did not run; Flink's file writer ran on sinkproof's"
                  + " model of a local or HDFS file system")
              .formatted(path.split(":")[0], target.placeOf("path").place()));
    }
    Rule durations = wiring.rule().part("model_durations");
    for (String option : durations.names().stream().filter(this::isOn).toList()) {
      long seconds = TimeUtils.parseDuration(wiring.options().get(option)).toSeconds();
      pins.add("model.%s=%ds".formatted(durations.text(option, null), seconds));
    }
    if (wiring.usesRegistry()) {
      cautions.add("the schema registry is a stand-in that takes every schema for compatible");
    }
    if (isOn("auto-compaction") && !isOn("sink.parallelism")) {
      cautions.add(
          ("known bug of Flink up to 2.3: with 'auto-compaction' (%s), a restore with more subtasks"
                  + " can fail for ever")
              .formatted(target.placeOf("auto-compaction").place()));
    }
    if (target.connector().equals("upsert-kafka")
        && isOn("sink.parallelism")
        && isOn("sink.buffer-flush.max-rows")) {
      cautions.add(
          ("known bug of upsert-kafka 5.0.0: with a buffer and 'sink.parallelism' (%s), changes are"
                  + " not shuffled by key")
              .formatted(target.placeOf("sink.parallelism").place()));
    }
  }

  /** Keeps the runs within a key column that has only this many values. */
  void limitKeys(String column, int count, boolean isChangelog) throws Refusal {
    int keys = Math.min(count, isChangelog ? 2 * KEYS_OF_SPLIT : ROWS);
    if (isChangelog) {
      pins.addAll(List.of("workload.splits=2", "workload.key_count=" + keys / 2));
    } else {
      pins.add("workload.records=" + keys);
    }
    if (isChangelog && wiring.service() != Service.FILES) {
      pins.add("workload.poison.service=0/1"); // A rejected row has a key of its own.
    }
    cautions.add("each run had at most %d keys, as %s holds few values".formatted(keys, column));
  }

  /** Takes the option that makes, or would make, the last change of a key win. */
  void keysAreSentOnce(String option) {
    String value = wiring.options().get(option);
    String cause =
        value == null
            ? "without '%s'".formatted(option)
            : "with '%s' = '%s' (%s)".formatted(option, value, target.placeOf(option).place());
    cautions.add("each key was sent once, since %s its last change need not win".formatted(cause));
  }

  void keyIsInValue() {
    cautions.add(
        ("the table was checked without 'value.fields-include' (%s), since sinkproof cannot read a"
                + " key in the format %s")
            .formatted(
                target.placeOf("value.fields-include").place(),
                wiring.options().get("key.format")));
  }

  /** Returns the options that are in effect, for the rules of known bugs. */
  String activeOptions() {
    return String.join(" ", wiring.options().keySet().stream().filter(this::isOn).toList());
  }

  boolean commits() throws Refusal {
    return wiring.guarantee() == Guarantee.EXACTLY_ONCE;
  }

  /** Returns what becomes of the rows of a job that takes no checkpoints. */
  String withoutCheckpoints() throws Refusal {
    return commits()
        ? "nothing is committed while the job runs, so readers see no rows"
        : "a failure restarts the job without state, so rows that were on their way can be lost";
  }

  /** Returns the changes that are worth a try after a failure, each as text and as a flag. */
  List<Map<String, String>> remedies() {
    return SettingChange.propose("sql", wiring.options(), declaredOptions()).stream()
        .map(change -> change.describe(this::inWords))
        .toList();
  }

  private String inWords(String option, String value) {
    String place = target.placeOf(option).place();
    return value.isEmpty()
        ? "remove '%s' (%s)".formatted(option, place)
        : "set '%s' = '%s' (%s)".formatted(option, value, place);
  }

  /** Returns the options of the connector's factory, with their defaults. */
  private Map<String, String> declaredOptions() {
    Map<String, String> declared = new HashMap<>();
    FactoryOptions.of(target.connector())
        .forEach(it -> declared.put(it.key(), Objects.toString(it.defaultValue(), "")));
    return declared;
  }

  /** Returns how long the file writer may keep rows in a file that readers do not see yet. */
  Duration rollingDelay() {
    Duration open = duration("sink.rolling-policy.rollover-interval", "30 min");
    return open.plus(duration("sink.rolling-policy.check-interval", "1 min").multipliedBy(2));
  }

  private Duration duration(String option, String byDefault) {
    return TimeUtils.parseDuration(wiring.options().getOrDefault(option, byDefault));
  }

  private boolean isOn(String option) {
    return !wiring.options().getOrDefault(option, "0").matches("(?i)0|false");
  }
}
