package io.sinkproof.jvm;

import java.lang.invoke.LambdaConversionException;
import java.lang.invoke.LambdaMetafactory;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.invoke.StringConcatException;
import java.lang.invoke.StringConcatFactory;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.MBeanServerDelegate;
import javax.management.MBeanServerFactory;
import javax.management.ObjectName;

/**
 * Exercises the parts of the JDK that most programs need for their start, so that a fork server's
 * attempts find them initialized and compiled. It runs no code of the worker or its libraries.
 */
final class JdkWarmUp {
  /** More than the invocations after which a worker's JVM compiles a method. */
  private static final int ROUNDS = 2500;

  private static final int ROUNDS_FOR_EACH_CALL_SITE = 8;
  private static final List<Class<?>> TYPES =
      List.of(Object.class, int.class, long.class, String.class, boolean.class, short.class);
  private static final Pattern NAME = Pattern.compile("[\\w.-]*(?:=|:)?.*");
  private static final Pattern OWN_BUILDER =
      Pattern.compile("(?!javax/|com/sun/).*MBeanServerBuilder");

  private JdkWarmUp() {}

  /** Takes the classes that the first run has loaded. */
  static void run(Set<String> loaded) {
    try {
      // The worker may choose the builder of the platform's server after its start.
      if (loaded.contains("com/sun/jmx/mbeanserver/JmxMBeanServer")
          && loaded.stream().noneMatch(OWN_BUILDER.asMatchPredicate())) {
        ManagementFactory.getPlatformMBeanServer();
        registerBeans();
      }
      for (int round = 0; round < ROUNDS; round++) {
        useCollections(useTexts(round));
        linkCallSite(round);
      }
    } catch (JMException
        | LambdaConversionException
        | ReflectiveOperationException
        | StringConcatException e) {
      throw new IllegalStateException(e);
    }
  }

  private static void registerBeans() throws JMException {
    MBeanServer server = MBeanServerFactory.newMBeanServer();
    for (int round = 0; round < ROUNDS; round++) {
      ObjectName name = new ObjectName("warm.up:type=bean,id=" + round);
      server.registerMBean(new MBeanServerDelegate(), name);
      if (server.isRegistered(name)) {
        server.unregisterMBean(name);
      }
    }
  }

  private static String[] useTexts(int round) {
    String text = "someName-" + round + ".of a_Bean";
    String plain = text.replaceAll("(.)(\\p{Upper})", "$1_$2").toLowerCase(Locale.ROOT).trim();
    byte[] bytes = plain.getBytes(StandardCharsets.UTF_8);
    ByteBuffer buffer = ByteBuffer.allocate(bytes.length + Long.BYTES);
    buffer.put(bytes).putInt(round).putShort((short) round).flip().get(bytes);
    String copy = new String(bytes, StandardCharsets.UTF_8).replace("-", ".");
    boolean isName = NAME.matcher(copy).matches();
    return String.format("%s %s %s", copy, buffer.getInt(), isName).split(" ");
  }

  private static void useCollections(String[] words) {
    for (Map<String, Integer> map :
        List.<Map<String, Integer>>of(
            new HashMap<>(), new LinkedHashMap<>(), new TreeMap<>(), new ConcurrentHashMap<>())) {
      for (String word : words) {
        map.put(word, map.computeIfAbsent(word, String::length) + map.get(word));
      }
      Map<String, Integer> copy = new LinkedHashMap<>(Collections.unmodifiableMap(map));
      new ArrayList<>(new HashSet<>(map.keySet())).forEach(map::remove);
      copy.entrySet().stream()
          .filter(entry -> !map.containsKey(entry.getKey()))
          .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }
  }

  /** Lambdas and concatenations need generated code for each shape of their arguments. */
  private static void linkCallSite(int round)
      throws LambdaConversionException, ReflectiveOperationException, StringConcatException {
    MethodHandles.Lookup lookup = MethodHandles.lookup();
    MethodType type = MethodType.methodType(String.class, Object.class);
    MethodHandle target = lookup.findStatic(String.class, "valueOf", type);
    if (round % ROUNDS_FOR_EACH_CALL_SITE != 0) {
      return;
    }
    MethodType factory = MethodType.methodType(Function.class);
    LambdaMetafactory.metafactory(lookup, "apply", factory, type.erase(), target, type);
    List<Class<?>> parts = new ArrayList<>();
    for (int rest = round / ROUNDS_FOR_EACH_CALL_SITE % 64; rest > 0; rest /= TYPES.size()) {
      parts.add(TYPES.get(rest % TYPES.size()));
    }
    StringConcatFactory.makeConcatWithConstants(
        lookup, "concat", MethodType.methodType(String.class, parts), " \1".repeat(parts.size()));
  }
}
