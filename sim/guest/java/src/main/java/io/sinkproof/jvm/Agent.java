package io.sinkproof.jvm;

import static org.objectweb.asm.Opcodes.ACC_PUBLIC;
import static org.objectweb.asm.Opcodes.ACC_STATIC;
import static org.objectweb.asm.Opcodes.ALOAD;
import static org.objectweb.asm.Opcodes.ASM9;
import static org.objectweb.asm.Opcodes.ASTORE;
import static org.objectweb.asm.Opcodes.DUP;
import static org.objectweb.asm.Opcodes.F_SAME;
import static org.objectweb.asm.Opcodes.GETFIELD;
import static org.objectweb.asm.Opcodes.GETSTATIC;
import static org.objectweb.asm.Opcodes.ICONST_0;
import static org.objectweb.asm.Opcodes.IFNE;
import static org.objectweb.asm.Opcodes.IFNULL;
import static org.objectweb.asm.Opcodes.ILOAD;
import static org.objectweb.asm.Opcodes.INEG;
import static org.objectweb.asm.Opcodes.INVOKEINTERFACE;
import static org.objectweb.asm.Opcodes.INVOKESTATIC;
import static org.objectweb.asm.Opcodes.INVOKEVIRTUAL;
import static org.objectweb.asm.Opcodes.IRETURN;
import static org.objectweb.asm.Opcodes.L2I;
import static org.objectweb.asm.Opcodes.LCMP;
import static org.objectweb.asm.Opcodes.LCONST_0;
import static org.objectweb.asm.Opcodes.LCONST_1;
import static org.objectweb.asm.Opcodes.LLOAD;
import static org.objectweb.asm.Opcodes.LSTORE;
import static org.objectweb.asm.Opcodes.LUSHR;
import static org.objectweb.asm.Opcodes.POP;
import static org.objectweb.asm.Opcodes.POP2;
import static org.objectweb.asm.Opcodes.PUTFIELD;
import static org.objectweb.asm.Opcodes.RETURN;
import static org.objectweb.asm.Opcodes.SWAP;
import static org.objectweb.asm.Opcodes.V17;

import io.sinkproof.jvm.quirks.BigQueryQuirks;
import io.sinkproof.jvm.quirks.BigtableQuirks;
import io.sinkproof.jvm.quirks.CaffeineQuirks;
import io.sinkproof.jvm.quirks.KafkaBackoff;
import io.sinkproof.jvm.quirks.KafkaMetricTimer;
import io.sinkproof.jvm.quirks.PeriodicTasks;
import io.sinkproof.jvm.quirks.SpannerQuirks;
import io.sinkproof.jvm.quirks.SpringQuirks;
import io.sinkproof.jvm.quirks.TrustStoreQuirks;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.invoke.MethodHandles;
import java.net.InetSocketAddress;
import java.security.ProtectionDomain;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.AbstractQueuedSynchronizer.ConditionObject;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.ToIntFunction;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;

/**
 * Makes the JDK's unseeded random generators draw from {@link Seeds}. Seeding them once would not
 * do, because generators in static fields outlive a run. A generator that the sink seeds is left
 * alone. It also has new sockets reported to {@link Connections}.
 */
public final class Agent {
  /** A generated class in java.base, through which the JDK's classes can reach Seeds. */
  static final String BRIDGE = "java/util/SinkproofBridge";

  private static final String SUPPLIER = "java/util/function/LongSupplier";
  private static final String CONSUMER = "java/util/function/Consumer";
  private static final String ATOMIC_LONG = "java/util/concurrent/atomic/AtomicLong";
  private static final String TIME_UNIT = "java/util/concurrent/TimeUnit";
  private static final String AWAIT = "await(JL" + TIME_UNIT + ";)Z";
  private static final String REGISTER = "register(Ljava/lang/Object;)V";
  private static final String NEXT_BYTES_WITH =
      "nextBytes([BLjava/security/SecureRandomParameters;)V";
  private static final String CONNECT =
      "connect(Ljava/net/ProtocolFamily;Ljava/io/FileDescriptor;Ljava/net/InetAddress;I)I";

  /** Marks an unseeded Random. Its real states have 48 bits, and setSeed removes the mark. */
  private static final long UNSEEDED = -1;

  private static final long ODD_GAMMA = 0x9E3779B97F4A7C15L;

  /** Code to insert at the start of a method, or before each of its returns. */
  private record Patch(
      Class<?> owner, String method, boolean atStart, Consumer<MethodVisitor> code) {}

  private static Instrumentation instrumentation;

  private Agent() {}

  /**
   * Called by the JVM. If a patch does not apply to this JDK, the JVM does not start. The argument
   * {@code offline} is for programs under {@code serve}, and only keeps Google's clients from
   * calling other hosts. With {@code worker}, no host sends a seed, so it comes from the shim.
   */
  public static void premain(String arguments, Instrumentation jvm) throws Exception {
    jvm.addTransformer(new BigtableQuirks());
    jvm.addTransformer(new SpannerQuirks());
    if ("offline".equals(arguments)) {
      return;
    }
    if (!"worker".equals(arguments)) {
      patch(jvm);
      return;
    }
    String stem = ClassArchive.prepare(jvm);
    jvm.addTransformer(new KafkaBackoff());
    jvm.addTransformer(new SpringQuirks());
    WorkerCalls.install(jvm);
    patch(jvm);
    IdentityHashes.coverSelectors();
    jvm.addTransformer(new PeriodicTasks(PeriodicTasks.OF_WORKERS));
    ForkServer.serveIfWanted(jvm, stem);
    Seeds.restartFromShim();
    WorkerLines.install(jvm);
    if (StopPatcher.IS_WANTED) {
      jvm.addTransformer(new StopPatcher());
    }
  }

  private static void patch(Instrumentation jvm) throws Exception {
    instrumentation = jvm;
    Seeds.nextOnThread(); // Loads the classes that a draw needs before drawing can recurse.
    defineBridge(jvm);
    Bridge.define();
    IdentityHashes.install(jvm);
    RoutePatcher.install(jvm);
    jvm.addTransformer(new BigQueryQuirks());
    jvm.addTransformer(new CaffeineQuirks());
    jvm.addTransformer(new DefaultGenerators());
    jvm.addTransformer(new PeriodicTasks(PeriodicTasks.WATCHDOGS));
    jvm.addTransformer(new KafkaMetricTimer());
    jvm.addTransformer(new Signatures());
    jvm.addTransformer(new TrustStoreQuirks());
    Class<?> stream = Class.forName("java.util.stream.AbstractPipeline");
    Class<?> net = Class.forName("sun.nio.ch.Net", false, null);
    Class<?> finalizer = Class.forName("java.lang.ref.Finalizer");
    Patcher patcher =
        new Patcher(
            List.of(
                new Patch(Random.class, "<init>()V", false, Agent::markUnseeded),
                new Patch(Random.class, "next(I)I", true, Agent::drawIfUnseeded),
                new Patch(ThreadLocalRandom.class, "nextSeed()J", false, Agent::replaceResult),
                new Patch(SplittableRandom.class, "<init>()V", false, Agent::seedSplittable),
                new Patch(ConditionObject.class, AWAIT, true, Agent::lengthenEmptyWait),
                new Patch(stream, "isParallel()Z", false, Agent::returnFalse),
                new Patch(net, CONNECT, false, Agent::reportConnection),
                new Patch(finalizer, REGISTER, true, Agent::returnOutsideJdk),
                new Patch(SecureRandom.class, "nextBytes([B)V", false, Agent::fillArgument),
                new Patch(SecureRandom.class, NEXT_BYTES_WITH, false, Agent::fillArgument),
                new Patch(SecureRandom.class, "generateSeed(I)[B", false, Agent::fillResult)));
    jvm.addTransformer(patcher, true);
    jvm.retransformClasses(
        Random.class,
        ThreadLocalRandom.class,
        SplittableRandom.class,
        SecureRandom.class,
        ConditionObject.class,
        stream,
        net,
        finalizer);
    jvm.removeTransformer(patcher);
    if (!patcher.pending.isEmpty()) {
      Patch patch = patcher.pending.get(0);
      throw new IllegalStateException(
          "sinkproof does not support Java %s: it cannot patch %s.%s"
              .formatted(Runtime.version(), patch.owner().getName(), patch.method()));
    }
  }

  /** Returns null if the JVM was started without the agent. */
  public static Instrumentation instrumentation() {
    return instrumentation;
  }

  private static void defineBridge(Instrumentation jvm) throws ReflectiveOperationException {
    ClassWriter writer = new ClassWriter(0);
    writer.visit(V17, ACC_PUBLIC, BRIDGE, null, "java/lang/Object", null);
    writer.visitField(ACC_PUBLIC | ACC_STATIC, "next", "L" + SUPPLIER + ";", null, null);
    writer.visitField(ACC_PUBLIC | ACC_STATIC, "nextOnThread", "L" + SUPPLIER + ";", null, null);
    writer.visitField(ACC_PUBLIC | ACC_STATIC, "fill", "L" + CONSUMER + ";", null, null);
    writer.visitField(ACC_PUBLIC | ACC_STATIC, "opened", "L" + CONSUMER + ";", null, null);
    writer.visitField(ACC_PUBLIC | ACC_STATIC, "sent", "L" + CONSUMER + ";", null, null);
    writer.visitField(
        ACC_PUBLIC | ACC_STATIC, "hash", "L" + IdentityHashes.FUNCTION + ";", null, null);
    Map<String, Set<Module>> opens = Map.of("java.util", Set.of(Agent.class.getModule()));
    jvm.redefineModule(Random.class.getModule(), Set.of(), Map.of(), opens, Set.of(), Map.of());
    Class<?> bridge =
        MethodHandles.privateLookupIn(Random.class, MethodHandles.lookup())
            .defineClass(writer.toByteArray());
    bridge.getField("next").set(null, (LongSupplier) Seeds::next);
    bridge.getField("nextOnThread").set(null, (LongSupplier) Seeds::nextOnThread);
    bridge.getField("fill").set(null, (Consumer<byte[]>) Seeds::fill);
    bridge.getField("opened").set(null, (Consumer<InetSocketAddress>) Connections::opened);
    bridge.getField("sent").set(null, (Consumer<Object>) WorkerCalls::jdkHttp);
    bridge.getField("hash").set(null, (ToIntFunction<Object>) IdentityHashes::of);
  }

  static void draw(MethodVisitor code, String source) {
    code.visitFieldInsn(GETSTATIC, BRIDGE, source, "L" + SUPPLIER + ";");
    code.visitMethodInsn(INVOKEINTERFACE, SUPPLIER, "getAsLong", "()J", true);
  }

  /** Inserts {@code WorkerCalls.jdkHttp(request)}. */
  static void reportRequest(MethodVisitor code) {
    code.visitFieldInsn(GETSTATIC, BRIDGE, "sent", "L" + CONSUMER + ";");
    code.visitVarInsn(ALOAD, 1);
    code.visitMethodInsn(INVOKEINTERFACE, CONSUMER, "accept", "(Ljava/lang/Object;)V", true);
  }

  private static void loadRandomState(MethodVisitor code) {
    code.visitVarInsn(ALOAD, 0);
    code.visitFieldInsn(GETFIELD, "java/util/Random", "seed", "L" + ATOMIC_LONG + ";");
  }

  /** Inserts {@code seed.set(UNSEEDED)}. */
  private static void markUnseeded(MethodVisitor code) {
    loadRandomState(code);
    code.visitLdcInsn(UNSEEDED);
    code.visitMethodInsn(INVOKEVIRTUAL, ATOMIC_LONG, "set", "(J)V", false);
  }

  /** Inserts {@code if (seed.get() == UNSEEDED) return (int) (Seeds.next() >>> -bits)}. */
  private static void drawIfUnseeded(MethodVisitor code) {
    Label seeded = new Label();
    loadRandomState(code);
    code.visitMethodInsn(INVOKEVIRTUAL, ATOMIC_LONG, "get", "()J", false);
    code.visitLdcInsn(UNSEEDED);
    code.visitInsn(LCMP);
    code.visitJumpInsn(IFNE, seeded);
    draw(code, "next");
    code.visitVarInsn(ILOAD, 1);
    code.visitInsn(INEG);
    code.visitInsn(LUSHR);
    code.visitInsn(L2I);
    code.visitInsn(IRETURN);
    code.visitLabel(seeded);
    code.visitFrame(F_SAME, 0, null, 0, null);
  }

  private static void replaceResult(MethodVisitor code) {
    code.visitInsn(POP2);
    draw(code, "nextOnThread");
  }

  /**
   * Inserts {@code if (time == 0) { time = 1; unit = MILLISECONDS; }}. Kafka Streams repeats such a
   * wait until the clock has moved, and the shim ends a busy wait at a point that varies.
   */
  private static void lengthenEmptyWait(MethodVisitor code) {
    Label waits = new Label();
    code.visitVarInsn(LLOAD, 1);
    code.visitInsn(LCONST_0);
    code.visitInsn(LCMP);
    code.visitJumpInsn(IFNE, waits);
    code.visitInsn(LCONST_1);
    code.visitVarInsn(LSTORE, 1);
    code.visitFieldInsn(GETSTATIC, TIME_UNIT, "MILLISECONDS", "L" + TIME_UNIT + ";");
    code.visitVarInsn(ASTORE, 3);
    code.visitLabel(waits);
    code.visitFrame(F_SAME, 0, null, 0, null);
  }

  /** The common pool's queues depend on earlier runs, so a stream stays on its caller's thread. */
  private static void returnFalse(MethodVisitor code) {
    code.visitInsn(POP);
    code.visitInsn(ICONST_0);
  }

  /**
   * Inserts {@code if (finalizee.getClass().getClassLoader() != null) return}. A finalizer that
   * closes a stream would send requests whenever garbage is collected, even in a later run.
   */
  private static void returnOutsideJdk(MethodVisitor code) {
    Label ofJdk = new Label();
    code.visitVarInsn(ALOAD, 0);
    code.visitMethodInsn(
        INVOKEVIRTUAL, "java/lang/Object", "getClass", "()Ljava/lang/Class;", false);
    code.visitMethodInsn(
        INVOKEVIRTUAL, "java/lang/Class", "getClassLoader", "()Ljava/lang/ClassLoader;", false);
    code.visitJumpInsn(IFNULL, ofJdk);
    code.visitInsn(RETURN);
    code.visitLabel(ofJdk);
    code.visitFrame(F_SAME, 0, null, 0, null);
  }

  /** Inserts {@code seed = Seeds.next(); gamma = ODD_GAMMA}. */
  private static void seedSplittable(MethodVisitor code) {
    code.visitVarInsn(ALOAD, 0);
    draw(code, "next");
    code.visitFieldInsn(PUTFIELD, "java/util/SplittableRandom", "seed", "J");
    code.visitVarInsn(ALOAD, 0);
    code.visitLdcInsn(ODD_GAMMA);
    code.visitFieldInsn(PUTFIELD, "java/util/SplittableRandom", "gamma", "J");
  }

  /** Inserts {@code Seeds.fill(bytes)}. */
  private static void fillArgument(MethodVisitor code) {
    code.visitFieldInsn(GETSTATIC, BRIDGE, "fill", "L" + CONSUMER + ";");
    code.visitVarInsn(ALOAD, 1);
    code.visitMethodInsn(INVOKEINTERFACE, CONSUMER, "accept", "(Ljava/lang/Object;)V", true);
  }

  /** Inserts {@code Seeds.fill(result)}. */
  private static void fillResult(MethodVisitor code) {
    code.visitInsn(DUP);
    code.visitFieldInsn(GETSTATIC, BRIDGE, "fill", "L" + CONSUMER + ";");
    code.visitInsn(SWAP);
    code.visitMethodInsn(INVOKEINTERFACE, CONSUMER, "accept", "(Ljava/lang/Object;)V", true);
  }

  /** Inserts {@code Connections.opened(localAddress(fd))}. */
  private static void reportConnection(MethodVisitor code) {
    code.visitFieldInsn(GETSTATIC, BRIDGE, "opened", "L" + CONSUMER + ";");
    code.visitVarInsn(ALOAD, 1);
    String type = "(Ljava/io/FileDescriptor;)Ljava/net/InetSocketAddress;";
    code.visitMethodInsn(INVOKESTATIC, "sun/nio/ch/Net", "localAddress", type, false);
    code.visitMethodInsn(INVOKEINTERFACE, CONSUMER, "accept", "(Ljava/lang/Object;)V", true);
  }

  private static final class Patcher implements ClassFileTransformer {
    private final List<Patch> pending;

    Patcher(List<Patch> patches) {
      pending = new ArrayList<>(patches);
    }

    @Override
    public byte[] transform(
        ClassLoader loader, String name, Class<?> owner, ProtectionDomain domain, byte[] bytes) {
      if (owner == null) {
        return null;
      }
      // With the reader, the writer copies the methods that are not patched without parsing them.
      ClassReader reader = new ClassReader(bytes);
      ClassWriter writer = new ClassWriter(reader, ClassWriter.COMPUTE_MAXS);
      ClassVisitor visitor =
          new ClassVisitor(ASM9, writer) {
            @Override
            public MethodVisitor visitMethod(
                int access, String method, String type, String signature, String[] thrown) {
              MethodVisitor code = super.visitMethod(access, method, type, signature, thrown);
              return patched(owner, method + type, code);
            }
          };
      reader.accept(visitor, 0);
      return writer.toByteArray();
    }

    private MethodVisitor patched(Class<?> owner, String method, MethodVisitor code) {
      for (Patch patch : pending) {
        if (patch.owner() == owner && patch.method().equals(method)) {
          pending.remove(patch);
          return new Inserter(patch, code);
        }
      }
      return code;
    }
  }

  private static final class Inserter extends MethodVisitor {
    private final Patch patch;

    Inserter(Patch patch, MethodVisitor code) {
      super(ASM9, code);
      this.patch = patch;
    }

    @Override
    public void visitCode() {
      super.visitCode();
      if (patch.atStart()) {
        patch.code().accept(mv);
      }
    }

    @Override
    public void visitInsn(int opcode) {
      if (!patch.atStart() && opcode >= IRETURN && opcode <= RETURN) {
        patch.code().accept(mv);
      }
      super.visitInsn(opcode);
    }
  }
}
