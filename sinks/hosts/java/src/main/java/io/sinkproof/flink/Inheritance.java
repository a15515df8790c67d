package io.sinkproof.flink;

import io.sinkproof.flink.Layout.Operator;
import io.sinkproof.jvm.Refusal;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Decides which operator of a later job gets the state of an earlier one's.
 *
 * @param isOneSink whether all operators are those of a Sink V2 that has a uid
 * @param notes takes a note for the report
 */
record Inheritance(Layout old, Layout later, boolean isOneSink, Consumer<String> notes) {
  private static final String UUID = "\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}";
  private static final String RANDOM_UID =
      "the uid of \"%s\" differs in each build; it had no state here, but Flink refuses a restore"
          + " if an unaligned checkpoint has records on their way to it";

  /**
   * Returns the heir of an operator of the old job.
   *
   * @param hasState by Flink's rule, for which a list without entries counts
   * @param holdsData whether that state has an entry
   * @throws IllegalStateException where Flink's Checkpoints.loadAndValidateCheckpoint does
   */
  Optional<Operator> heirOf(Operator operator, boolean hasState, boolean holdsData) throws Refusal {
    if (old.submission() == later.submission() || operator.hasPlannerNumber() && hasSameCode()) {
      return byPosition(operator, holdsData);
    }
    Optional<Operator> heir =
        find(each -> operator.id().equals(each.alias()))
            .or(() -> find(each -> each.id().equals(operator.id())));
    if (heir.isPresent()) {
      requireSameMaximum(operator, heir.get());
      return heir;
    }
    if (!hasState) {
      if (operator.uid() != null && !old.isForeign() && old.parallelism() == later.parallelism()) {
        notes.accept(RANDOM_UID.formatted(operator.name().replaceAll(UUID, "...")));
      }
      return heir;
    }
    if (!isExcused(operator)) {
      throw new IllegalStateException(
          "Cannot map checkpoint/savepoint state for operator %s to the new program, because the"
                  .formatted(operator.describe())
              + " operator is not available in the new program");
    }
    notes.accept(
        "Flink would refuse a restore with another parallelism, which changes the id of %s"
            .formatted(operator.describe()));
    return byPosition(operator, holdsData);
  }

  /**
   * A generated id depends on chaining, and so on the parallelism. Only a sink can give a uid to
   * the operators within it. Other operators may have one in the real job, and SQL has none.
   */
  private boolean isExcused(Operator operator) {
    return !isOneSink
        && operator.uid() == null
        && old.parallelism() != later.parallelism()
        && hasSameCode();
  }

  private void requireSameMaximum(Operator operator, Operator heir) {
    if (old.parallelism() == later.parallelism()
        && Math.min(heir.maxParallelism(), operator.maxParallelism()) > 0
        && heir.maxParallelism() != operator.maxParallelism()) {
      throw new IllegalStateException(
          "Cannot map operator %s with max parallelism %d to new program with max parallelism %d"
              .formatted(operator.describe(), operator.maxParallelism(), heir.maxParallelism()));
    }
  }

  private Optional<Operator> byPosition(Operator operator, boolean holdsData) throws Refusal {
    Optional<Operator> heir = find(each -> each.running().equals(operator.running()));
    if (heir.isEmpty() && hasSameShape()) {
      return Optional.of(later.operators().get(old.operators().indexOf(operator)));
    }
    if (heir.isEmpty() && holdsData) {
      throw new Refusal("after rescaling, the job has no operator " + operator.describe());
    }
    return heir;
  }

  /** Of another process's job, only the shape is known. */
  private boolean hasSameCode() {
    return !old.isForeign() || hasSameShape();
  }

  private boolean hasSameShape() {
    return old.operators().size() == later.operators().size();
  }

  private Optional<Operator> find(Predicate<Operator> test) {
    return later.operators().stream().filter(test).findFirst();
  }
}
