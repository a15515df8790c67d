package io.sinkproof.flink.job;

import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Reaches members of Flink and its connectors that are private, or differ between versions. */
final class Members {
  private Members() {}

  /** Returns the values of an object's fields, without the static ones and those of the JDK. */
  static List<Object> values(Object owner) {
    return fields(owner).stream().map(field -> value(owner, field)).toList();
  }

  /** Returns null if there is no such field. */
  static Object field(Object owner, String name) {
    for (Field field : fields(owner)) {
      if (field.getName().equals(name)) {
        return value(owner, field);
      }
    }
    return null;
  }

  /** Returns the names of an object's methods, without those of the JDK. */
  static List<String> methodNames(Object owner) {
    List<String> names = new ArrayList<>();
    Class<?> type = owner.getClass();
    for (; type != null && !type.getModule().isNamed(); type = type.getSuperclass()) {
      try {
        Stream.of(type.getDeclaredMethods()).map(Method::getName).forEach(names::add);
      } catch (LinkageError e) {
        // A method has the type of an optional library, so nothing is known of this class.
      }
    }
    return names;
  }

  /** Returns whether {@link #call} would find a method. */
  static boolean has(Object owner, String name, Object... arguments) {
    return owner != null && method(owner.getClass().getMethods(), name, arguments) != null;
  }

  static Object call(Object owner, String name, Object... arguments) {
    return invoke(owner.getClass().getMethods(), owner, name, arguments);
  }

  /** Calls a method that the owner's class itself declares. */
  static Object callPrivate(Object owner, String name, Object... arguments) {
    return invoke(owner.getClass().getDeclaredMethods(), owner, name, arguments);
  }

  private static Object invoke(Method[] methods, Object owner, String name, Object[] arguments) {
    Method method = method(methods, name, arguments);
    if (method == null) {
      throw new IllegalStateException(
          "sinkproof does not support this Flink, which lacks the method " + name);
    }
    try {
      method.setAccessible(true);
      return method.invoke(owner, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause() instanceof RuntimeException cause
          ? cause
          : new IllegalStateException(e.getCause());
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }

  private static Method method(Method[] methods, String name, Object[] arguments) {
    for (Method method : methods) {
      boolean fits =
          method.getName().equals(name) && method.getParameterCount() == arguments.length;
      for (int i = 0; fits && i < arguments.length; i++) {
        fits = arguments[i] == null || method.getParameterTypes()[i].isInstance(arguments[i]);
      }
      if (fits) {
        return method;
      }
    }
    return null;
  }

  private static List<Field> fields(Object owner) {
    List<Field> fields = new ArrayList<>();
    Class<?> type = owner == null ? Object.class : owner.getClass();
    for (; type != null && !type.getModule().isNamed(); type = type.getSuperclass()) {
      try {
        fields.addAll(List.of(type.getDeclaredFields()));
      } catch (LinkageError e) {
        // A field has the type of an optional library, so nothing is known of this class.
      }
    }
    fields.removeIf(field -> Modifier.isStatic(field.getModifiers()));
    return fields;
  }

  private static Object value(Object owner, Field field) {
    try {
      field.setAccessible(true);
      return field.get(owner);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }
}
