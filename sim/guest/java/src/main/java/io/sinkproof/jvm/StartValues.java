package io.sinkproof.jvm;

import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.security.ProtectionDomain;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/**
 * Gives each fork of a JVM what a new JVM would take from the clock: its start time and uptime, the
 * id of its MBean server, and the order in which {@code Set.of} and {@code Map.of} iterate.
 *
 * <p>The JDK's HTTP client reads the wall clock once, and rounds the expiry of idle connections to
 * its seconds. That reading would outlive a rehearsal, so it gets the monotonic clock instead.
 */
final class StartValues implements ClassFileTransformer {
  private static final String RUNTIME = "sun/management/RuntimeImpl";
  private static final String BEAN_SERVER = "javax/management/MBeanServerDelegate";
  private static final String COLLECTIONS = "java/util/ImmutableCollections";
  private static final String HTTP_CLOCK = "jdk/internal/net/http/common/TimeSource$NanoSource";

  private static long startMillis;
  private static long startNanos;

  private StartValues() {}

  static void install(Instrumentation jvm)
      throws ClassNotFoundException, UnmodifiableClassException {
    Class<?>[] collections = Class.forName(COLLECTIONS.replace('/', '.')).getNestMembers();
    jvm.addTransformer(new StartValues(), true);
    jvm.retransformClasses(collections);
  }

  static void renew() {
    startMillis = System.currentTimeMillis();
    startNanos = System.nanoTime();
  }

  /** Called by patched code, with the name of the field or method that it replaces. */
  static long of(String name) {
    return switch (name) {
      case "vmStartupTime", "stamp" -> startMillis;
      case "getUptime" -> (System.nanoTime() - startNanos) / 1_000_000;
      case "REVERSE" -> Seeds.seed() & 1;
      default -> Seeds.seed() >>> Integer.SIZE;
    };
  }

  @Override
  public byte[] transform(
      ClassLoader loader, String name, Class<?> old, ProtectionDomain domain, byte[] bytes) {
    if (name == null
        || !(name.equals(RUNTIME)
            || name.equals(BEAN_SERVER)
            || name.equals(HTTP_CLOCK)
            || name.startsWith(COLLECTIONS))) {
      return null;
    }
    return new MethodPatch() {
      @Override
      protected MethodVisitor patch(MethodVisitor code, int access, String method, String type) {
        return new Replacer(code);
      }
    }.apply(bytes);
  }

  private static final class Replacer extends MethodVisitor {
    Replacer(MethodVisitor code) {
      super(Opcodes.ASM9, code);
    }

    @Override
    public void visitFieldInsn(int opcode, String owner, String field, String type) {
      if (opcode == Opcodes.GETFIELD && (field.equals("vmStartupTime") || field.equals("stamp"))) {
        mv.visitInsn(Opcodes.POP);
      } else if (opcode != Opcodes.GETSTATIC
          || !(field.equals("SALT32L") || field.equals("REVERSE"))) {
        super.visitFieldInsn(opcode, owner, field, type);
        return;
      }
      Bridge.START_VALUE.call(mv, field);
      if (type.equals("Z")) {
        mv.visitInsn(Opcodes.L2I);
      }
    }

    @Override
    public void visitMethodInsn(
        int opcode, String owner, String method, String type, boolean isInterface) {
      if (isInterface && method.equals("getUptime")) {
        mv.visitInsn(Opcodes.POP);
        Bridge.START_VALUE.call(mv, method);
      } else if (owner.equals("java/time/Instant") && method.equals("now")) {
        mv.visitInsn(Opcodes.LCONST_0);
        mv.visitMethodInsn(opcode, "java/lang/System", "nanoTime", "()J", false);
        mv.visitMethodInsn(opcode, owner, "ofEpochSecond", "(JJ)Ljava/time/Instant;", false);
      } else {
        super.visitMethodInsn(opcode, owner, method, type, isInterface);
      }
    }
  }
}
