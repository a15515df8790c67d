package io.sinkproof.jvm;

import static org.objectweb.asm.Opcodes.ACC_PUBLIC;
import static org.objectweb.asm.Opcodes.ACC_STATIC;
import static org.objectweb.asm.Opcodes.ALOAD;
import static org.objectweb.asm.Opcodes.ICONST_1;
import static org.objectweb.asm.Opcodes.INVOKEVIRTUAL;
import static org.objectweb.asm.Opcodes.RETURN;
import static org.objectweb.asm.Opcodes.V17;

import java.io.PrintStream;
import java.lang.invoke.MethodHandles;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.MBeanServerFactory;
import javax.management.ObjectName;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodVisitor;

/**
 * The static state through which a killed attempt of a rehearsal would reach the next. The list
 * need not be complete, and a field that a version lacks is skipped: if other state changes what a
 * fork does, it disagrees with a cold process, and the check goes on without rehearsed forks.
 */
final class SharedState {
  /** The end of a class's path, which may be relocated, and the fields that lead from it. */
  private static final List<String> FIELDS =
      List.of(
          "java/lang/ApplicationShutdownHooks hooks",
          "java/lang/Thread defaultUncaughtExceptionHandler",
          "java/net/URL factory",
          "java/util/concurrent/CompletableFuture$Delayer delayer workQueue",
          "java/util/concurrent/Executors$DefaultThreadFactory poolNumber",
          "java/util/concurrent/ForkJoinPool common ctl",
          "java/util/concurrent/ForkJoinPool common delayScheduler",
          "java/util/concurrent/ForkJoinPool common queues",
          "sun/net/www/http/HttpClient kac",
          "sun/net/www/http/HttpClient kac keepAliveTimer",
          "google/auth/oauth2/GoogleCredentials defaultCredentialsProvider cachedCredentials",
          "cloud/bigquery/storage/v1/StreamWriter connectionPoolMap",
          "cloud/bigquery/storage/v1/StreamWriter projectAndDatasetToLocation",
          "grpc/internal/SharedResourceHolder holder instances",
          "grpc/internal/SharedResourceHolder holder destroyer",
          "flink/api/dag/Transformation ID_COUNTER",
          "flink/connector/kafka/sink/internal/BackchannelFactory INSTANCE backchannels",
          "flink/streaming/api/graph/StreamGraphGenerator iterationIdCounter",
          "kafka/clients/admin/KafkaAdminClient ADMIN_CLIENT_ID_SEQUENCE",
          "kafka/clients/consumer/ConsumerConfig CONSUMER_CLIENT_ID_SEQUENCE",
          "kafka/clients/producer/ProducerConfig PRODUCER_CLIENT_ID_SEQUENCE",
          "springframework/boot/SpringApplication shutdownHook contexts",
          "springframework/boot/SpringApplication shutdownHook handlers actions",
          "springframework/boot/SpringApplication shutdownHook shutdownHookAdded",
          "boot/context/logging/LoggingApplicationListener shutdownHookRegistered");

  private static final String OF_JDK = "(java|jdk|com\\.sun)\\..*|JMImplementation";

  private interface Restorer {
    void restore() throws ReflectiveOperationException;
  }

  private final List<Restorer> restorers = new ArrayList<>();
  private final Method opener = defineOpener();
  private final Set<ObjectName> beans = beans();
  private final PrintStream out = System.out;
  private final PrintStream err = System.err;

  /** Takes the paths of the classes that the first run loaded. */
  SharedState(Set<String> loaded) throws ReflectiveOperationException {
    keepContent(System.getProperties());
    // Threads that a job's warm-up has left in the common pool go on, and so must their pool.
    boolean isPoolInUse = ForkJoinPool.commonPool().getPoolSize() > 0;
    for (String line : FIELDS) {
      if (isPoolInUse && line.contains("/ForkJoinPool ")) {
        continue;
      }
      List<String> words = List.of(line.split(" "));
      String end = words.get(0);
      boolean isOfJdk = end.startsWith("java/") || end.startsWith("sun/");
      for (String path : isOfJdk ? Set.of(end) : loaded) {
        if (path.endsWith(end)) {
          keep(path.replace('/', '.'), words.subList(1, words.size()));
        }
      }
    }
  }

  /** Opening the JDK's packages instead would open them to the worker too. */
  private static Method defineOpener() throws ReflectiveOperationException {
    ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
    writer.visit(V17, ACC_PUBLIC, "java/util/SinkproofOpener", null, "java/lang/Object", null);
    MethodVisitor code =
        writer.visitMethod(
            ACC_PUBLIC | ACC_STATIC, "open", "(Ljava/lang/reflect/Field;)V", null, null);
    code.visitVarInsn(ALOAD, 0);
    code.visitInsn(ICONST_1);
    code.visitMethodInsn(INVOKEVIRTUAL, "java/lang/reflect/Field", "setAccessible", "(Z)V", false);
    code.visitInsn(RETURN);
    code.visitMaxs(0, 0);
    return MethodHandles.privateLookupIn(Random.class, MethodHandles.lookup())
        .defineClass(writer.toByteArray())
        .getMethod("open", Field.class);
  }

  private void keep(String name, List<String> fields) throws ReflectiveOperationException {
    Object owner = null;
    Field field = null;
    try {
      Class<?> type = Class.forName(name, true, ClassLoader.getSystemClassLoader());
      for (String each : fields) {
        owner = field == null ? null : field.get(owner);
        field = open(owner == null ? type : owner.getClass(), each);
      }
    } catch (ClassNotFoundException | NoSuchFieldException | LinkageError e) {
      return;
    }
    keep(owner, field);
  }

  private void keep(Object owner, Field field) throws IllegalAccessException {
    Object value = field.get(owner);
    keepContent(value);
    if (!Modifier.isFinal(field.getModifiers())) {
      restorers.add(() -> field.set(owner, value));
    }
  }

  private Field open(Class<?> type, String name) throws ReflectiveOperationException {
    for (Class<?> each = type; each != null; each = each.getSuperclass()) {
      for (Field field : each.getDeclaredFields()) {
        if (field.getName().equals(name)) {
          opener.invoke(null, field);
          return field;
        }
      }
    }
    throw new NoSuchFieldException(name);
  }

  private void keepContent(Object value) {
    if (value instanceof AtomicInteger number) {
      int before = number.get();
      restorers.add(() -> number.set(before));
    } else if (value instanceof AtomicBoolean flag) {
      boolean before = flag.get();
      restorers.add(() -> flag.set(before));
    } else if (value instanceof Collection<?> items) {
      List<?> before = new ArrayList<>(items);
      restorers.add(() -> items.retainAll(before));
    } else if (value instanceof Object[] items) {
      Object[] before = items.clone();
      restorers.add(() -> System.arraycopy(before, 0, items, 0, before.length));
    } else if (value instanceof Map<?, ?> map) {
      keepEntries(map);
    }
  }

  private <K, V> void keepEntries(Map<K, V> map) {
    Map<K, V> before = new HashMap<>(map);
    restorers.add(
        () -> {
          map.clear();
          map.putAll(before);
        });
  }

  /** Asking for the platform's server would create it. */
  private static Set<ObjectName> beans() {
    return MBeanServerFactory.findMBeanServer(null).isEmpty()
        ? new HashSet<>()
        : ManagementFactory.getPlatformMBeanServer().queryNames(null, null);
  }

  /** Puts back what there was when this object was made. */
  void restore() throws ReflectiveOperationException {
    for (Restorer each : restorers) {
      each.restore();
    }
    System.setOut(out);
    System.setErr(err);
    for (ObjectName name : beans()) {
      if (!beans.contains(name) && !name.getDomain().matches(OF_JDK)) {
        unregister(ManagementFactory.getPlatformMBeanServer(), name);
      }
    }
  }

  private static void unregister(MBeanServer server, ObjectName name) {
    try {
      server.unregisterMBean(name);
    } catch (JMException e) {
      // Removing another has removed it.
    }
  }
}
