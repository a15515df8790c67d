package io.sinkproof.flink.job;

/** What a job's settings put at risk. The graph of a whole job and a SQL script share the words. */
public final class Cautions {
  private Cautions() {}

  /**
   * Marks a line about a SQL table as a question of this kind. It names a harm that depends on data
   * or jobs that no run has. Any other line is a limit.
   */
  public static String asked(String kind, String text) {
    return "?" + kind + " " + text;
  }

  /** Takes the source's name, and the setting that makes it start at the end. */
  public static String startsAtLatest(String source, String setting) {
    return ("%s starts at the latest offset (%s), so a restart before the first checkpoint, or"
            + " without state, skips rows")
        .formatted(source, setting);
  }

  static String needsGroupOffsets(String source) {
    return ("%s cannot start unless its group has committed offsets, so the check gives it some;"
            + " auto.offset.reset=earliest lets a new group start")
        .formatted(source);
  }

  /** Takes the name of a sink that commits at checkpoints. */
  public static String modeContradicts(String sink) {
    return ("%s writes exactly once, but the checkpointing mode is AT_LEAST_ONCE, so a restore can"
            + " repeat rows")
        .formatted(sink);
  }

  /** Takes the name of a sink that commits at checkpoints, or null. */
  public static String noCheckpoints(String committingSink) {
    return committingSink != null
        ? "the job takes no checkpoints, so %s never commits".formatted(committingSink)
        : "the job takes no checkpoints, so a restart loses its state and the rows on their way";
  }

  static String localEnvironment() {
    return "the job makes a local environment, which restores nothing after a crash of its process;"
        + " the verdict assumes that it is then started from its latest checkpoint";
  }

  static String staticFields(String fields) {
    return "main sets %s, which tasks do not see, since a TaskManager does not run main"
        .formatted(fields);
  }

  static String sharedStaticFields() {
    return "the tasks see the static fields of main, as they would not on a cluster, because a"
        + " library cannot work with two copies of the job's classes";
  }

  /** Takes the names of operators. */
  public static String noUid(String operators, boolean isSql) {
    return "state without a uid in %s, which a changed %s cannot restore%s"
        .formatted(operators, isSql ? "query" : "job", isSql ? "; COMPILE PLAN fixes the ids" : "");
  }
}
