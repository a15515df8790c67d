package io.sinkproof.jvm;

import static org.objectweb.asm.Opcodes.ASM9;
import static org.objectweb.asm.Opcodes.F_SAME;
import static org.objectweb.asm.Opcodes.IFEQ;
import static org.objectweb.asm.Opcodes.RETURN;

import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.security.ProtectionDomain;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.locks.LockSupport;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;

/** Takes the timeout from a thread's next wait, so that it stands still until another wakes it. */
final class FrozenThreads implements ClassFileTransformer {
  private static final Set<Thread> PENDING =
      Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

  private static boolean isInstalled;

  private FrozenThreads() {}

  /** The thread must be parked with a timeout. Does nothing without the agent. */
  static synchronized void freeze(Thread thread) {
    Instrumentation jvm = Agent.instrumentation();
    if (jvm == null) {
      return;
    }
    if (!isInstalled) {
      isInstalled = true;
      install(jvm);
    }
    PENDING.add(thread);
    LockSupport.unpark(thread); // To a condition, this is a spurious wake-up.
  }

  /** Returns whether the caller was frozen, and has now been woken. */
  static boolean parkIfFrozen() {
    boolean isFrozen = PENDING.remove(Thread.currentThread());
    if (isFrozen) {
      LockSupport.park();
    }
    return isFrozen;
  }

  private static void install(Instrumentation jvm) {
    FrozenThreads patcher = new FrozenThreads();
    jvm.addTransformer(patcher, true);
    try {
      jvm.retransformClasses(LockSupport.class);
    } catch (UnmodifiableClassException e) {
      throw new IllegalStateException(e);
    } finally {
      jvm.removeTransformer(patcher);
    }
  }

  @Override
  public byte[] transform(
      ClassLoader loader, String name, Class<?> owner, ProtectionDomain domain, byte[] bytes) {
    if (owner != LockSupport.class) {
      return null;
    }
    return new MethodPatch() {
      @Override
      protected MethodVisitor patch(MethodVisitor code, int access, String method, String type) {
        return method.equals("parkNanos") ? new Guard(code) : code;
      }
    }.apply(bytes);
  }

  /** Inserts {@code if (parkIfFrozen()) return}. */
  private static final class Guard extends MethodVisitor {
    Guard(MethodVisitor code) {
      super(ASM9, code);
    }

    @Override
    public void visitCode() {
      super.visitCode();
      Label usual = new Label();
      Bridge.PARK_IF_FROZEN.call(mv, null);
      mv.visitJumpInsn(IFEQ, usual);
      mv.visitInsn(RETURN);
      mv.visitLabel(usual);
      mv.visitFrame(F_SAME, 0, null, 0, null);
    }
  }
}
