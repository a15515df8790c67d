package io.sinkproof.changes;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.TypeInsnNode;

/**
 * Which of a sink's own classes can lead to which of its methods.
 *
 * <p>A library may call any method of an object, so a class leads to all its methods. Only a static
 * or private method that has callers is reached through those. A class is also reached by its name
 * in a string, and a service provider from anywhere. Flink uses a table's factory only if a table
 * names it, and the check of a sink never asks it for a source.
 */
final class References {
  /** Stands for any check. */
  static final String ANY = "";

  private static final Pattern NAME = Pattern.compile("[\\w$./-]+");
  private static final Pattern DESCRIBED = Pattern.compile("L([^;<]+)[;<]");

  private final Map<String, ClassNode> classes;
  private final Map<String, Set<String>> users = new HashMap<>();
  private final Map<String, Set<String>> factories = new HashMap<>(); // by identifier
  private final Map<String, String> wordOfProvider = new HashMap<>();

  /** Takes the own classes, and the names of all service providers, in the JVM's internal form. */
  References(Map<String, ClassNode> classes, Set<String> providers, boolean hasSources) {
    this.classes = classes;
    for (ClassNode type : classes.values()) {
      if (providers.contains(type.name)) {
        String word = identifierOf(type);
        wordOfProvider.put(type.name, word);
        factories.computeIfAbsent(word, key -> new HashSet<>()).add(type.name);
      }
    }
    for (ClassNode type : classes.values()) {
      link(type.name, type.superName);
      type.interfaces.forEach(name -> link(type.name, name));
      type.fields.forEach(field -> linkDescribed(type.name, field.desc + field.signature));
      for (MethodNode method : type.methods) {
        method.instructions.forEach(node -> linkInstruction(idOf(type, method), node));
      }
    }
    for (ClassNode type : classes.values()) {
      for (MethodNode method : type.methods) {
        String id = idOf(type, method);
        boolean isBound = (method.access & (Opcodes.ACC_STATIC | Opcodes.ACC_PRIVATE)) != 0;
        boolean hasCallers = users.getOrDefault(id, Set.of()).stream().anyMatch(u -> !id.equals(u));
        boolean isUsed = hasSources || !method.name.equals("createDynamicTableSource");
        if (isUsed && !(isBound && hasCallers)) {
          link(type.name, id);
        }
      }
    }
  }

  static String idOf(ClassNode type, MethodNode method) {
    return type.name + " " + method.name + method.desc;
  }

  static String fileOf(ClassNode type) {
    return type.sourceFile == null
        ? type.name + Build.CLASS
        : type.name.substring(0, type.name.lastIndexOf('/') + 1) + type.sourceFile;
  }

  private static String identifierOf(ClassNode type) {
    for (MethodNode method : type.methods) {
      for (AbstractInsnNode node : method.instructions) {
        if (method.name.equals("factoryIdentifier")
            && node instanceof LdcInsnNode constant
            && node.getNext().getOpcode() == Opcodes.ARETURN) {
          return constant.cst.toString();
        }
      }
    }
    return ANY;
  }

  private void link(String user, String used) {
    users.computeIfAbsent(used, key -> new HashSet<>()).add(user);
  }

  private void linkDescribed(String user, String descriptor) {
    for (Matcher name = DESCRIBED.matcher(descriptor); name.find(); ) {
      link(user, name.group(1));
    }
  }

  private void linkCall(String user, String owner, String name, String descriptor) {
    link(user, owner);
    link(user, owner + " " + name + descriptor);
  }

  private void linkConstant(String user, Object constant) {
    if (constant instanceof Handle to) {
      linkCall(user, to.getOwner(), to.getName(), to.getDesc());
    } else if (constant instanceof String text) {
      for (Matcher word = NAME.matcher(text); word.find(); ) {
        link(user, word.group().replace('.', '/'));
        if (text.equals(word.group()) || text.contains("'" + word.group() + "'")) {
          factories.getOrDefault(word.group(), Set.of()).forEach(name -> link(user, name));
        }
      }
    } else {
      linkDescribed(user, constant.toString());
    }
  }

  private void linkInstruction(String user, AbstractInsnNode node) {
    if (node instanceof MethodInsnNode call) {
      linkCall(user, call.owner, call.name, call.desc);
    } else if (node instanceof FieldInsnNode field) {
      link(user, field.owner);
    } else if (node instanceof TypeInsnNode type) {
      link(user, type.desc);
    } else if (node instanceof LdcInsnNode constant) {
      linkConstant(user, constant.cst);
    } else if (node instanceof InvokeDynamicInsnNode call) {
      linkDescribed(user, call.desc);
      for (Object argument : call.bsmArgs) {
        linkConstant(user, argument);
      }
    }
  }

  /** Takes a class or method. A check that reaches it has one of these words in its target. */
  List<String> wordsThatLeadTo(String id) {
    Set<String> seen = new HashSet<>(Set.of(id));
    Set<String> words = new TreeSet<>();
    for (Deque<String> open = new ArrayDeque<>(seen); !open.isEmpty(); ) {
      String next = open.pop();
      if (classes.containsKey(next)) {
        words.add(next.replace('/', '.'));
      }
      if (wordOfProvider.containsKey(next)) {
        words.add(wordOfProvider.get(next));
      }
      users.getOrDefault(next, Set.of()).stream().filter(seen::add).forEach(open::add);
    }
    return new ArrayList<>(words);
  }

  /**
   * Returns the source files of a class and of those that use it directly. A table's factory does
   * not count, because Flink asks each one for its identifier.
   */
  List<String> filesAround(ClassNode type) {
    Set<String> files = new TreeSet<>(Set.of(fileOf(type)));
    for (String user : users.getOrDefault(type.name, Set.of())) {
      String name = user.split(" ")[0];
      if (wordOfProvider.getOrDefault(name, ANY).equals(ANY)) {
        files.add(fileOf(classes.get(name)));
      }
    }
    return new ArrayList<>(files);
  }
}
