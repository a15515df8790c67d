package io.sinkproof.flink;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.sinkproof.flink.Inheritance.Extent;
import io.sinkproof.flink.Layout.Operator;
import io.sinkproof.jvm.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.flink.runtime.jobgraph.OperatorID;
import org.junit.jupiter.api.Test;

class InheritanceTest {
  private static final Operator OLD = operator(1, 10);

  private final List<String> notes = new ArrayList<>();

  /** Has no uid. */
  private static Operator operator(int position, int generatedId) {
    return new Operator(
        new OperatorID(0, position), new OperatorID(1, generatedId), null, null, false, "map", 128);
  }

  private Optional<Operator> heir(Layout later, boolean isOneSink) throws Refusal {
    Layout old = new Layout(1, 1, List.of(OLD), false);
    Extent extent = isOneSink ? Extent.ONE_SINK : Extent.STREAM;
    return new Inheritance(old, later, extent, notes::add).heirOf(OLD, true, true);
  }

  @Test
  void aRunningJobKeepsItsIdsWhenItIsRescaled() throws Refusal {
    Operator same = operator(1, 11);
    assertEquals(Optional.of(same), heir(new Layout(1, 2, List.of(same), false), true));
    assertEquals(List.of(), notes);
  }

  @Test
  void theGeneratedIdComesBeforeThePosition() throws Refusal {
    Operator moved = operator(2, 10);
    Layout later = new Layout(2, 2, List.of(operator(1, 11), moved), false);
    assertEquals(Optional.of(moved), heir(later, false));
    assertEquals(List.of(), notes);
  }

  @Test
  void anotherIdIsRefusedAtTheSameParallelismAndWithinASink() {
    List<Operator> changed = List.of(operator(1, 11));
    assertThrows(IllegalStateException.class, () -> heir(new Layout(2, 1, changed, false), false));
    assertThrows(IllegalStateException.class, () -> heir(new Layout(2, 2, changed, false), true));
  }

  @Test
  void anotherProgramWithAsManyOperatorsGetsNoStateByPosition() {
    var other = new Operator(OLD.running(), new OperatorID(2, 2), null, null, false, "sum", 128);
    for (Extent extent : Extent.values()) {
      Layout later = new Layout(2, 2, List.of(other), false);
      var upgrade = new Inheritance(new Layout(1, 1, List.of(OLD), true), later, extent, it -> {});
      assertThrows(IllegalStateException.class, () -> upgrade.heirOf(OLD, true, true));
    }
  }

  @Test
  void theSinkOfAPlanKeepsItsStateWhenAnOperatorTakesItsPlace() throws Refusal {
    var added = new Operator(OLD.running(), OLD.id(), null, null, false, "enforcer", 128);
    Layout before = new Layout(1, 1, List.of(OLD), true);
    Layout later = new Layout(2, 1, List.of(added, operator(2, 11)), false);
    assertEquals(
        Optional.of(operator(2, 11)),
        new Inheritance(before, later, Extent.PART_OF_PLAN, notes::add).heirOf(OLD, true, true));
  }

  @Test
  void aRandomUidWithoutStateIsNoted() throws Refusal {
    Operator old = new Operator(OLD.running(), OLD.id(), null, "a", false, "map", 128);
    Operator later =
        new Operator(OLD.running(), new OperatorID(2, 2), null, "b", false, "map", 128);
    Layout before = new Layout(1, 1, List.of(old), false);
    var inheritance =
        new Inheritance(
            before, new Layout(2, 1, List.of(later), false), Extent.ONE_SINK, notes::add);
    assertEquals(Optional.empty(), inheritance.heirOf(old, false, false));
    assertTrue(notes.get(0).contains("differs in each build"), notes.toString());
  }

  @Test
  void aRefusalThatOnlyRescalingCausesIsNotedForOtherOperators() throws Refusal {
    Operator changed = operator(1, 11);
    assertEquals(Optional.of(changed), heir(new Layout(2, 2, List.of(changed), false), false));
    assertTrue(notes.get(0).contains("Flink would refuse"), notes.toString());
  }
}
