package io.sinkproof.flink;

import io.sinkproof.jvm.Command;
import io.sinkproof.jvm.Refusal;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.flink.runtime.io.network.api.StopMode;
import org.apache.flink.runtime.jobgraph.InputOutputFormatVertex;
import org.apache.flink.runtime.jobgraph.JobVertex;
import org.apache.flink.util.concurrent.FutureUtils;

/**
 * A task starts when all its producers have finished. sinkproof takes the results of the tasks
 * before the committer for a checkpoint, and its notification starts the others.
 */
final class BatchMode implements Mode {
  private final Slot slot;
  private final Plan plan;
  private final List<Execution> writing;
  private final List<Execution> committing;

  BatchMode(Slot slot, Plan plan, List<Execution> executions) {
    this.slot = slot;
    this.plan = plan;
    writing = executions.stream().filter(each -> !plan.commits(each.vertex)).toList();
    committing = executions.stream().filter(each -> plan.commits(each.vertex)).toList();
  }

  @Override
  public CompletableFuture<?> open() throws Refusal {
    for (JobVertex vertex : plan.vertices()) {
      if (vertex instanceof InputOutputFormatVertex) {
        throw new Refusal(
            "\"" + vertex.getName() + "\" is an OutputFormat; these are not run in batch mode");
      }
    }
    writing.forEach(this::schedule);
    return writing.isEmpty() ? FutureUtils.completedVoidFuture() : writing.get(0).running;
  }

  @Override
  public CompletableFuture<?> perform(Command command) {
    if (command.op().equals("end")) {
      writing.stream().limit(1).forEach(head -> head.endData(StopMode.DRAIN));
      Map<String, Object> reply =
          Map.of("op", "acknowledged", "state", !plan.committers().isEmpty());
      return finished(writing).thenRun(() -> slot.reporter.tell(reply));
    } else if (command.op().equals("notify_complete")) {
      committing.forEach(this::schedule);
      return finished(committing);
    }
    return FutureUtils.completedVoidFuture();
  }

  @Override
  public boolean mayFinish() {
    return false; // Each task has finished by itself.
  }

  private void schedule(Execution execution) {
    execution.ended.thenRun(
        () -> {
          slot.reporter.announce("close()");
          execution.finish();
        });
    slot.deployment
        .finished(plan.inputs(execution.vertex).stream().map(Plan::producer).toList())
        .thenRun(execution::start);
  }

  private CompletableFuture<Void> finished(List<Execution> executions) {
    return Execution.all(executions, each -> slot.deployment.finished(each.vertex, each.index));
  }
}
