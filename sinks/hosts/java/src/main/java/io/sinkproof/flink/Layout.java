package io.sinkproof.flink;

import io.sinkproof.jvm.Refusal;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.flink.runtime.jobgraph.OperatorID;

/**
 * The operators of a job as it was submitted. It decides which of them gets the state of an
 * operator of an earlier one.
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

  /**
   * Returns the heir of an earlier job's operator.
   *
   * @param hasState by Flink's rule, for which a list without entries counts
   * @param holdsData whether that state has an entry
   * @throws IllegalStateException where Flink's Checkpoints.loadAndValidateCheckpoint does
   */
  Optional<Operator> heirOf(Layout old, Operator operator, boolean hasState, boolean holdsData)
      throws Refusal {
    if (!comparesIds(old, operator)) {
      Optional<Operator> heir =
          find(each -> each.running.equals(operator.running)).or(() -> inPlaceOf(old, operator));
      if (heir.isEmpty() && holdsData) {
        throw new Refusal("after rescaling, the job has no operator " + operator.describe());
      }
      return heir;
    }
    Optional<Operator> heir =
        find(each -> operator.id.equals(each.alias))
            .or(() -> find(each -> each.id.equals(operator.id)));
    if (heir.isEmpty() && hasState) {
      throw new IllegalStateException(
          "Cannot map checkpoint/savepoint state for operator %s to the new program, because the"
                  .formatted(operator.describe())
              + " operator is not available in the new program");
    }
    if (heir.isPresent()
        && old.parallelism == parallelism
        && Math.min(heir.get().maxParallelism, operator.maxParallelism) > 0
        && heir.get().maxParallelism != operator.maxParallelism) {
      throw new IllegalStateException(
          "Cannot map operator %s with max parallelism %d to new program with max parallelism %d"
              .formatted(operator.describe(), operator.maxParallelism, heir.get().maxParallelism));
    }
    return heir;
  }

  /**
   * A generated id depends on chaining, and so on the parallelism. That a job without uids may not
   * be restored after such a change is no fault of its sink.
   */
  private boolean comparesIds(Layout old, Operator operator) {
    boolean isIncidental =
        operator.hasPlannerNumber || operator.uid == null && old.parallelism != parallelism;
    return old.submission != submission && !(isIncidental && (!old.isForeign || hasShapeOf(old)));
  }

  private boolean hasShapeOf(Layout old) {
    return old.operators.size() == operators.size();
  }

  private Optional<Operator> inPlaceOf(Layout old, Operator operator) {
    return hasShapeOf(old)
        ? Optional.of(operators.get(old.operators.indexOf(operator)))
        : Optional.empty();
  }

  private Optional<Operator> find(Predicate<Operator> test) {
    return operators.stream().filter(test).findFirst();
  }
}
