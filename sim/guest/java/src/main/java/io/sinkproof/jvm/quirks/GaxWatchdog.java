package io.sinkproof.jvm.quirks;

import java.lang.instrument.ClassFileTransformer;
import java.security.ProtectionDomain;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.commons.ClassRemapper;
import org.objectweb.asm.commons.Remapper;

/**
 * Lets the watchdog of a Google client look at its streams once after a leap of the clock. It would
 * otherwise look once for every ten seconds that were skipped, and see the same each time.
 */
public final class GaxWatchdog implements ClassFileTransformer {
  @Override
  public byte[] transform(
      ClassLoader loader, String name, Class<?> owner, ProtectionDomain domain, byte[] bytes) {
    if (name == null || !name.endsWith("/api/gax/rpc/Watchdog")) {
      return null;
    }
    Remapper withDelay =
        new Remapper(Opcodes.ASM9) {
          @Override
          public String mapMethodName(String type, String method, String descriptor) {
            return method.equals("scheduleAtFixedRate") ? "scheduleWithFixedDelay" : method;
          }
        };
    ClassWriter writer = new ClassWriter(0);
    new ClassReader(bytes).accept(new ClassRemapper(writer, withDelay), 0);
    return writer.toByteArray();
  }
}
