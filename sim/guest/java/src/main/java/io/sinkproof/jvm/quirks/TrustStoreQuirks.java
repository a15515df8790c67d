package io.sinkproof.jvm.quirks;

import static org.objectweb.asm.Opcodes.ACONST_NULL;
import static org.objectweb.asm.Opcodes.ARETURN;

import io.sinkproof.jvm.MethodPatch;
import java.lang.instrument.ClassFileTransformer;
import java.security.ProtectionDomain;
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
    return new MethodPatch() {
      @Override
      protected MethodVisitor patch(MethodVisitor code, int access, String method, String type) {
        return method.equals("getCertificateTrustStore")
            ? SpannerQuirks.replace(code, ARETURN, () -> code.visitInsn(ACONST_NULL))
            : code;
      }
    }.apply(bytes);
  }
}
