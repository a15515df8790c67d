package io.sinkproof.jvm.quirks;

import static org.objectweb.asm.Opcodes.ASM9;
import static org.objectweb.asm.Opcodes.POP;

import java.lang.instrument.ClassFileTransformer;
import java.security.ProtectionDomain;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodVisitor;

/**
 * Removes the timer with which KafkaWriter copies a byte count to a metric twice a second. It makes
 * up for every tick that a leap of the clock has skipped, so a day would take minutes of CPU time.
 */
public final class KafkaMetricTimer implements ClassFileTransformer {
  private static final String WRITER = "org/apache/flink/connector/kafka/sink/KafkaWriter";

  @Override
  public byte[] transform(
      ClassLoader loader, String name, Class<?> owner, ProtectionDomain domain, byte[] bytes) {
    if (!WRITER.equals(name)) {
      return null;
    }
    ClassWriter writer = new ClassWriter(0);
    ClassVisitor visitor =
        new ClassVisitor(ASM9, writer) {
          @Override
          public MethodVisitor visitMethod(
              int access, String method, String type, String signature, String[] thrown) {
            return new CallRemover(super.visitMethod(access, method, type, signature, thrown));
          }
        };
    new ClassReader(bytes).accept(visitor, 0);
    return writer.toByteArray();
  }

  private static final class CallRemover extends MethodVisitor {
    CallRemover(MethodVisitor code) {
      super(ASM9, code);
    }

    @Override
    public void visitMethodInsn(
        int opcode, String owner, String method, String type, boolean isInterface) {
      if (method.equals("registerMetricSync") && type.equals("()V")) {
        super.visitInsn(POP);
      } else {
        super.visitMethodInsn(opcode, owner, method, type, isInterface);
      }
    }
  }
}
