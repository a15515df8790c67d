package io.sinkproof.flink;

import io.sinkproof.jvm.Failures;
import io.sinkproof.jvm.Refusal;
import java.util.LinkedHashMap;
import java.util.Map;

/** Finds the modes of Flink in which a job refuses to be planned, so that no run uses them. */
final class Modes {
  /** Plans the user's job. */
  interface Planning {
    Plan plan(Plan.Settings settings) throws Exception;
  }

  private final Planning planning;
  private final Map<String, String> refused = new LinkedHashMap<>();

  Modes(Planning planning) {
    this.planning = planning;
  }

  /** Returns the exception for each refused mode, by the mode's name in the protocol. */
  Map<String, String> refused() {
    return refused;
  }

  /** Tries each mode, and returns the plan of the most usual one that works. */
  Plan survey(boolean triesBatch) throws Exception {
    Plan plan = streamingOrBatch(triesBatch);
    boolean batch = refused.containsKey("streaming");
    if (triesBatch && !batch) {
      note("batch", Plan.Settings.BATCH);
    }
    if (refusalOf(Plan.Settings.inMode(batch, false, true)) != null) {
      note("unchained", Plan.Settings.inMode(batch, false, false));
      note("object_reuse", Plan.Settings.inMode(batch, true, true));
    }
    if (!batch) {
      surveyCheckpoints();
    }
    return plan;
  }

  /** A sink whose guarantee rests on these settings does well to refuse the others. */
  void surveyCheckpoints() {
    if (refusalOf(Plan.Settings.with(new Plan.Checkpoints(true, false, 2))) != null) {
      note("at_least_once", Plan.Settings.with(new Plan.Checkpoints(true, false, 1)));
      note("concurrent", Plan.Settings.with(new Plan.Checkpoints(false, false, 2)));
    }
    note("unaligned", Plan.Settings.with(new Plan.Checkpoints(false, true, 1)));
  }

  private Plan streamingOrBatch(boolean triesBatch) throws Exception {
    try {
      return planning.plan(Plan.Settings.USUAL);
    } catch (RuntimeException e) {
      if (!triesBatch || refusalOf(Plan.Settings.BATCH) != null) {
        throw e;
      }
      refused.put("streaming", Failures.summary(e));
      return planning.plan(Plan.Settings.BATCH);
    }
  }

  private void note(String mode, Plan.Settings settings) {
    String refusal = refusalOf(settings);
    if (refusal != null) {
      refused.put(mode, refusal);
    }
  }

  private String refusalOf(Plan.Settings settings) {
    try {
      planning.plan(settings);
      return null;
    } catch (Exception e) {
      return e instanceof Refusal ? e.getMessage() : Failures.summary(e);
    }
  }
}
