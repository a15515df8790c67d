package io.sinkproof.jvm;

import java.lang.StackWalker.StackFrame;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.net.Socket;
import java.security.ProtectionDomain;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Consumer;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/** Tells sinkproof which lines of the sink's own code write to a socket or begin a gRPC call. */
final class CallSites implements ClassFileTransformer {
  private static final String SOCKET_STREAM = "java/net/Socket$SocketOutputStream";

  /** A shaded copy has a longer name. */
  private static final String CHANNEL = "io/grpc/internal/ManagedChannelImpl";

  private static final StackWalker WALKER =
      StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

  private static volatile Consumer<Map<String, Object>> replies;

  private CallSites() {}

  static void install(Instrumentation jvm) {
    try {
      Class<?> stream = Class.forName(SOCKET_STREAM.replace('/', '.'));
      stream.getDeclaredField("parent");
      jvm.addTransformer(new CallSites(), true);
      jvm.retransformClasses(stream);
    } catch (ReflectiveOperationException | UnmodifiableClassException e) {
      return; // With this JDK, the checklist shows no lines and tells calls apart without them.
    }
  }

  /** Begins to report. */
  static void connect(Consumer<Map<String, Object>> newReplies) {
    replies = newReplies;
  }

  /** Called by patched code, with a socket or the descriptor of a gRPC method. */
  static void see(Object target) {
    String code = replies == null ? "" : ownLines();
    if (code.isEmpty()) {
      return;
    }
    replies.accept(
        target instanceof Socket socket
            ? Map.of("op", "call_site", "code", code, "port", socket.getLocalPort())
            : Map.of("op", "call_site", "code", code, "method", methodOf(target)));
  }

  private static String methodOf(Object descriptor) {
    try {
      String name = "" + descriptor.getClass().getMethod("getFullMethodName").invoke(descriptor);
      return name.substring(name.lastIndexOf('/') + 1);
    } catch (ReflectiveOperationException e) {
      return "";
    }
  }

  /** The innermost line comes first. Recursion adds nothing. */
  private static String ownLines() {
    StringJoiner text = new StringJoiner(" < ");
    Set<String> seen = new HashSet<>();
    String last = "";
    for (StackFrame frame : WALKER.walk(all -> all.filter(CallSites::isOwn).toList())) {
      String file = frame.getFileName() != null ? frame.getFileName() : frame.getClassName();
      String line = frame.getLineNumber() > 0 ? "" + frame.getLineNumber() : frame.getMethodName();
      if (seen.add(file + ":" + line)) {
        text.add(file.equals(last) ? line : file + ":" + line);
        last = file;
      }
    }
    return text.toString();
  }

  private static boolean isOwn(StackFrame frame) {
    Class<?> type = frame.getDeclaringClass();
    return type.getClassLoader() != null && StaticFieldPatcher.isOwn(type);
  }

  @Override
  public byte[] transform(
      ClassLoader loader, String name, Class<?> old, ProtectionDomain domain, byte[] bytes) {
    boolean isSocket = SOCKET_STREAM.equals(name);
    if (!isSocket && (name == null || !name.endsWith(CHANNEL))) {
      return null;
    }
    return new MethodPatch() {
      @Override
      protected MethodVisitor patch(MethodVisitor code, int access, String method, String type) {
        boolean sends = method.concat(type).startsWith(isSocket ? "write([BII" : "newCall(");
        return sends ? new Reporter(code, isSocket) : code;
      }
    }.apply(bytes);
  }

  /** Inserts {@code see(this.parent)} or {@code see(method)}. */
  private static final class Reporter extends MethodVisitor {
    private final boolean isSocket;

    Reporter(MethodVisitor code, boolean isSocket) {
      super(Opcodes.ASM9, code);
      this.isSocket = isSocket;
    }

    @Override
    public void visitCode() {
      super.visitCode();
      mv.visitVarInsn(Opcodes.ALOAD, isSocket ? 0 : 1);
      if (isSocket) {
        mv.visitFieldInsn(Opcodes.GETFIELD, SOCKET_STREAM, "parent", "Ljava/net/Socket;");
      }
      Bridge.CALL_SITE.callOnTop(mv);
    }
  }
}
