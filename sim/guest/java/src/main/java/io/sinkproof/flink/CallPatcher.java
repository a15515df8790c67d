package io.sinkproof.flink;

import static org.objectweb.asm.Opcodes.ASM9;
import static org.objectweb.asm.Opcodes.INVOKESPECIAL;
import static org.objectweb.asm.Opcodes.INVOKESTATIC;

import java.lang.instrument.ClassFileTransformer;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.security.ProtectionDomain;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Type;

/**
 * Makes some classes of Flink and gRPC call through {@link Calls}, {@link TaskCalls} or {@link
 * ClassLookups}. It also removes their finalizers, which would run at times that no seed decides.
 * The user's code is not changed.
 */
final class CallPatcher implements ClassFileTransformer {
  private final String prefix;
  private final Pattern callers;
  private final String target;
  private final Set<String> replacements = new HashSet<>();

  CallPatcher(Class<?> target, String prefix, String... callers) {
    this.prefix = prefix;
    this.callers = Pattern.compile(prefix + "(" + String.join("|", callers) + ")");
    this.target = Type.getInternalName(target);
    for (Method method : target.getDeclaredMethods()) {
      if (Modifier.isPublic(method.getModifiers())) {
        replacements.add(method.getName() + Type.getMethodDescriptor(method));
      }
    }
  }

  @Override
  public byte[] transform(
      ClassLoader loader, String name, Class<?> owner, ProtectionDomain domain, byte[] bytes) {
    boolean isOfClassPath = name != null && loader == CallPatcher.class.getClassLoader();
    return isOfClassPath ? patch(name, bytes, new HashSet<>()) : null;
  }

  /** Returns null for a class that is no caller. Adds the methods whose calls it redirects. */
  byte[] patch(String name, byte[] bytes, Set<String> redirected) {
    if (!name.startsWith(prefix) || !callers.matcher(name).matches()) {
      return null;
    }
    ClassWriter writer = new ClassWriter(0);
    ClassVisitor visitor =
        new ClassVisitor(ASM9, writer) {
          @Override
          public MethodVisitor visitMethod(
              int access, String method, String type, String signature, String[] thrown) {
            if (method.equals("finalize")) {
              return null;
            }
            MethodVisitor code = super.visitMethod(access, method, type, signature, thrown);
            return new Redirector(code, redirected);
          }
        };
    new ClassReader(bytes).accept(visitor, 0);
    return writer.toByteArray();
  }

  private final class Redirector extends MethodVisitor {
    private final Set<String> redirected;

    Redirector(MethodVisitor code, Set<String> redirected) {
      super(ASM9, code);
      this.redirected = redirected;
    }

    @Override
    public void visitMethodInsn(
        int opcode, String owner, String method, String type, boolean isInterface) {
      String asStatic = opcode == INVOKESTATIC ? type : "(L" + owner + ";" + type.substring(1);
      if (opcode != INVOKESPECIAL && replacements.contains(method + asStatic)) {
        mv.visitMethodInsn(INVOKESTATIC, target, method, asStatic, false);
        redirected.add(method);
      } else {
        mv.visitMethodInsn(opcode, owner, method, type, isInterface);
      }
    }
  }
}
