package io.sinkproof.flink;

import io.sinkproof.jvm.Command;
import java.util.concurrent.CompletableFuture;

/** How a slot runs its tasks: in streaming or in batch mode. No method waits for a task. */
interface Mode {
  /** Starts the tasks. Returns a future that completes when the slot can take input. */
  CompletableFuture<?> open() throws Exception;

  /** Takes {@code barrier}, {@code end} or a notification. The future completes as it returns. */
  CompletableFuture<?> perform(Command command);

  /** Returns whether tasks that are closed now finish, instead of being cancelled. */
  boolean mayFinish();
}
