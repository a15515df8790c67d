package io.sinkproof.jvm;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;

/**
 * Recognizes a constant that has only been created again. The old one should stay, because an enum
 * or a library may hold it and compare by identity.
 */
final class Constants {
  private static final int DEPTH_MAX = 5;

  private Constants() {}

  /** Returns whether the two are identical, or cannot change and have the same content. */
  static boolean areAlike(Object old, Object fresh) {
    return areAlike(old, fresh, DEPTH_MAX);
  }

  private static boolean areAlike(Object old, Object fresh, int depth) {
    if (old == fresh) {
      return true;
    }
    if (old == null || fresh == null || old.getClass() != fresh.getClass() || depth == 0) {
      return false;
    }
    boolean isBox = old instanceof Number && old.getClass().getPackageName().equals("java.lang");
    if (isBox || old instanceof String || old instanceof Boolean || old instanceof Character) {
      return old.equals(fresh);
    }
    // The hash of an object that stays would not follow the next run's seed.
    return !old.getClass().isArray()
        && haveAlikeFields(old, fresh, depth)
        && !IdentityHashes.hasDrawn(old);
  }

  private static boolean haveAlikeFields(Object old, Object fresh, int depth) {
    try {
      for (Class<?> type = old.getClass(); type != null; type = type.getSuperclass()) {
        // Reflection hides some fields of the JDK's classes.
        if (type != Object.class && type != Record.class && type.getClassLoader() == null) {
          return false;
        }
        for (Field field : type.getDeclaredFields()) {
          if (!Modifier.isStatic(field.getModifiers())
              && !(Modifier.isFinal(field.getModifiers())
                  && field.trySetAccessible()
                  && areAlike(field.get(old), field.get(fresh), depth - 1))) {
            return false;
          }
        }
      }
      return true;
    } catch (IllegalAccessException | LinkageError e) {
      return false;
    }
  }
}
