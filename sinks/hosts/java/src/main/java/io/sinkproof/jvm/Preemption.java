package io.sinkproof.jvm;

import static org.objectweb.asm.Opcodes.ASM9;
import static org.objectweb.asm.Opcodes.INVOKESTATIC;
import static org.objectweb.asm.Opcodes.MONITORENTER;
import static org.objectweb.asm.Opcodes.PUTFIELD;
import static org.objectweb.asm.Opcodes.PUTSTATIC;

import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Type;

/**
 * Lets the shim switch threads inside the sink's own methods: before a field is written, a monitor
 * is entered, or a collection, lock, atomic variable or future of the JDK is called.
 */
public final class Preemption {
  private static final boolean HAS_SHIM = findShim();

  private Preemption() {}

  /** Called by patched code. The shim implements it, and the tape decides whether it switches. */
  public static native void point();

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
    return HAS_SHIM && !method.startsWith("<") ? new Points(code) : code;
  }

  private static final class Points extends MethodVisitor {
    Points(MethodVisitor code) {
      super(ASM9, code);
    }

    private void addIf(boolean isShared) {
      if (isShared) {
        String owner = Type.getInternalName(Preemption.class);
        super.visitMethodInsn(INVOKESTATIC, owner, "point", "()V", false);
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
      super.visitFieldInsn(opcode, owner, name, type);
    }

    @Override
    public void visitMethodInsn(
        int opcode, String owner, String name, String type, boolean isInterface) {
      addIf(opcode != INVOKESTATIC && owner.startsWith("java/util/"));
      super.visitMethodInsn(opcode, owner, name, type, isInterface);
    }
  }
}
