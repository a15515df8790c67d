package io.sinkproof.jvm.quirks;

import static org.objectweb.asm.Opcodes.ARETURN;
import static org.objectweb.asm.Opcodes.ASM9;
import static org.objectweb.asm.Opcodes.GETSTATIC;
import static org.objectweb.asm.Opcodes.ICONST_0;
import static org.objectweb.asm.Opcodes.IRETURN;
import static org.objectweb.asm.Opcodes.POP;

import io.sinkproof.jvm.MethodPatch;
import java.lang.instrument.ClassFileTransformer;
import java.security.ProtectionDomain;
import org.objectweb.asm.FieldVisitor;
import org.objectweb.asm.MethodVisitor;

/**
 * Switches off the metrics of Bigtable's client, for which it has no variable. Their exporter calls
 * Cloud Monitoring, which has no model, at times that do not follow the seed.
 */
public final class BigtableQuirks implements ClassFileTransformer {
  private static final String SETTINGS = "/bigtable/data/v2/stub/EnhancedBigtableStubSettings";
  private static final String DISABLED = "DISABLED_INTERNAL_OTEL_PROVIDER";

  @Override
  public byte[] transform(
      ClassLoader loader, String name, Class<?> owner, ProtectionDomain domain, byte[] bytes) {
    if (name == null || !name.endsWith(SETTINGS)) {
      return null;
    }
    String noop = name.substring(0, name.lastIndexOf('/')) + "/metrics/NoopMetricsProvider";
    return new MethodPatch() {
      private String disabledType; // Only some versions have that field.

      @Override
      public FieldVisitor visitField(
          int access, String field, String type, String signature, Object value) {
        disabledType = field.equals(DISABLED) ? type : disabledType;
        return super.visitField(access, field, type, signature, value);
      }

      @Override
      protected MethodVisitor patch(MethodVisitor code, int access, String method, String type) {
        if (method.equals("getMetricsProvider")) {
          return returning(
              code, () -> code.visitFieldInsn(GETSTATIC, noop, "INSTANCE", "L" + noop + ";"));
        }
        if (method.equals("getInternalMetricsProvider") && disabledType != null) {
          return returning(
              code, () -> code.visitFieldInsn(GETSTATIC, name, DISABLED, disabledType));
        }
        boolean isFlag = method.equals("areInternalMetricsEnabled");
        return isFlag ? returning(code, () -> code.visitInsn(ICONST_0)) : code;
      }
    }.apply(bytes);
  }

  /** Replaces a method's result with the value that {@code push} loads. */
  private static MethodVisitor returning(MethodVisitor code, Runnable push) {
    return new MethodVisitor(ASM9, code) {
      @Override
      public void visitInsn(int opcode) {
        if (opcode == ARETURN || opcode == IRETURN) {
          code.visitInsn(POP);
          push.run();
        }
        code.visitInsn(opcode);
      }
    };
  }
}
