package io.sinkproof.connect;

import static org.objectweb.asm.Opcodes.ALOAD;
import static org.objectweb.asm.Opcodes.ASM9;
import static org.objectweb.asm.Opcodes.CHECKCAST;
import static org.objectweb.asm.Opcodes.DUP;
import static org.objectweb.asm.Opcodes.INVOKESTATIC;
import static org.objectweb.asm.Opcodes.NEW;

import io.sinkproof.jvm.MethodPatch;
import io.sinkproof.jvm.Refusal;
import java.io.IOException;
import java.io.InputStream;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.security.ProtectionDomain;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.objectweb.asm.MethodVisitor;

/** Puts {@link Hooks} in the places where Kafka's worker would talk to a broker. */
final class KafkaPatches implements ClassFileTransformer {
  private static final String RUNTIME = "org/apache/kafka/connect/runtime/";
  private static final String BUILDER = RUNTIME + "Worker$SinkTaskBuilder";
  private static final String LOOP = RUNTIME + "WorkerSinkTask";
  private static final String LOG = RUNTIME + "errors/LogReporter";
  private static final String LETTERS = RUNTIME + "errors/DeadLetterQueueReporter";
  private static final String CLIENTS = "org/apache/kafka/clients/";
  private static final String CONSUMER = CLIENTS + "consumer/KafkaConsumer";
  private static final String PRODUCER = CLIENTS + "producer/KafkaProducer";
  private static final String TASK = "org/apache/kafka/connect/sink/SinkTask";
  private static final String HOOKS = "io/sinkproof/connect/Hooks";
  private static final List<String> ALL =
      List.of("consumer", "observe", "report", "admin", "topics", "producer", "send", "close");
  private static final Set<String> APPLIED = ConcurrentHashMap.newKeySet();

  private KafkaPatches() {}

  static void install(Instrumentation jvm) throws IOException, Refusal {
    if (ClassLoader.getSystemResource(RUNTIME + "Worker.class") == null) {
      throw new Refusal("the class path has no connect-runtime; it needs the jars of Kafka's libs");
    }
    if (!version().matches("(3\\.9|4)\\..*")) {
      throw unsupported("allowed: 3.9 and 4");
    }
    jvm.addTransformer(new KafkaPatches());
  }

  static void verify() throws IOException, Refusal {
    for (String name : List.of(BUILDER, LOG, LETTERS)) {
      try {
        Class.forName(name.replace('/', '.'));
      } catch (ClassNotFoundException | LinkageError e) {
        throw unsupported("it cannot patch " + name);
      }
    }
    for (String hook : ALL) {
      if (!APPLIED.contains(hook)) {
        throw unsupported("its worker has no place for the hook \"" + hook + "\"");
      }
    }
  }

  private static Refusal unsupported(String why) throws IOException {
    return new Refusal("sinkproof does not support Kafka " + version() + ": " + why);
  }

  private static String version() throws IOException {
    Properties properties = new Properties();
    try (InputStream in = ClassLoader.getSystemResourceAsStream("kafka/kafka-version.properties")) {
      if (in != null) {
        properties.load(in);
      }
    }
    // Confluent Platform 7.9 and 8.0 are Kafka 3.9 and 4.0.
    return properties
        .getProperty("version", "of an unknown version")
        .replaceFirst("^7(\\..*-c(cs|e))$", "3$1")
        .replaceFirst("^8(\\..*-c(cs|e))$", "4$1");
  }

  @Override
  public byte[] transform(
      ClassLoader loader, String name, Class<?> old, ProtectionDomain domain, byte[] bytes) {
    if (name == null || !List.of(BUILDER, LOOP, LOG, LETTERS).contains(name)) {
      return null;
    }
    return new MethodPatch() {
      @Override
      protected MethodVisitor patch(MethodVisitor code, int access, String method, String type) {
        return name.equals(LOOP)
            ? new LoggerWrapper(code)
            : new Redirector(code, name.equals(LOG) && method.equals("report"));
      }
    }.apply(bytes);
  }

  private static final class LoggerWrapper extends MethodVisitor {
    LoggerWrapper(MethodVisitor code) {
      super(ASM9, code);
    }

    @Override
    public void visitMethodInsn(
        int opcode, String owner, String name, String type, boolean isInterface) {
      super.visitMethodInsn(opcode, owner, name, type, isInterface);
      if (owner.equals("org/slf4j/LoggerFactory") && name.equals("getLogger")) {
        String logger = "Lorg/slf4j/Logger;";
        super.visitMethodInsn(INVOKESTATIC, HOOKS, "logger", "(" + logger + ")" + logger, false);
      }
    }
  }

  private static final class Redirector extends MethodVisitor {
    private final boolean isReport;
    private boolean followsNew;

    Redirector(MethodVisitor code, boolean isReport) {
      super(ASM9, code);
      this.isReport = isReport;
    }

    private void hook(String name, String type) {
      APPLIED.add(name);
      mv.visitMethodInsn(INVOKESTATIC, HOOKS, name, type, false);
    }

    @Override
    public void visitCode() {
      super.visitCode();
      if (isReport) {
        mv.visitVarInsn(ALOAD, 1);
        hook("report", "(L" + RUNTIME + "errors/ProcessingContext;)V");
      }
    }

    @Override
    public void visitTypeInsn(int opcode, String type) {
      followsNew = opcode == NEW && (type.equals(CONSUMER) || type.equals(PRODUCER));
      if (!followsNew) {
        super.visitTypeInsn(opcode, type);
      }
      if (opcode == CHECKCAST && type.equals(TASK)) {
        hook("observe", "(L" + TASK + ";)L" + TASK + ";");
      }
    }

    @Override
    public void visitInsn(int opcode) {
      if (!followsNew || opcode != DUP) {
        super.visitInsn(opcode);
      }
      followsNew = false;
    }

    @Override
    public void visitMethodInsn(
        int opcode, String owner, String name, String type, boolean isInterface) {
      String withReceiver = "(L" + owner + ";" + type.substring(1);
      switch (owner + "." + name) {
        case CONSUMER + ".<init>" ->
            hook("consumer", "(Ljava/util/Map;)L" + CLIENTS + "consumer/Consumer;");
        case PRODUCER + ".<init>" -> hook("producer", "(Ljava/util/Map;)L" + PRODUCER + ";");
        case PRODUCER + ".send", PRODUCER + ".close" -> hook(name, withReceiver);
        case CLIENTS + "admin/Admin.create" -> hook("admin", type);
        case CLIENTS + "admin/ListTopicsResult.names" -> hook("topics", withReceiver);
        default -> super.visitMethodInsn(opcode, owner, name, type, isInterface);
      }
    }
  }
}
