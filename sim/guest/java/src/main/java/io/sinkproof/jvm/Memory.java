package io.sinkproof.jvm;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Counts the entries of the collections that the sink's own objects and classes hold. Unlike bytes,
 * these counts do not depend on earlier runs or on the garbage collector. It only reads fields,
 * since a method of a collection could wait for a lock that the sink holds.
 */
public final class Memory {
  /** A smaller collection shows no trend, so the code that uses it need not be read. */
  private static final int JUDGED_SIZE_MIN = 8;

  private record Root(Thread thread, Object operator) {}

  /** The way to a value. With {@code isInside}, it is in the collection that the field holds. */
  private record Place(Field field, Place outer, boolean isInside) {
    String name() {
      String owner = field.getDeclaringClass().getName();
      String shown = owner.substring(Math.max(owner.lastIndexOf('.'), owner.lastIndexOf('$')) + 1);
      return shown + "." + field.getName() + (isInside ? ".entries" : "");
    }

    boolean onlyGrows() {
      for (Place at = outer; at != null; at = at.outer) {
        if (at.isInside || FieldUses.of(at.field).mayBeReplaced(at.outer == null)) {
          return false;
        }
      }
      return FieldUses.of(field).onlyGrows(outer == null, isInside);
    }
  }

  private record Visit(Place place, Object value) {}

  private static final Collection<Root> ROOTS = new ConcurrentLinkedQueue<>();
  private static final ClassValue<List<Field>> FIELDS =
      new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
          return fieldsOf(type);
        }
      };

  private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
  private final Deque<Visit> pending = new ArrayDeque<>();
  private final Map<String, Place> places = new LinkedHashMap<>();
  private final Map<String, Long> sizes = new HashMap<>();

  private Memory() {}

  /** Has a writer, committer, function or task counted for as long as the calling thread lives. */
  public static void watch(Object operator) {
    for (Root root : ROOTS) {
      if (root.operator == operator) {
        return;
      }
    }
    if (operator != null && StaticFieldPatcher.isOwn(operator.getClass())) {
      forgetEnded();
      ROOTS.add(new Root(Thread.currentThread(), operator));
    }
  }

  /** Lets the garbage collector have the operators that have closed. */
  static void forgetEnded() {
    ROOTS.removeIf(root -> !root.thread.isAlive());
  }

  /** Returns the reply {@code memory}. A collection comes before those inside it. */
  static Map<String, Object> count() {
    forgetEnded();
    Memory walk = new Memory();
    StaticFields.current().forEach((field, value) -> walk.add(field, null, value));
    ROOTS.forEach(root -> walk.visit(null, root.operator));
    for (Visit next = walk.pending.poll(); next != null; next = walk.pending.poll()) {
      walk.visit(next.place, next.value);
    }
    List<?> collections = walk.places.values().stream().map(walk::describe).toList();
    return Map.of("op", "memory", "collections", collections);
  }

  private Map<String, Object> describe(Place place) {
    long size = sizes.get(place.name());
    boolean isJudged = size >= JUDGED_SIZE_MIN;
    return Map.of(
        "name", place.name(),
        "size", size,
        "only_grows", isJudged && place.onlyGrows(),
        "fills_freely", isJudged && !place.isInside && FieldUses.of(place.field).fillsFreely());
  }

  private void add(Field field, Place outer, Object value) {
    pending.add(new Visit(new Place(field, outer, false), value));
  }

  private void visit(Place place, Object value) {
    if (value == null || !seen.add(value)) {
      return;
    }
    if (StaticFieldPatcher.isOwn(value.getClass())) {
      FIELDS.get(value.getClass()).forEach(field -> add(field, place, read(field, value)));
    } else if (value instanceof StringBuilder || isCollection(value) && !hasOwnBound(value)) {
      long size = value instanceof StringBuilder text ? text.length() : entries(place, value);
      places.putIfAbsent(place.name(), place);
      sizes.merge(place.name(), size, Long::sum);
    }
  }

  /** Follows the arrays, nodes and wrapped collections of which a collection consists. */
  private long entries(Place place, Object collection) {
    Place inside = new Place(place.field, place.outer, true);
    Deque<Object> parts = new ArrayDeque<>(List.of(collection));
    long count = 0;
    for (Object part = parts.poll(); part != null; part = parts.poll()) {
      boolean isWhole = isCollection(part);
      boolean holdsEntry = false;
      for (Object member : membersOf(part)) {
        if (isNode(member) || isWhole && isCollection(member) && !hasOwnBound(member)) {
          if (seen.add(member)) {
            parts.add(member);
          }
        } else if (member != null && !isWhole) {
          count += holdsEntry ? 0 : 1;
          holdsEntry = part instanceof Map.Entry;
          pending.add(new Visit(inside, member));
        }
      }
    }
    return count;
  }

  private static List<Object> membersOf(Object part) {
    if (part instanceof Object[] array) {
      return Arrays.asList(array);
    }
    List<Object> members = new ArrayList<>();
    FIELDS.get(part.getClass()).forEach(field -> members.add(read(field, part)));
    return members;
  }

  private static boolean isCollection(Object value) {
    return (value instanceof Collection || value instanceof Map) && isOfJdk(value.getClass());
  }

  private static boolean isNode(Object value) {
    return value instanceof Object[]
        || value != null
            && isOfJdk(value.getClass())
            && value.getClass().getName().contains("$")
            && !isCollection(value);
  }

  private static boolean isOfJdk(Class<?> type) {
    String name = type.getPackageName();
    return name.equals("java.util") || name.equals("java.util.concurrent");
  }

  private static boolean hasOwnBound(Object value) {
    return value instanceof WeakHashMap
        || value instanceof ArrayBlockingQueue
        || value instanceof BlockingQueue<?> queue
            && queue.remainingCapacity() < Integer.MAX_VALUE / 2;
  }

  /** A sink's subclass of a collection may evict entries, so only its own fields are followed. */
  private static List<Field> fieldsOf(Class<?> type) {
    List<Field> fields = new ArrayList<>();
    try {
      for (Class<?> at = type;
          isOfJdk(type) ? isOfJdk(at) : StaticFieldPatcher.isOwn(at);
          at = at.getSuperclass()) {
        for (Field field : at.getDeclaredFields()) {
          boolean isStatic = Modifier.isStatic(field.getModifiers());
          if (!isStatic && !field.getType().isPrimitive() && field.trySetAccessible()) {
            fields.add(field);
          }
        }
      }
    } catch (LinkageError e) {
      return fields; // A field's type is not on the class path.
    }
    return fields;
  }

  private static Object read(Field field, Object owner) {
    try {
      return field.get(owner);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }
}
