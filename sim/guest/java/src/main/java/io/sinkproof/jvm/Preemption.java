package io.sinkproof.jvm;

import static org.objectweb.asm.Opcodes.ASM9;
import static org.objectweb.asm.Opcodes.INVOKESTATIC;
import static org.objectweb.asm.Opcodes.MONITORENTER;
import static org.objectweb.asm.Opcodes.PUTFIELD;
import static org.objectweb.asm.Opcodes.PUTSTATIC;
import static org.objectweb.asm.Opcodes.RETURN;

import java.util.concurrent.atomic.AtomicInteger;
import org.objectweb.asm.MethodVisitor;

/**
 * Lets the shim switch threads inside the sink's own methods: before a field is written, a monitor
 * is entered, or a collection, lock, atomic variable or future of the JDK is called.
 */
public final class Preemption {
  static final boolean HAS_SHIM = findShim();
  private static final AtomicInteger SUSPENSIONS = new AtomicInteger();

  private Preemption() {}

  /** The shim implements it, and the tape decides whether it switches. */
  private static native void point();

  /** Called by patched code. */
  static void offer() {
    if (!isSuspended()) {
      point();
    }
  }

  /** Begins work that only some runs of a process do. Its points would shift all later choices. */
  static void suspend() {
    SUSPENSIONS.incrementAndGet();
  }

  static boolean isSuspended() {
    return SUSPENSIONS.get() > 0;
  }

  static void resume() {
    SUSPENSIONS.decrementAndGet();
  }

  /** An initializer that threw has not resumed. */
  static void restart() {
    SUSPENSIONS.set(0);
  }

  private static boolean findShim() {
    try {
      point();
      return true;
    } catch (UnsatisfiedLinkError e) {
      return false;
    }
  }

  /** Initializers get no points: they work on objects that no other thread has yet. */
  static MethodVisitor addPoints(String method, MethodVisitor code) {
    if (!HAS_SHIM || method.equals("<init>")) {
      return code;
    }
    return method.equals("<clinit>") ? new Suspension(code) : new Points(code);
  }

  private static final class Suspension extends MethodVisitor {
    Suspension(MethodVisitor code) {
      super(ASM9, code);
    }

    @Override
    public void visitCode() {
      super.visitCode();
      Bridge.BEGIN_INITIALIZER.call(mv, null);
    }

    @Override
    public void visitInsn(int opcode) {
      if (opcode == RETURN) {
        Bridge.END_INITIALIZER.call(mv, null);
      }
      super.visitInsn(opcode);
    }
  }

  private static final class Points extends MethodVisitor {
    private boolean isOfProbes;

    Points(MethodVisitor code) {
      super(ASM9, code);
    }

    private void addIf(boolean isShared) {
      if (isShared) {
        Bridge.PREEMPT.call(mv, null);
      }
    }

    @Override
    public void visitInsn(int opcode) {
      addIf(opcode == MONITORENTER);
      super.visitInsn(opcode);
    }

    /** A run must not depend on the fields that coverage probes add. */
    @Override
    public void visitFieldInsn(int opcode, String owner, String name, String type) {
      addIf((opcode == PUTFIELD || opcode == PUTSTATIC) && !name.startsWith("$"));
      isOfProbes = name.equals(Bridge.FETCH_PROBES.name());
      super.visitFieldInsn(opcode, owner, name, type);
    }

    @Override
    public void visitMethodInsn(
        int opcode, String owner, String name, String type, boolean isInterface) {
      addIf(opcode != INVOKESTATIC && owner.startsWith("java/util/") && !isOfProbes);
      isOfProbes = false;
      super.visitMethodInsn(opcode, owner, name, type, isInterface);
    }
  }
}
