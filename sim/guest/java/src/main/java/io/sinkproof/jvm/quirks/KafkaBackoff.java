package io.sinkproof.jvm.quirks;

import static org.objectweb.asm.Opcodes.ASM9;
import static org.objectweb.asm.Opcodes.DUP;
import static org.objectweb.asm.Opcodes.INVOKESPECIAL;
import static org.objectweb.asm.Opcodes.INVOKESTATIC;
import static org.objectweb.asm.Opcodes.LADD;
import static org.objectweb.asm.Opcodes.NEW;

import io.sinkproof.jvm.Bridge;
import java.lang.instrument.ClassFileTransformer;
import java.security.ProtectionDomain;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodVisitor;

/**
 * Gives the backoffs of kafka-clients one jitter per millisecond, for the reason at {@link
 * KafkaQuirks#drawsInBusyLoop}. A consumer runs that loop on the worker's own thread, whose other
 * draws must still differ from each other.
 */
public final class KafkaBackoff implements ClassFileTransformer {
  // Later releases have it in a package below this one.
  private static final String PACKAGE = "kafka/common/utils/";
  private static final String ORIGINAL = "java/util/concurrent/ThreadLocalRandom";
  private static final String SEEDED = "java/util/SplittableRandom";

  @Override
  public byte[] transform(
      ClassLoader loader, String name, Class<?> owner, ProtectionDomain domain, byte[] bytes) {
    if (name == null || !name.endsWith("/ExponentialBackoff") || !name.contains(PACKAGE)) {
      return null;
    }
    ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
    new ClassReader(bytes).accept(new Methods(writer), 0);
    return writer.toByteArray();
  }

  private static final class Methods extends ClassVisitor {
    Methods(ClassVisitor writer) {
      super(ASM9, writer);
    }

    @Override
    public MethodVisitor visitMethod(
        int access, String method, String type, String signature, String[] thrown) {
      return new Replacer(super.visitMethod(access, method, type, signature, thrown));
    }
  }

  /** Draws from {@code new SplittableRandom(seed + System.currentTimeMillis())}. */
  private static final class Replacer extends MethodVisitor {
    Replacer(MethodVisitor code) {
      super(ASM9, code);
    }

    @Override
    public void visitMethodInsn(
        int opcode, String owner, String method, String type, boolean isInterface) {
      if (!owner.equals(ORIGINAL)) {
        mv.visitMethodInsn(opcode, owner, method, type, isInterface);
      } else if (!method.equals("current")) {
        mv.visitMethodInsn(opcode, SEEDED, method, type, false);
      } else {
        mv.visitTypeInsn(NEW, SEEDED);
        mv.visitInsn(DUP);
        Bridge.SEED.call(mv, null);
        mv.visitMethodInsn(INVOKESTATIC, "java/lang/System", "currentTimeMillis", "()J", false);
        mv.visitInsn(LADD);
        mv.visitMethodInsn(INVOKESPECIAL, SEEDED, "<init>", "(J)V", false);
      }
    }
  }
}
