package io.sinkproof.jvm.quirks;

import java.lang.instrument.ClassFileTransformer;
import java.security.ProtectionDomain;
import java.util.List;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.commons.ClassRemapper;
import org.objectweb.asm.commons.Remapper;

/**
 * Lets a library's periodic task run once after a leap of the clock. It would otherwise run once
 * for every period that was skipped, and see the same each time. Any other timer may count its
 * ticks, so it makes up for them all.
 */
public final class PeriodicTasks implements ClassFileTransformer {
  /** The ends of names, since a shaded copy has a longer one. */
  public static final List<String> WATCHDOGS = List.of("/api/gax/rpc/Watchdog");

  /** These run only in long-lived clients and servers, which a worker has. */
  public static final List<String> OF_WORKERS =
      List.of(
          "/api/gax/grpc/ChannelPool",
          "/cloud/pubsub/v1/StreamingSubscriberConnection",
          "/catalina/core/StandardServer",
          "/coyote/AbstractProtocol");

  private final List<String> classes;

  public PeriodicTasks(List<String> classes) {
    this.classes = classes;
  }

  /** This runs while classes are being loaded, so it uses no lambdas. */
  private boolean isListed(String name) {
    for (String end : classes) {
      if (name.endsWith(end)) {
        return true;
      }
    }
    return false;
  }

  @Override
  public byte[] transform(
      ClassLoader loader, String name, Class<?> owner, ProtectionDomain domain, byte[] bytes) {
    if (name == null || !isListed(name)) {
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
