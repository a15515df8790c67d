package io.sinkproof.jvm;

import java.lang.instrument.ClassFileTransformer;
import java.security.ProtectionDomain;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/**
 * Limits the ticks that a fixed-rate timer of the JDK makes up for. The clock of a silent worker
 * moves in growing leaps, and a timer such as that of Pub/Sub's subscriber would otherwise tick 39
 * million times in a delay of 45 days.
 *
 * <p>The clock never leaps this far while a worker could be blamed for waiting, so a timeout that
 * counts ticks still expires in time; see sim/process/driver/timer_grid.h.
 */
final class FixedRates implements ClassFileTransformer {
  private static final long LATE_TICKS_MAX = 256;

  /** Neither of the patched methods uses this local variable, or a later one. */
  private static final int FREE_LOCAL = 32;

  /** Called by patched code in place of {@code last + period}. */
  static long nextNanos(long last, long period) {
    return next(last, period, System.nanoTime());
  }

  static long nextMillis(long last, long period) {
    return next(last, period, System.currentTimeMillis());
  }

  private static long next(long last, long period, long now) {
    return last + period * Math.max(1, (now - last) / period - LATE_TICKS_MAX);
  }

  @Override
  public byte[] transform(
      ClassLoader loader, String name, Class<?> old, ProtectionDomain domain, byte[] bytes) {
    boolean isTimer = "java/util/TimerThread".equals(name);
    if (!isTimer
        && !"java/util/concurrent/ScheduledThreadPoolExecutor$ScheduledFutureTask".equals(name)) {
      return null;
    }
    return new MethodPatch() {
      @Override
      protected MethodVisitor patch(MethodVisitor code, int access, String method, String type) {
        return method.equals(isTimer ? "mainLoop" : "setNextRunTime")
            ? new SumReplacer(code, isTimer ? Bridge.NEXT_TICK_MILLIS : Bridge.NEXT_TICK_NANOS)
            : code;
      }
    }.apply(bytes);
  }

  private static final class SumReplacer extends MethodVisitor {
    private final Bridge bridge;

    SumReplacer(MethodVisitor code, Bridge bridge) {
      super(Opcodes.ASM9, code);
      this.bridge = bridge;
    }

    @Override
    public void visitInsn(int opcode) {
      if (opcode == Opcodes.LADD) {
        bridge.callOnTwoLongs(mv, FREE_LOCAL);
      } else {
        super.visitInsn(opcode);
      }
    }
  }
}
