package io.sinkproof.conformance;

/** Identifies a writer or committer in a log. A restored checkpoint of 0 means none. */
record Operator(
    String run,
    long number,
    boolean isWriter,
    int subtask,
    int parallelism,
    int attempt,
    long restored) {

  static Operator parse(String text) {
    String[] words = text.split(" ");
    return new Operator(
        words[0],
        Long.parseLong(words[1]),
        Boolean.parseBoolean(words[2]),
        Integer.parseInt(words[3]),
        Integer.parseInt(words[4]),
        Integer.parseInt(words[5]),
        Long.parseLong(words[6]));
  }

  String format() {
    return "%s %d %b %d %d %d %d"
        .formatted(run, number, isWriter, subtask, parallelism, attempt, restored);
  }

  /** The same for a writer and its committer. */
  Operator task() {
    return new Operator(run, 0, false, subtask, parallelism, attempt, restored);
  }
}
