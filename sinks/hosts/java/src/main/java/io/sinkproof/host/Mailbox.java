package io.sinkproof.host;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Delayed;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.flink.api.common.operators.MailboxExecutor;
import org.apache.flink.api.common.operators.ProcessingTimeService;
import org.apache.flink.util.WrappingRuntimeException;
import org.apache.flink.util.function.ThrowingRunnable;

/**
 * An operator's mails, timers and commands. It follows Flink's MailboxExecutorImpl and
 * ProcessingTimeServiceImpl, but needs no timer thread: every method first turns the timers that
 * are due into mails.
 */
final class Mailbox implements MailboxExecutor, ProcessingTimeService {
  private static final MailOptions URGENT = urgentOptions();

  /** Keeps a deadline in nanoseconds from overflowing. */
  private static final long MAX_DELAY_MS = TimeUnit.DAYS.toMillis(36_500);

  /** Either a command or a mail. */
  record Work(Command command, ThrowingRunnable<? extends Exception> mail) {}

  private record Mail(ThrowingRunnable<? extends Exception> action, boolean deferrable) {}

  private final Deque<Command> commands = new ArrayDeque<>();
  private final Deque<Mail> urgentMails = new ArrayDeque<>();
  private final Deque<Mail> mails = new ArrayDeque<>();
  private final PriorityQueue<Timer> timers = new PriorityQueue<>();
  private Thread owner;
  private Consumer<Throwable> onTimerFailure;
  private long timerCount;
  private boolean timersQuiesced;
  private boolean stopped;
  private boolean closed;

  /** Must be called before the thread starts. */
  void attach(Thread thread, Consumer<Throwable> timerFailureHandler) {
    owner = thread;
    onTimerFailure = timerFailureHandler;
  }

  synchronized void submit(Command command) {
    commands.add(command);
    notifyAll();
  }

  /** Waits for work, and prefers mails. Returns null after {@link #stop}. */
  synchronized Work next(boolean onlyCommands) throws InterruptedException {
    while (!stopped) {
      Mail mail = onlyCommands ? null : poll(true);
      if (mail != null) {
        return new Work(null, mail.action());
      }
      if (!commands.isEmpty()) {
        return new Work(commands.remove(), null);
      }
      await();
    }
    return null;
  }

  synchronized void stop() {
    stopped = true;
    notifyAll();
  }

  synchronized void awaitStop() {
    while (!stopped) {
      try {
        wait();
      } catch (InterruptedException e) {
        continue; // The interrupt was meant for a call that has ended.
      }
    }
  }

  /** At the end of input, Flink drops the timers that are not due and ignores new ones. */
  synchronized void quiesceTimers() {
    postDueTimers();
    timersQuiesced = true;
    timers.clear();
  }

  synchronized boolean areTimersQuiesced() {
    return timersQuiesced;
  }

  /** Rejects new mails and runs the rest, as Flink does before it closes a finished task. */
  void drain() throws Exception {
    synchronized (this) {
      closed = true;
    }
    for (Mail mail = poll(true); mail != null; mail = poll(true)) {
      mail.action().run();
    }
  }

  synchronized void close() {
    closed = true;
    timersQuiesced = true;
    commands.clear();
    urgentMails.clear();
    mails.clear();
    timers.clear();
  }

  @Override
  public synchronized void execute(
      MailOptions options,
      ThrowingRunnable<? extends Exception> action,
      String descriptionFormat,
      Object... descriptionArguments) {
    if (closed) {
      throw new RejectedExecutionException("the mailbox is closed");
    }
    postDueTimers();
    Mail mail = new Mail(action, options.equals(MailOptions.deferrable()));
    (options.equals(URGENT) ? urgentMails : mails).add(mail);
    notifyAll();
  }

  @Override
  public void yield() throws InterruptedException {
    requireOwner();
    runInYield(take());
  }

  @Override
  public boolean tryYield() {
    requireOwner();
    Mail mail = poll(false);
    if (mail != null) {
      runInYield(mail);
    }
    return mail != null;
  }

  @Override
  public synchronized boolean shouldInterrupt() {
    postDueTimers();
    return !mails.isEmpty() || !urgentMails.isEmpty();
  }

  @Override
  public long getCurrentProcessingTime() {
    return System.currentTimeMillis();
  }

  @Override
  public synchronized ScheduledFuture<?> registerTimer(long time, ProcessingTimeCallback callback) {
    long now = getCurrentProcessingTime();
    long delayMs = time < now ? 0 : Math.min(time - now, MAX_DELAY_MS) + 1;
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(delayMs);
    Timer timer = new Timer(deadline, timerCount++, () -> fire(callback, time));
    if (!timersQuiesced) {
      timers.add(timer);
      notifyAll();
    }
    return timer;
  }

  private void fire(ProcessingTimeCallback callback, long time) {
    try {
      callback.onProcessingTime(time);
    } catch (Throwable e) {
      onTimerFailure.accept(e);
    }
  }

  private void requireOwner() {
    if (Thread.currentThread() != owner) {
      throw new IllegalStateException(
          "Illegal thread detected. This method must be called from inside the mailbox thread!");
    }
  }

  private static void runInYield(Mail mail) {
    try {
      mail.action().run();
    } catch (Exception e) {
      throw WrappingRuntimeException.wrapIfNecessary(e);
    }
  }

  private synchronized Mail take() throws InterruptedException {
    Mail mail = poll(false);
    for (; mail == null; mail = poll(false)) {
      await();
    }
    return mail;
  }

  private synchronized Mail poll(boolean includeDeferrable) {
    postDueTimers();
    if (!urgentMails.isEmpty()) {
      return urgentMails.remove();
    }
    for (Iterator<Mail> each = mails.iterator(); each.hasNext(); ) {
      Mail mail = each.next();
      if (includeDeferrable || !mail.deferrable()) {
        each.remove();
        return mail;
      }
    }
    return null;
  }

  private void await() throws InterruptedException {
    if (timers.isEmpty()) {
      wait();
    } else {
      TimeUnit.NANOSECONDS.timedWait(this, timers.peek().getDelay(TimeUnit.NANOSECONDS));
      postDueTimers();
    }
  }

  private void postDueTimers() {
    while (!timers.isEmpty() && timers.peek().getDelay(TimeUnit.NANOSECONDS) <= 0) {
      Timer timer = timers.remove();
      mails.add(new Mail(timer.action, false));
      timer.complete(null);
    }
  }

  /** Flink 1.20 has no urgent mails. */
  private static MailOptions urgentOptions() {
    try {
      return (MailOptions) MailOptions.class.getMethod("urgent").invoke(null);
    } catch (ReflectiveOperationException e) {
      return null;
    }
  }

  /** Done once its mail is posted. As in Flink, it is then too late to cancel it. */
  private final class Timer extends CompletableFuture<Void> implements ScheduledFuture<Void> {
    private final long deadline;
    private final long order;
    private final ThrowingRunnable<Exception> action;

    Timer(long deadline, long order, ThrowingRunnable<Exception> action) {
      this.deadline = deadline;
      this.order = order;
      this.action = action;
    }

    @Override
    public long getDelay(TimeUnit unit) {
      return unit.convert(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
    }

    @Override
    public int compareTo(Delayed other) {
      if (other instanceof Timer timer) {
        return deadline == timer.deadline
            ? Long.compare(order, timer.order)
            : Long.signum(deadline - timer.deadline);
      }
      return Long.compare(getDelay(TimeUnit.NANOSECONDS), other.getDelay(TimeUnit.NANOSECONDS));
    }

    @Override
    public boolean isDone() {
      synchronized (Mailbox.this) {
        postDueTimers();
        return super.isDone();
      }
    }

    @Override
    public boolean cancel(boolean mayInterrupt) {
      synchronized (Mailbox.this) {
        postDueTimers();
        timers.remove(this);
        Mailbox.this.notifyAll();
        return super.cancel(mayInterrupt);
      }
    }
  }
}
