package io.sinkproof.jvm;

import static org.objectweb.asm.Opcodes.ACC_PUBLIC;
import static org.objectweb.asm.Opcodes.ACC_STATIC;
import static org.objectweb.asm.Opcodes.ALOAD;
import static org.objectweb.asm.Opcodes.ASM9;
import static org.objectweb.asm.Opcodes.ASTORE;
import static org.objectweb.asm.Opcodes.CHECKCAST;
import static org.objectweb.asm.Opcodes.GETSTATIC;
import static org.objectweb.asm.Opcodes.INVOKEINTERFACE;
import static org.objectweb.asm.Opcodes.V17;

import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.lang.invoke.MethodHandles;
import java.net.Socket;
import java.security.ProtectionDomain;
import java.util.Random;
import java.util.function.Function;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Type;

/**
 * Passes addresses through {@link Routes} where a client names them on its caller's thread. Where
 * gRPC connects is too late, because all operators share its I/O threads; and HttpURLConnection
 * keeps its connections in a static cache, by port.
 */
final class RoutePatcher implements ClassFileTransformer {
  private static final String BRIDGE = "java/util/SinkproofRoutes";
  private static final String FUNCTION = "java/util/function/Function";

  /** Methods whose first argument is an address. A shaded copy of a class has a longer name. */
  private record Site(String classEnding, String methodStart) {}

  private static final Site[] SITES = {
    new Site("io/grpc/internal/ManagedChannelImplBuilder", "<init>(Ljava/lang/String;"),
    new Site("sun/net/www/protocol/https/Handler", "openConnection(Ljava/net/URL;Ljava/net/Proxy;"),
    new Site("java/net/Socket", "connect(Ljava/net/SocketAddress;I"),
  };

  private RoutePatcher() {}

  /** Does nothing without {@code --tls}. The agent must have opened java.util. */
  static void install(Instrumentation jvm)
      throws ReflectiveOperationException, UnmodifiableClassException {
    if (!"check".equals(System.getenv("SINKPROOF_TLS"))) {
      return;
    }
    ClassWriter writer = new ClassWriter(0);
    writer.visit(V17, ACC_PUBLIC, BRIDGE, null, "java/lang/Object", null);
    writer.visitField(ACC_PUBLIC | ACC_STATIC, "route", "L" + FUNCTION + ";", null, null);
    MethodHandles.privateLookupIn(Random.class, MethodHandles.lookup())
        .defineClass(writer.toByteArray())
        .getField("route")
        .set(null, (Function<Object, Object>) Routes::route);
    jvm.addTransformer(new RoutePatcher(), true);
    jvm.retransformClasses(Socket.class, Class.forName("sun.net.www.protocol.https.Handler"));
  }

  @Override
  public byte[] transform(
      ClassLoader loader, String name, Class<?> owner, ProtectionDomain domain, byte[] bytes) {
    for (Site site : SITES) {
      if (name != null && name.endsWith(site.classEnding())) {
        return patched(site, bytes);
      }
    }
    return null;
  }

  private static byte[] patched(Site site, byte[] bytes) {
    return new MethodPatch() {
      @Override
      protected MethodVisitor patch(MethodVisitor code, int access, String method, String type) {
        return (method + type).startsWith(site.methodStart())
            ? new Router(code, Type.getArgumentTypes(type)[0])
            : code;
      }
    }.apply(bytes);
  }

  /** Inserts {@code address = (TYPE) Routes.route(address)}. */
  private static final class Router extends MethodVisitor {
    private final Type type;

    Router(MethodVisitor code, Type type) {
      super(ASM9, code);
      this.type = type;
    }

    @Override
    public void visitCode() {
      super.visitCode();
      mv.visitFieldInsn(GETSTATIC, BRIDGE, "route", "L" + FUNCTION + ";");
      mv.visitVarInsn(ALOAD, 1);
      mv.visitMethodInsn(
          INVOKEINTERFACE, FUNCTION, "apply", "(Ljava/lang/Object;)Ljava/lang/Object;", true);
      mv.visitTypeInsn(CHECKCAST, type.getInternalName());
      mv.visitVarInsn(ASTORE, 1);
    }
  }
}
