package io.sinkproof.jvm.quirks;

import static org.objectweb.asm.Opcodes.ACONST_NULL;
import static org.objectweb.asm.Opcodes.ARETURN;
import static org.objectweb.asm.Opcodes.ASM9;

import java.lang.instrument.ClassFileTransformer;
import java.security.ProtectionDomain;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodVisitor;

/**
 * Has GoogleNetHttpTransport.newTrustedTransport use the JVM's trust store, for which null stands.
 * The store that Google's API client bundles lacks the authority of sinkproof's TLS endpoint.
 */
public final class TrustStoreQuirks implements ClassFileTransformer {
  @Override
  public byte[] transform(
      ClassLoader loader, String name, Class<?> owner, ProtectionDomain domain, byte[] bytes) {
    if (name == null || !name.endsWith("/api/client/googleapis/GoogleUtils")) {
      return null;
    }
    ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
    ClassVisitor visitor =
        new ClassVisitor(ASM9, writer) {
          @Override
          public MethodVisitor visitMethod(
              int access, String method, String type, String signature, String[] thrown) {
            MethodVisitor code = super.visitMethod(access, method, type, signature, thrown);
            return method.equals("getCertificateTrustStore")
                ? SpannerQuirks.replace(code, ARETURN, () -> code.visitInsn(ACONST_NULL))
                : code;
          }
        };
    new ClassReader(bytes).accept(visitor, 0);
    return writer.toByteArray();
  }
}
