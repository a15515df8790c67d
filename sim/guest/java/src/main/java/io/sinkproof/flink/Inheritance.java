package io.sinkproof.flink;

import io.sinkproof.flink.Layout.Operator;
import io.sinkproof.jvm.Refusal;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides which operator of a later job gets the state of an earlier one's.
 *
 * @param notes takes a note for the report
 */
record Inheritance(Layout old, Layout later, Extent extent, Consumer<String> notes) {
  /** What the operators of a run are in the user's job. */
  enum Extent {
    /** Those of a Sink V2 that has a uid. */
    ONE_SINK,
    STREAM,
    /** The end of a SQL plan. Their real ids depend on the query, and were compared beforehand. */
    PART_OF_PLAN
  }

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
    if (old.submission() == later.submission() || operator.hasPlannerNumber() && !old.isForeign()) {
      return inSameCode(operator, holdsData);
    }
    if (old.isForeign() && hasOtherIdInItsJob(operator)) {
      Optional<Operator> namesake = namesakeOf(operator);
      if (namesake.isPresent()) {
        return namesake;
      }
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
    return old.isForeign() ? namesakeOf(operator) : inSameCode(operator, holdsData);
  }

  private boolean hasOtherIdInItsJob(Operator operator) {
    return operator.hasPlannerNumber() || extent == Extent.PART_OF_PLAN && operator.uid() == null;
  }

  /** Returns nothing unless each side has one such operator. */
  private Optional<Operator> namesakeOf(Operator operator) {
    Predicate<Operator> isAlike = each -> roleOf(each).equals(roleOf(operator));
    boolean isClear =
        Stream.of(old, later).allMatch(it -> it.operators().stream().filter(isAlike).count() == 1);
    return isClear ? find(isAlike) : Optional.empty();
  }

  /** A table may be renamed, and its operators are called "TABLE: Writer" and so on. */
  private String roleOf(Operator operator) {
    return hasOtherIdInItsJob(operator)
        ? operator.name().replaceFirst(".*: (?=(Writer|Committer)$)", "")
        : operator.name();
  }

  /**
   * A generated id depends on chaining, and so on the parallelism. Only a sink can give a uid to
   * the operators within it. Other operators may have one in the real job, and SQL has none.
   */
  private boolean isExcused(Operator operator) {
    return extent != Extent.ONE_SINK
        && operator.uid() == null
        && old.parallelism() != later.parallelism()
        && (!old.isForeign() || namesakeOf(operator).isPresent());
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

  /** Both layouts are builds of one program, so they have the same operators in one order. */
  private Optional<Operator> inSameCode(Operator operator, boolean holdsData) throws Refusal {
    Optional<Operator> heir = find(each -> each.running().equals(operator.running()));
    if (heir.isEmpty() && hasSameShape()) {
      return Optional.of(later.operators().get(old.operators().indexOf(operator)));
    }
    if (heir.isEmpty() && holdsData) {
      throw new Refusal("after rescaling, the job has no operator " + operator.describe());
    }
    return heir;
  }

  private boolean hasSameShape() {
    return old.operators().size() == later.operators().size();
  }

  private Optional<Operator> find(Predicate<Operator> test) {
    return later.operators().stream().filter(test).findFirst();
  }
}
