package io.sinkproof.jvm.coverage;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.function.UnaryOperator;
import org.jacoco.core.analysis.Analyzer;
import org.jacoco.core.analysis.CoverageBuilder;
import org.jacoco.core.analysis.IClassCoverage;
import org.jacoco.core.analysis.ICounter;
import org.jacoco.core.analysis.IMethodCoverage;
import org.jacoco.core.data.ExecutionData;
import org.jacoco.core.data.ExecutionDataStore;
import org.jacoco.core.tools.ExecFileLoader;
import org.jacoco.report.IReportVisitor;
import org.jacoco.report.xml.XMLFormatter;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.LineNumberNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.TryCatchBlockNode;

/** The methods and lines of the sink's classes. */
public final class Listing {
  private final ExecutionDataStore store;
  private final CoverageBuilder coverage = new CoverageBuilder();
  private final Map<String, ClassNode> classes = new TreeMap<>();

  /** Merges files of {@link Probes#save}. Without any, it takes this process's data. */
  public Listing(List<String> files) throws IOException {
    ExecFileLoader loader = new ExecFileLoader();
    for (String file : files) {
      loader.load(new File(file));
    }
    store = files.isEmpty() ? Probes.current() : loader.getExecutionDataStore();
    for (ExecutionData data : store.getContents()) {
      // An enum may have run in an earlier check of this JVM. It counts if other code refers to it.
      URL file = files.isEmpty() ? null : ClassFiles.find(data.getName());
      if (file == null
          || !Probes.isInitializedOnce(new ClassReader(ClassFiles.read(file)).getAccess())) {
        add(data.getName());
      }
    }
  }

  /** Adds the classes that the others refer to. Takes what gives the project of a class. */
  public void addUnloaded(UnaryOperator<String> projectOf) throws IOException {
    for (String name : UnloadedClasses.of(List.copyOf(classes.keySet()), projectOf)) {
      add(name);
    }
  }

  private void add(String className) throws IOException {
    URL file = ClassFiles.find(className);
    if (file != null) {
      byte[] bytes = ClassFiles.read(file);
      new Analyzer(store, coverage).analyzeClass(bytes, className);
      ClassNode node = new ClassNode();
      new ClassReader(bytes).accept(node, ClassReader.SKIP_FRAMES);
      classes.put(className, node);
    }
  }

  /** Writes jacoco.exec and jacoco.xml. */
  public void write(Path folder) throws IOException {
    Probes.write(store, folder.resolve("jacoco.exec"));
    try (OutputStream out = Files.newOutputStream(folder.resolve("jacoco.xml"))) {
      IReportVisitor report = new XMLFormatter().createVisitor(out);
      report.visitInfo(List.of(), store.getContents());
      report.visitBundle(coverage.getBundle("sinkproof"), null);
      report.visitEnd();
    }
  }

  /** Returns the methods as the host protocol has them. */
  public List<Map<String, Object>> methods() {
    Map<String, IMethodCoverage> measured = new HashMap<>();
    for (IClassCoverage type : coverage.getClasses()) {
      for (IMethodCoverage method : type.getMethods()) {
        if (!type.isNoMatch()) {
          measured.put(type.getName() + method.getName() + method.getDesc(), method);
        }
      }
    }
    List<Map<String, Object>> methods = new ArrayList<>();
    for (ClassNode type : classes.values()) {
      String file = type.sourceFile == null ? null : Sources.of(type.name, type.sourceFile);
      for (MethodNode code : type.methods) {
        IMethodCoverage method = measured.get(type.name + code.name + code.desc);
        if (file != null && method != null && method.getFirstLine() > 0) {
          IntPredicate lacksBranch =
              line -> method.getLine(line).getBranchCounter().getMissedCount() > 0;
          methods.add(describe(file, type, code, linesOf(method), lacksBranch));
        }
      }
    }
    return methods;
  }

  /** A call of an instance method may reach any method of that name. */
  private static String idOf(String owner, String name, boolean isStatic) {
    return isStatic || name.startsWith("<") || name.startsWith("lambda$") ? owner + name : name;
  }

  private static Set<String> callsOf(MethodNode code) {
    Set<String> ids = new TreeSet<>();
    for (AbstractInsnNode instruction : code.instructions) {
      if (instruction instanceof MethodInsnNode call && !call.owner.startsWith("java/")) {
        ids.add(idOf(call.owner, call.name, call.getOpcode() == Opcodes.INVOKESTATIC));
      } else if (instruction instanceof InvokeDynamicInsnNode call) {
        for (Object argument : call.bsmArgs) {
          if (argument instanceof Handle to) {
            ids.add(idOf(to.getOwner(), to.getName(), to.getTag() == Opcodes.H_INVOKESTATIC));
          }
        }
      }
    }
    return ids;
  }

  /**
   * Takes the lines of a method, of which there is at least one, and whether each has run.
   *
   * @param lacksBranch whether a line is known to have a branch that has not run
   */
  static Map<String, Object> describe(
      String file,
      ClassNode type,
      MethodNode code,
      SortedMap<Integer, Boolean> ran,
      IntPredicate lacksBranch) {
    Map<Integer, String> handlers = new HashMap<>();
    for (TryCatchBlockNode block : code.tryCatchBlocks) {
      if (block.type != null && block.handler.getNext() instanceof LineNumberNode at) {
        handlers.putIfAbsent(at.line, "catch " + simpleName(block.type));
      }
    }
    List<List<Object>> lines = new ArrayList<>();
    for (int line : ran.keySet()) {
      String handler = handlers.getOrDefault(line, "");
      lines.add(List.of(line, ran.get(line), handler, lacksBranch.test(line)));
    }
    return Map.of(
        "file", file,
        "class", simpleName(type.name),
        "name", code.name.replaceAll("^lambda\\$(.*)\\$\\d+$", "a lambda in $1"),
        "id", idOf(type.name, code.name, (code.access & Opcodes.ACC_STATIC) != 0),
        "line", ran.firstKey(),
        "calls", List.copyOf(callsOf(code)),
        "lines", lines);
  }

  private static SortedMap<Integer, Boolean> linesOf(IMethodCoverage method) {
    SortedMap<Integer, Boolean> ran = new TreeMap<>();
    for (int line = method.getFirstLine(); line <= method.getLastLine(); line++) {
      int status = method.getLine(line).getStatus();
      if (status != ICounter.EMPTY) {
        ran.put(line, status != ICounter.NOT_COVERED);
      }
    }
    return ran;
  }

  private static String simpleName(String internalName) {
    return internalName.substring(internalName.lastIndexOf('/') + 1);
  }
}
