package io.sinkproof.changes;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.IincInsnNode;
import org.objectweb.asm.tree.IntInsnNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.JumpInsnNode;
import org.objectweb.asm.tree.LabelNode;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.LineNumberNode;
import org.objectweb.asm.tree.LookupSwitchInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.TableSwitchInsnNode;
import org.objectweb.asm.tree.TryCatchBlockNode;
import org.objectweb.asm.tree.TypeInsnNode;
import org.objectweb.asm.tree.VarInsnNode;

/** The instructions of a method, and the lines in which they differ from those of another. */
final class Body {
  /** A larger table would take seconds. All lines between the equal ends then count as changed. */
  private static final long CELLS_MAX = 16_000_000;

  /**
   * One instruction.
   *
   * @param shape what stays the same when a variable or statement is added elsewhere
   * @param variable its number, or -1
   */
  private record Step(int line, String shape, int variable, int opcode, List<LabelNode> targets) {}

  private final List<Step> steps = new ArrayList<>();
  private final Map<LabelNode, Integer> places = new HashMap<>();

  Body(MethodNode method) {
    int line = 0;
    String handled = "";
    for (AbstractInsnNode node : method.instructions) {
      if (node instanceof LineNumberNode at) {
        line = at.line;
      } else if (node instanceof LabelNode label) {
        places.put(label, steps.size());
        for (TryCatchBlockNode block : method.tryCatchBlocks) {
          handled = block.handler == label ? handled + " catch " + block.type : handled;
        }
      } else if (node.getOpcode() >= 0) {
        int variable =
            node instanceof VarInsnNode use ? use.var : node instanceof IincInsnNode i ? i.var : -1;
        String shape = node.getOpcode() + " " + operandsOf(node) + handled;
        steps.add(new Step(line, shape, variable, node.getOpcode(), targetsOf(node)));
        handled = "";
      }
    }
  }

  /** The compiler numbers a class's lambdas, so adding one renames the others. */
  static String unnumbered(String name) {
    return name.replaceFirst("^(lambda\\$.*)\\$\\d+$", "$1");
  }

  /** Returns the names of the fields that a method reads, of its getters, and of its enums. */
  static SortedSet<String> namesUsedBy(MethodNode method) {
    SortedSet<String> names = new TreeSet<>();
    for (AbstractInsnNode node : method.instructions) {
      if (node instanceof MethodInsnNode call && call.desc.startsWith("()")) {
        names.add(call.name);
      } else if (node instanceof FieldInsnNode field && node.getOpcode() != Opcodes.PUTFIELD) {
        boolean isConstant = field.desc.equals("L" + field.owner + ";");
        names.add(isConstant ? field.owner.replaceFirst(".*[/$]", "") : field.name);
      }
    }
    return names;
  }

  private static String operandsOf(AbstractInsnNode node) {
    if (node instanceof MethodInsnNode call) {
      return call.owner + "." + call.name + call.desc;
    } else if (node instanceof FieldInsnNode field) {
      return field.owner + "." + field.name;
    } else if (node instanceof TypeInsnNode type) {
      return type.desc;
    } else if (node instanceof LdcInsnNode constant) {
      return String.valueOf(constant.cst);
    } else if (node instanceof IntInsnNode number) {
      return String.valueOf(number.operand);
    } else if (node instanceof IincInsnNode increment) {
      return String.valueOf(increment.incr);
    } else if (node instanceof LookupSwitchInsnNode choice) {
      return choice.keys.toString();
    } else if (node instanceof InvokeDynamicInsnNode call) {
      return call.name
          + Arrays.stream(call.bsmArgs)
              .map(each -> each instanceof Handle to ? unnumbered(to.getName()) : each)
              .toList();
    }
    return "";
  }

  private static List<LabelNode> targetsOf(AbstractInsnNode node) {
    List<LabelNode> targets = new ArrayList<>();
    if (node instanceof JumpInsnNode jump) {
      targets.add(jump.label);
    } else if (node instanceof TableSwitchInsnNode choice) {
      targets.addAll(choice.labels);
    } else if (node instanceof LookupSwitchInsnNode choice) {
      targets.addAll(choice.labels);
    }
    return targets;
  }

  /** Returns 0 if the class has no line numbers, like {@link #lastLine}. */
  int firstLine() {
    return steps.stream().mapToInt(Step::line).min().orElse(0);
  }

  int lastLine() {
    return steps.stream().mapToInt(Step::line).max().orElse(0);
  }

  /** Returns a number that depends on what the method does, and not on where its lines are. */
  int digest() {
    return steps.stream().map(Step::shape).toList().hashCode();
  }

  /**
   * Returns the lines with new instructions, the line beside removed ones, and the first line of
   * each branch of a changed condition.
   *
   * @param old null for a new method
   */
  SortedSet<Integer> linesChangedSince(Body old) {
    List<Step> before = old == null ? List.of() : old.steps;
    int[] partners = align(before, steps);
    SortedSet<Integer> lines = new TreeSet<>();
    Map<Integer, Integer> variables = new HashMap<>();
    int expected = 0;
    for (int i = 0; i < steps.size(); i++) {
      Step step = steps.get(i);
      if (partners[i] < 0) {
        lines.add(step.line());
        continue;
      }
      Step was = before.get(partners[i]);
      if (partners[i] != expected && (i == 0 || partners[i - 1] >= 0)) {
        lines.add(steps.get(i > 0 && goesOn(steps.get(i - 1)) ? i - 1 : i).line());
      }
      // The numbers of variables may shift, so only the use of another one is a change.
      boolean isStore = step.opcode() >= Opcodes.ISTORE && step.opcode() <= Opcodes.ASTORE;
      if (isStore || !variables.containsKey(step.variable())) {
        variables.put(step.variable(), was.variable());
      }
      if (variables.get(step.variable()) != was.variable()) {
        lines.add(step.line());
      }
      expected = partners[i] + 1;
    }
    if (lines.isEmpty() && old != null) {
      addSubtleChanges(old, lines);
    }
    addBranches(lines);
    lines.remove(0);
    return lines;
  }

  /**
   * Returns the changed lines of conditions, if one of them has gained an operand. Both outcomes of
   * such a condition may have run without that operand ever deciding.
   */
  SortedSet<Integer> conditionsWidenedSince(Body old) {
    int[] partners = align(old.steps, steps);
    SortedSet<Integer> changed = new TreeSet<>();
    boolean joinsOldCode = false;
    for (int i = 0; i < steps.size(); i++) {
      Step step = steps.get(i);
      if (partners[i] < 0) {
        changed.add(step.line());
        joinsOldCode |= decides(step) && partners[i + 1] >= 0;
        joinsOldCode |= decides(step) && partners[placesOf(step).get(0)] >= 0;
      }
    }
    changed.retainAll(decisions());
    return joinsOldCode && decisions().size() > old.decisions().size() ? changed : new TreeSet<>();
  }

  /** Returns the line of each conditional jump. */
  private List<Integer> decisions() {
    return steps.stream().filter(Body::decides).map(Step::line).toList();
  }

  private static boolean decides(Step step) {
    return !step.targets().isEmpty() && goesOn(step);
  }

  private static boolean goesOn(Step step) {
    return step.opcode() != Opcodes.GOTO
        && step.opcode() != Opcodes.ATHROW
        && (step.opcode() < Opcodes.IRETURN || step.opcode() > Opcodes.RETURN);
  }

  /** The shapes are the same, but a jump may lead elsewhere, or two variables may be swapped. */
  private void addSubtleChanges(Body old, SortedSet<Integer> lines) {
    for (int i = 0; i < steps.size(); i++) {
      Step was = old.steps.get(i);
      Step step = steps.get(i);
      if (was.variable() != step.variable() || !old.placesOf(was).equals(placesOf(step))) {
        lines.add(step.line());
      }
    }
    if (old.steps.size() > steps.size() && !steps.isEmpty()) {
      lines.add(steps.get(steps.size() - 1).line());
    }
  }

  private List<Integer> placesOf(Step step) {
    return step.targets().stream().map(places::get).toList();
  }

  private void addBranches(SortedSet<Integer> lines) {
    List<Integer> branches = new ArrayList<>();
    for (int i = 0; i + 1 < steps.size(); i++) {
      Step step = steps.get(i);
      if (lines.contains(step.line()) && decides(step)) {
        branches.add(i + 1);
        branches.addAll(placesOf(step));
      }
    }
    branches.forEach(place -> lines.add(steps.get(place).line()));
  }

  /** Returns for each new step its index in a longest common subsequence's old steps, or -1. */
  private static int[] align(List<Step> old, List<Step> now) {
    int[] partners = new int[now.size()];
    Arrays.fill(partners, -1);
    int start = 0;
    int oldEnd = old.size();
    int end = now.size();
    for (; start < Math.min(oldEnd, end) && isSame(old.get(start), now.get(start)); start++) {
      partners[start] = start;
    }
    while (start < Math.min(oldEnd, end) && isSame(old.get(oldEnd - 1), now.get(end - 1))) {
      partners[--end] = --oldEnd;
    }
    if ((long) (oldEnd - start) * (end - start) > CELLS_MAX) {
      return partners;
    }
    int[][] common = new int[oldEnd - start + 1][end - start + 1];
    for (int i = oldEnd - start - 1; i >= 0; i--) {
      for (int k = end - start - 1; k >= 0; k--) {
        common[i][k] =
            isSame(old.get(start + i), now.get(start + k))
                ? common[i + 1][k + 1] + 1
                : Math.max(common[i + 1][k], common[i][k + 1]);
      }
    }
    for (int i = 0, k = 0; start + i < oldEnd && start + k < end; ) {
      if (isSame(old.get(start + i), now.get(start + k))) {
        partners[start + k++] = start + i++;
      } else if (common[i + 1][k] >= common[i][k + 1]) {
        i++;
      } else {
        k++;
      }
    }
    return partners;
  }

  private static boolean isSame(Step a, Step b) {
    return a.shape().equals(b.shape());
  }
}
