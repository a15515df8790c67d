package io.sinkproof.jvm.quirks;

import static org.objectweb.asm.Opcodes.ASM9;
import static org.objectweb.asm.Opcodes.POP;

import io.sinkproof.jvm.MethodPatch;
import java.lang.instrument.ClassFileTransformer;
import java.security.ProtectionDomain;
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
    return new MethodPatch() {
      @Override
      protected MethodVisitor patch(MethodVisitor code, int access, String method, String type) {
        return new CallRemover(code);
      }
    }.apply(bytes);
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
