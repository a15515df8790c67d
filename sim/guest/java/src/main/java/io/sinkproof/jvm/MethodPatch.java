package io.sinkproof.jvm;

import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/**
 * Rewrites the methods of one class. It is no interface for a lambda, because linking a lambda
 * loads classes of the JDK, and the class that is being patched may be one of them.
 */
public abstract class MethodPatch extends ClassVisitor {
  protected MethodPatch() {
    super(Opcodes.ASM9, new ClassWriter(ClassWriter.COMPUTE_MAXS));
  }

  /** Returns {@code code} itself, a visitor in front of it, or null to drop the method's body. */
  protected abstract MethodVisitor patch(
      MethodVisitor code, int access, String method, String type);

  @Override
  public final MethodVisitor visitMethod(
      int access, String method, String type, String signature, String[] thrown) {
    return patch(super.visitMethod(access, method, type, signature, thrown), access, method, type);
  }

  public final byte[] apply(byte[] bytes) {
    new ClassReader(bytes).accept(this, 0);
    return ((ClassWriter) cv).toByteArray();
  }
}
