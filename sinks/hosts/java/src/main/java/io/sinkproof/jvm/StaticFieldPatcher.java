package io.sinkproof.jvm;

import static org.objectweb.asm.Opcodes.ACC_ENUM;
import static org.objectweb.asm.Opcodes.ACC_FINAL;
import static org.objectweb.asm.Opcodes.ACC_INTERFACE;
import static org.objectweb.asm.Opcodes.ACC_PRIVATE;
import static org.objectweb.asm.Opcodes.ACC_STATIC;
import static org.objectweb.asm.Opcodes.ACC_SYNTHETIC;
import static org.objectweb.asm.Opcodes.ASM9;
import static org.objectweb.asm.Opcodes.GETSTATIC;
import static org.objectweb.asm.Opcodes.INVOKESTATIC;
import static org.objectweb.asm.Opcodes.PUTSTATIC;
import static org.objectweb.asm.Opcodes.RETURN;
import static org.objectweb.asm.Opcodes.V1_5;

import io.sinkproof.jvm.quirks.ProtobufQuirks;
import java.lang.instrument.ClassFileTransformer;
import java.net.URL;
import java.security.ProtectionDomain;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.FieldVisitor;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Type;

/**
 * Prepares the sink's own classes for {@link StaticFields}: those in the directories of the class
 * path, and those in the jar of the class under test that share the first two parts of its package,
 * since that jar may hold libraries too. Their static fields lose {@code final}, their
 * initializer becomes a method, and each use of such a field is announced. Their methods also get
 * the points of {@link Preemption}.
 */
final class StaticFieldPatcher implements ClassFileTransformer {
  private static final ClassLoader CLASS_PATH = ClassLoader.getSystemClassLoader();
  private static final Set<String> PATCHED = ConcurrentHashMap.newKeySet();

  private static final String[] NEVER_OWN = {"java/", "io/sinkproof/"};

  private final Map<String, Boolean> own = new ConcurrentHashMap<>();
  private final String ownJar;
  private final String ownPackage;

  StaticFieldPatcher(String classUnderTest) {
    String name = classUnderTest.replace('.', '/');
    String place = placeOf(name);
    ownJar = place.startsWith("jar:") ? place.substring(0, place.lastIndexOf("!/") + 2) : null;
    String[] parts = name.split("/");
    ownPackage = parts.length > 2 ? parts[0] + "/" + parts[1] + "/" : name.replaceAll("[^/]*$", "");
  }

  static boolean isPatched(Class<?> type) {
    return type.getClassLoader() == CLASS_PATH && PATCHED.contains(Type.getInternalName(type));
  }

  private static String placeOf(String name) {
    URL url = CLASS_PATH.getResource(name + ".class");
    return url == null ? "" : url.toString();
  }

  private boolean isOwn(String name) {
    for (String prefix : NEVER_OWN) {
      if (name.startsWith(prefix)) {
        return false;
      }
    }
    Boolean known = own.get(name);
    if (known == null) {
      String place = placeOf(name);
      boolean isInJar = ownJar != null && place.startsWith(ownJar) && name.startsWith(ownPackage);
      known = isInJar || place.startsWith("file:");
      own.put(name, known);
    }
    return known;
  }

  @Override
  public byte[] transform(
      ClassLoader loader, String name, Class<?> old, ProtectionDomain domain, byte[] bytes) {
    if (loader != CLASS_PATH || name == null || !mayBeOwn(name, domain) || !isOwn(name)) {
      return null;
    }
    ClassReader reader = new ClassReader(bytes);
    if (reader.readUnsignedShort(6) < V1_5) {
      return null; // Its code cannot name a class as a constant.
    }
    Survey survey = new Survey();
    reader.accept(survey, ClassReader.SKIP_CODE);
    boolean resets = survey.hasVariables && !survey.mustStay;
    ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
    reader.accept(new Patch(writer, name, resets), 0);
    if (resets) {
      PATCHED.add(name);
    }
    return writer.toByteArray();
  }

  /** Spares the classes of libraries a search of the class path. */
  private boolean mayBeOwn(String name, ProtectionDomain domain) {
    if (domain == null || domain.getCodeSource() == null) {
      return false;
    }
    return domain.getCodeSource().getLocation().getPath().endsWith("/")
        || ownJar != null && name.startsWith(ownPackage);
  }

  private static boolean isVariable(int access, Object constant) {
    return (access & ACC_STATIC) != 0 && constant == null;
  }

  private static final class Survey extends ClassVisitor {
    private boolean hasVariables;
    private boolean mustStay;

    Survey() {
      super(ASM9);
    }

    @Override
    public void visit(
        int version, int access, String name, String signature, String parent, String[] others) {
      mustStay = (access & (ACC_ENUM | ACC_INTERFACE | ACC_SYNTHETIC)) != 0;
      mustStay |= parent != null && ProtobufQuirks.isGeneratedSubclassOf(parent);
    }

    @Override
    public FieldVisitor visitField(
        int access, String name, String type, String signature, Object constant) {
      if (isVariable(access, constant)) {
        hasVariables |= (access & ACC_SYNTHETIC) == 0;
        // Serialization reads these two only if they are final.
        mustStay |= name.equals("serialPersistentFields") || name.equals("serialVersionUID");
        mustStay |= ProtobufQuirks.isGeneratedField(name, type);
      }
      return null;
    }
  }

  private final class Patch extends ClassVisitor {
    private static final int HIDDEN = ACC_PRIVATE | ACC_STATIC | ACC_SYNTHETIC;

    private final String self;
    private final boolean resets;
    private boolean hasInitializer;

    Patch(ClassWriter writer, String self, boolean resets) {
      super(ASM9, writer);
      this.self = self;
      this.resets = resets;
    }

    @Override
    public FieldVisitor visitField(
        int access, String name, String type, String signature, Object constant) {
      int changed = resets && isVariable(access, constant) ? access & ~ACC_FINAL : access;
      return super.visitField(changed, name, type, signature, constant);
    }

    @Override
    public MethodVisitor visitMethod(
        int access, String name, String type, String signature, String[] thrown) {
      boolean moves = resets && name.equals("<clinit>");
      hasInitializer |= moves;
      MethodVisitor code =
          moves
              ? super.visitMethod(HIDDEN, StaticFields.INITIALIZER, type, null, null)
              : super.visitMethod(access, name, type, signature, thrown);
      return new MethodVisitor(ASM9, Preemption.addPoints(name, code)) {
        @Override
        public void visitFieldInsn(int opcode, String owner, String field, String fieldType) {
          boolean isProbe = field.startsWith("$jacoco");
          if ((opcode == GETSTATIC || opcode == PUTSTATIC) && !isProbe && isOwn(owner)) {
            visitLdcInsn(Type.getObjectType(owner));
            String fields = Type.getInternalName(StaticFields.class);
            visitMethodInsn(INVOKESTATIC, fields, "use", "(Ljava/lang/Class;)V", false);
          }
          super.visitFieldInsn(opcode, owner, field, fieldType);
        }
      };
    }

    @Override
    public void visitEnd() {
      if (resets) {
        MethodVisitor code =
            hasInitializer
                ? super.visitMethod(ACC_STATIC, "<clinit>", "()V", null, null)
                : super.visitMethod(HIDDEN, StaticFields.INITIALIZER, "()V", null, null);
        code.visitCode();
        if (hasInitializer) {
          code.visitMethodInsn(INVOKESTATIC, self, StaticFields.INITIALIZER, "()V", false);
        }
        code.visitInsn(RETURN);
        code.visitMaxs(0, 0);
        code.visitEnd();
      }
      super.visitEnd();
    }
  }
}
