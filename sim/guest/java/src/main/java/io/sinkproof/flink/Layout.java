package io.sinkproof.flink;

import java.util.List;
import org.apache.flink.runtime.jobgraph.OperatorID;

/**
 * The operators of a job as it was submitted.
 *
 * @param submission its number in the run
 * @param isForeign whether another process built it, perhaps from other code
 */
record Layout(long submission, int parallelism, List<Operator> operators, boolean isForeign) {
  /**
   * An operator's names.
   *
   * @param running the id that its tasks see. Flink keeps it when it rescales a running job, but
   *     here such a job is built again, so an operator without a uid gets one by its position.
   * @param id the id that Flink generates for it
   * @param alias the id that setUidHash gave it, or null
   * @param uid or null
   * @param hasPlannerNumber whether its uid has a number that counts through a process's SQL plans
   * @param maxParallelism negative if it is not set
   */
  record Operator(
      OperatorID running,
      OperatorID id,
      OperatorID alias,
      String uid,
      boolean hasPlannerNumber,
      String name,
      int maxParallelism) {
    String describe() {
      return "\"%s\" (%s)".formatted(name, uid == null ? "no uid" : "uid \"" + uid + "\"");
    }
  }
}
