package io.sinkproof.flink.sql;

import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Calls libraries that the host is not compiled against: Calcite, Iceberg and Paimon. */
final class Reflection {
  private Reflection() {}

  /** Calls a method of the object. No argument is null or for a primitive parameter. */
  static Object call(Object object, String name, Object... arguments) {
    return invoke(object.getClass(), object, name, arguments);
  }

  static Object callStatic(String type, String name, Object... arguments) {
    return invoke(type(type), null, name, arguments);
  }

  static Object callStatic(Class<?> type, String name, Object... arguments) {
    return invoke(type, null, name, arguments);
  }

  static Object constant(Class<?> type, String name) {
    try {
      return type.getField(name).get(null);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("sinkproof does not support this version of " + type.getName(), e);
    }
  }

  /** Returns a class of the loader that has the object's. */
  static Class<?> typeBeside(Object object, String name) {
    try {
      return Class.forName(name, true, object.getClass().getClassLoader());
    } catch (ClassNotFoundException e) {
      throw new LinkageError("sinkproof does not support a version without " + name);
    }
  }

  static Object create(String type, Object... arguments) {
    Constructor<?> constructor =
        fitting(Stream.of(type(type).getConstructors()), arguments, type + "'s constructor");
    try {
      return constructor.newInstance(arguments);
    } catch (ReflectiveOperationException e) {
      throw unwrapped(e);
    }
  }

  private static Object invoke(Class<?> type, Object object, String name, Object[] arguments) {
    Stream<Method> named =
        Stream.<Class<?>>iterate(type, it -> it != null, Class::getSuperclass)
            .flatMap(it -> Stream.of(it.getMethods(), it.getDeclaredMethods()))
            .flatMap(Stream::of)
            .filter(it -> it.getName().equals(name) && !it.isBridge());
    try {
      return fitting(named, arguments, type.getName() + "." + name).invoke(object, arguments);
    } catch (ReflectiveOperationException e) {
      throw unwrapped(e);
    }
  }

  private static <E extends Executable> E fitting(Stream<E> all, Object[] arguments, String name) {
    return all.filter(it -> it.getParameterCount() == arguments.length)
        .filter(
            it ->
                IntStream.range(0, arguments.length)
                    .allMatch(i -> it.getParameterTypes()[i].isInstance(arguments[i])))
        .filter(it -> it.trySetAccessible())
        .findFirst()
        .orElseThrow(() -> new LinkageError("sinkproof does not support this version of " + name));
  }

  private static Class<?> type(String name) {
    try {
      return Class.forName(name);
    } catch (ClassNotFoundException e) {
      throw new NoClassDefFoundError(name);
    }
  }

  private static RuntimeException unwrapped(ReflectiveOperationException failure) {
    Throwable cause = failure instanceof InvocationTargetException ? failure.getCause() : failure;
    if (cause instanceof Error error) {
      throw error;
    }
    return cause instanceof RuntimeException unchecked ? unchecked : new RuntimeException(cause);
  }
}
