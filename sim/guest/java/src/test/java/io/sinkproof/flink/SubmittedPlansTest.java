package io.sinkproof.flink;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SubmittedPlansTest {
  private final SubmittedPlans<String> plans = new SubmittedPlans<>();
  private final CompletableFuture<Void> running = new CompletableFuture<>();

  @Test
  void eachSubmissionOfEachRunIsPlannedOnce() throws Exception {
    assertEquals("first", plans.get(1, running, () -> "first"));
    assertEquals("first", plans.get(1, running, () -> "again"));
    assertEquals("second", plans.get(2, running, () -> "second"));
    plans.clear();
    assertEquals("next run", plans.get(1, running, () -> "next run"));
  }

  @Test
  void theNextSlotPlansAfterFailure() throws Exception {
    assertThrows(RuntimeException.class, () -> plans.get(1, running, () -> "".substring(1)));
    assertEquals("next", plans.get(1, running, () -> "next"));
  }

  @Test
  void thePlanOfCrashedSlotIsNotShared() throws Exception {
    CompletableFuture<Void> crash = new CompletableFuture<>();
    plans.get(1, crash, () -> "made of refused requests: " + crash.complete(null));
    assertEquals("next", plans.get(1, running, () -> "next"));
  }
}
