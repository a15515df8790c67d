package io.sinkproof.jvm;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.commons.AnalyzerAdapter;

/**
 * Reads the sink's bytecode to tell a collection that can only grow from one that may have a bound.
 * No run is long enough to fill a large cache, so growth alone proves no leak. Every use of the
 * field that is not known to be harmless counts as a possible bound.
 */
final class FieldUses {
  private static final Pattern ADDS = Pattern.compile("(add|put|offer|append|push).*");
  private static final Pattern LOOKS_UP = Pattern.compile("get.*|computeIfAbsent");
  private static final Pattern READS = Pattern.compile("contains.*|isEmpty");
  private static final Set<String> OPENS = Set.of("open", "start", "initialize", "initializeState");
  private static final Set<String> CLOSES = Set.of("close", "stop");
  private static final Set<String> WRITES = Set.of("write", "invoke", "put");
  private static final Set<String> ITERATES = Set.of("iterator", "hasNext", "next", "isEmpty");

  /** These stand for the field's value, and for one of its entries, on the operand stack. */
  private static final String VALUE = "the value";

  private static final String ENTRY = "an entry";
  private static final Map<Field, FieldUses> KNOWN = new HashMap<>();

  private final Field field;
  private final List<Method> methods = new ArrayList<>();
  private final Set<String> calledByItself = new HashSet<>();
  private boolean isComplete = true;

  private FieldUses(Field field) {
    this.field = field;
    try {
      for (Class<?> type : usersOf(field)) {
        read(type);
      }
    } catch (IOException | RuntimeException | LinkageError e) {
      isComplete = false;
    }
    methods.removeIf(method -> method.loads == 0 && !method.stores);
  }

  static FieldUses of(Field field) {
    return KNOWN.computeIfAbsent(field, FieldUses::new);
  }

  /** An operator's own fields, and static ones, may be set when it opens and closes. */
  boolean mayBeReplaced(boolean isOfOperator) {
    return !isComplete || methods.stream().anyMatch(it -> it.stores && !it.runsOnce(isOfOperator));
  }

  /** With {@code isInside}, this is about the collections that are entries of the field's. */
  boolean onlyGrows(boolean isOfOperator, boolean isInside) {
    return !mayBeReplaced(isOfOperator)
        && methods.stream().anyMatch(it -> it.adds)
        && methods.stream()
            .filter(it -> !(CLOSES.contains(it.name) && it.runsOnce(isOfOperator)))
            .allMatch(it -> it.isHarmless(isInside));
  }

  /** Whether the method that takes rows does nothing but add to it, and nothing reads its size. */
  boolean fillsFreely() {
    return isComplete
        && methods.stream().noneMatch(it -> it.measures)
        && methods.stream().anyMatch(it -> it.adds && WRITES.contains(it.name) && !it.doesMore);
  }

  private static List<Class<?>> usersOf(Field field) {
    if (Modifier.isPrivate(field.getModifiers())) {
      return List.of(field.getDeclaringClass().getNestMembers());
    }
    Class<?>[] loaded = Agent.instrumentation().getAllLoadedClasses();
    return Arrays.stream(loaded).filter(StaticFieldPatcher::isOwn).toList();
  }

  private void read(Class<?> type) throws IOException {
    String owner = Type.getInternalName(type);
    ClassVisitor visitor =
        new ClassVisitor(Opcodes.ASM9) {
          @Override
          public MethodVisitor visitMethod(
              int access, String name, String descriptor, String signature, String[] thrown) {
            Method method = new Method(type, access, name, descriptor);
            methods.add(method);
            return method;
          }
        };
    try (InputStream in = type.getResourceAsStream("/" + owner + ".class")) {
      new ClassReader(in).accept(visitor, ClassReader.EXPAND_FRAMES);
    }
  }

  /** What one method does with the field. */
  private final class Method extends AnalyzerAdapter {
    private final Class<?> type;
    private final String name;
    private int loads;
    private int harmlessLoads;
    private int escapedEntries;
    private boolean stores;
    private boolean storesAlias;
    private boolean adds;
    private boolean measures;
    private boolean doesMore;
    private boolean hasCompared;
    private boolean isRationed;
    private boolean hasMadeValue;

    Method(Class<?> type, int access, String name, String descriptor) {
      super(Opcodes.ASM9, Type.getInternalName(type), access, name, descriptor, null);
      this.type = type;
      this.name = name;
    }

    boolean runsOnce(boolean isOfOperator) {
      boolean isOfLifeCycle = OPENS.contains(name) || CLOSES.contains(name);
      return name.startsWith("<")
          || isOfOperator && isOfLifeCycle && !calledByItself.contains(name);
    }

    boolean isHarmless(boolean isInside) {
      return loads == harmlessLoads
          && !isRationed
          && !storesAlias
          && (!isInside || escapedEntries == 0);
    }

    private boolean isTheField(String owner, String member) {
      Class<?> declaring = field.getDeclaringClass();
      return member.equals(field.getName())
          && (owner.equals(Type.getInternalName(declaring))
              || !Modifier.isPrivate(field.getModifiers()));
    }

    private Object peek(int depth) {
      return stack == null || stack.size() < depth ? null : stack.get(stack.size() - depth);
    }

    private void mark(Object marker) {
      if (stack != null) {
        stack.set(stack.size() - 1, marker);
      }
    }

    @Override
    public void visitFieldInsn(int opcode, String owner, String member, String descriptor) {
      super.visitFieldInsn(opcode, owner, member, descriptor);
      boolean isStore = opcode == Opcodes.PUTFIELD || opcode == Opcodes.PUTSTATIC;
      if (!isTheField(owner, member)) {
        doesMore = true;
      } else if (isStore) {
        stores = true;
        storesAlias |= !hasMadeValue; // Whoever passed it in may empty it.
      } else {
        loads++;
        mark(VALUE);
      }
      hasMadeValue = false;
    }

    @Override
    public void visitMethodInsn(
        int opcode, String owner, String method, String descriptor, boolean isInterface) {
      int depth = Type.getArgumentsAndReturnSizes(descriptor) >> 2;
      Object receiver = opcode == Opcodes.INVOKESTATIC ? null : peek(depth);
      super.visitMethodInsn(opcode, owner, method, descriptor, isInterface);
      boolean isAddition = ADDS.matcher(method).matches();
      boolean isLookUp = LOOKS_UP.matcher(method).matches() && descriptor.endsWith(";");
      if (VALUE.equals(receiver)) {
        harmlessLoads += isAddition || isLookUp || READS.matcher(method).matches() ? 1 : 0;
        adds |= isAddition || method.equals("computeIfAbsent");
        isRationed |= adds && hasCompared;
        measures |= method.equals("size");
        escapedEntries += isLookUp || method.equals("put") ? 1 : 0;
        if (isLookUp) {
          mark(ENTRY);
        }
      } else {
        escapedEntries -= ENTRY.equals(receiver) && isAddition ? 1 : 0;
        doesMore |= !ITERATES.contains(method);
      }
      if (owner.equals(Type.getInternalName(type)) && !method.equals(name)) {
        calledByItself.add(method);
      }
      hasCompared |= method.equals("floorMod");
      hasMadeValue = method.equals("<init>") || opcode == Opcodes.INVOKESTATIC && depth == 1
          || hasMadeValue && owner.equals("java/util/Collections");
    }

    @Override
    public void visitVarInsn(int opcode, int variable) {
      super.visitVarInsn(opcode, variable);
      hasMadeValue = false;
      if (opcode == Opcodes.ALOAD && (VALUE.equals(peek(1)) || ENTRY.equals(peek(1)))) {
        mark("java/lang/Object"); // A variable can be used more than once.
      }
    }

    @Override
    public void visitTypeInsn(int opcode, String operand) {
      boolean isEntry = opcode == Opcodes.CHECKCAST && ENTRY.equals(peek(1));
      super.visitTypeInsn(opcode, operand);
      if (isEntry) {
        mark(ENTRY);
      }
    }

    /** A counter may stop the additions. */
    @Override
    public void visitJumpInsn(int opcode, Label label) {
      super.visitJumpInsn(opcode, label);
      hasCompared |= opcode >= Opcodes.IFLT && opcode <= Opcodes.IF_ICMPLE;
    }

    /** A remainder may limit the keys. */
    @Override
    public void visitInsn(int opcode) {
      harmlessLoads += opcode == Opcodes.MONITORENTER && VALUE.equals(peek(1)) ? 1 : 0;
      super.visitInsn(opcode);
      hasCompared |= opcode == Opcodes.IREM || opcode == Opcodes.LREM || opcode == Opcodes.IAND;
    }
  }
}
