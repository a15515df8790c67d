package io.sinkproof.flink;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/**
 * The plans of one run, for a connector that calls its service while it is planned. As on a
 * cluster, that happens once for each submission of the job. The first slot plans, and the others
 * wait for it. If that slot fails or ends first, the next one plans.
 *
 * @param <P> a plan
 */
final class SubmittedPlans<P> {
  /** A future completes with null if its slot has left no plan. */
  private final Map<Object, CompletableFuture<P>> plans = new HashMap<>();

  /** The future {@code stopped} completes when the caller's slot ends. */
  P get(Object submission, CompletableFuture<?> stopped, Callable<P> planner) throws Exception {
    CompletableFuture<P> own = new CompletableFuture<>();
    P ofOther = awaitOrClaim(submission, own);
    if (ofOther != null) {
      return ofOther;
    }
    stopped.thenRun(() -> own.complete(null));
    try {
      P plan = planner.call();
      own.complete(plan);
      return plan;
    } finally {
      own.complete(null);
    }
  }

  synchronized void clear() {
    plans.clear();
  }

  /** Returns null once it is the caller's turn to plan. */
  private P awaitOrClaim(Object submission, CompletableFuture<P> own)
      throws ExecutionException, InterruptedException {
    for (var first = claim(submission, own); first != own; first = claim(submission, own)) {
      if (first.get() != null) {
        return first.get();
      }
    }
    return null;
  }

  private synchronized CompletableFuture<P> claim(Object submission, CompletableFuture<P> own) {
    return plans.merge(
        submission, own, (first, next) -> first.isDone() && first.join() == null ? next : first);
  }
}
