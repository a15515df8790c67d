package io.sinkproof.jvm;

import static org.objectweb.asm.Opcodes.ASM9;
import static org.objectweb.asm.Opcodes.GETSTATIC;
import static org.objectweb.asm.Opcodes.INVOKEINTERFACE;
import static org.objectweb.asm.Opcodes.SWAP;

import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.nio.channels.SelectionKey;
import java.security.ProtectionDomain;
import java.util.HashMap;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodVisitor;

/**
 * Makes the order of HashMap, HashSet and ConcurrentHashMap follow the run's seed where the keys
 * have no hashCode of their own. The JVM's identity hashes depend on all that ran before. Only
 * classes outside the JDK are affected, since the JDK's own objects are already in maps. The
 * hashCode of their enums is replaced too, because other keys, such as Flink's rows, build on it.
 */
final class IdentityHashes implements ClassFileTransformer {
  static final String FUNCTION = "java/util/function/ToIntFunction";

  private static final ClassLoader PLATFORM = ClassLoader.getPlatformClassLoader();
  private static final Map<Object, Integer> DRAWN = new WeakHashMap<>();

  private static boolean coversSelectors;

  private IdentityHashes() {}

  /** A server takes its ready connections from a HashSet, in the order of their keys' hashes. */
  static void coverSelectors() throws ClassNotFoundException {
    Class.forName(SelectionKey.class.getName()); // Loading it later would use these maps.
    coversSelectors = true;
  }

  /** The agent's bridge must lead to {@link #of}. */
  static void install(Instrumentation jvm) throws UnmodifiableClassException {
    IdentityHashes patcher = new IdentityHashes();
    of(patcher); // Loads the classes that it needs, since loading uses these maps.
    jvm.addTransformer(patcher, true);
    jvm.retransformClasses(HashMap.class, ConcurrentHashMap.class, Enum.class);
    jvm.removeTransformer(patcher);
  }

  /** Returns what the maps use in place of the key's hashCode. */
  static int of(Object key) {
    if (key instanceof String text) {
      return text.hashCode();
    }
    ClassLoader loader = key.getClass().getClassLoader();
    boolean isOutsideJdk = loader != null && loader != PLATFORM;
    if (key instanceof Enum<?> constant) {
      return isOutsideJdk ? constant.name().hashCode() : System.identityHashCode(key);
    }
    int hash = key.hashCode();
    boolean isNew = isOutsideJdk || coversSelectors && key instanceof SelectionKey;
    return isNew && hash == System.identityHashCode(key) ? drawn(key) : hash;
  }

  static synchronized boolean hasDrawn(Object key) {
    return DRAWN.containsKey(key);
  }

  private static synchronized int drawn(Object key) {
    Integer hash = DRAWN.get(key);
    if (hash == null) {
      // The name of a lambda's class has an address in it, which that of its nest has not.
      hash = (int) Seeds.nextFor("hash of " + key.getClass().getNestHost().getName());
      DRAWN.put(key, hash);
    }
    return hash;
  }

  @Override
  public byte[] transform(
      ClassLoader loader, String name, Class<?> owner, ProtectionDomain domain, byte[] bytes) {
    if (owner != HashMap.class && owner != ConcurrentHashMap.class && owner != Enum.class) {
      return null;
    }
    ClassReader reader = new ClassReader(bytes);
    ClassWriter writer = new ClassWriter(reader, 0);
    ClassVisitor visitor =
        new ClassVisitor(ASM9, writer) {
          @Override
          public MethodVisitor visitMethod(
              int access, String method, String type, String signature, String[] thrown) {
            MethodVisitor code = super.visitMethod(access, method, type, signature, thrown);
            // A map hashes the keys that it is given, and those that it deserializes.
            boolean getsKey = type.startsWith("(Ljava/lang/Object;") || method.equals("readObject");
            boolean hashes = owner == Enum.class ? method.equals("hashCode") : getsKey;
            return hashes ? new Redirector(code, owner == Enum.class) : code;
          }
        };
    reader.accept(visitor, 0);
    return writer.toByteArray();
  }

  /** Replaces {@code key.hashCode()} with {@code IdentityHashes.of(key)}. */
  private static final class Redirector extends MethodVisitor {
    private final boolean isEnum;

    Redirector(MethodVisitor code, boolean isEnum) {
      super(ASM9, code);
      this.isEnum = isEnum;
    }

    @Override
    public void visitMaxs(int stack, int locals) {
      super.visitMaxs(stack + 1, locals);
    }

    @Override
    public void visitMethodInsn(
        int opcode, String owner, String method, String type, boolean isInterface) {
      // Enum.hashCode calls one or the other, depending on the JDK.
      boolean isIdentity = isEnum && method.equals("identityHashCode");
      if (!isIdentity && !(owner.equals("java/lang/Object") && method.equals("hashCode"))) {
        super.visitMethodInsn(opcode, owner, method, type, isInterface);
        return;
      }
      mv.visitFieldInsn(GETSTATIC, Agent.BRIDGE, "hash", "L" + FUNCTION + ";");
      mv.visitInsn(SWAP);
      mv.visitMethodInsn(INVOKEINTERFACE, FUNCTION, "applyAsInt", "(Ljava/lang/Object;)I", true);
    }
  }
}
