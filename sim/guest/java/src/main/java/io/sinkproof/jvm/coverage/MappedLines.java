package io.sinkproof.jvm.coverage;

import io.sinkproof.jvm.Json;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel.MapMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.InsnList;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.LineNumberNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;

/**
 * Records the lines of a worker in mapped files. JaCoCo keeps its data on the heap, where SIGKILL
 * would lose it. The other side is sim/worker/line_files.h, which describes the files.
 */
public final class MappedLines {
  private static final int LINES_MAX = 1 << 16;
  private static final List<ByteBuffer> FLAGS = new CopyOnWriteArrayList<>();

  private MappedLines() {}

  /** Called by the probes. */
  public static void hit(int index, int line) {
    FLAGS.get(index).put(line, (byte) 1);
  }

  /** Returns the class with a probe before each line, or null if it names no source file. */
  public static byte[] addProbes(Path folder, byte[] bytes) throws IOException {
    ClassNode type = new ClassNode();
    new ClassReader(bytes).accept(type, 0);
    if (type.sourceFile == null || type.superName.startsWith("com/google/protobuf/")) {
      return null;
    }
    String name = type.name.replace('/', '.');
    Path listing = folder.resolve(name.concat(".json"));
    if (!Files.exists(listing)) {
      Files.write(listing, Json.toLine(Map.of("methods", methodsOf(type))));
    }
    return withProbes(type, map(folder.resolve(name.concat(".ran"))));
  }

  /** Does the same work to no effect, so that a fork server compiles it. */
  public static void rehearse(byte[] bytes) {
    ClassNode type = new ClassNode();
    new ClassReader(bytes).accept(type, 0);
    withProbes(type, 0);
  }

  private static byte[] withProbes(ClassNode type, int index) {
    for (MethodNode method : type.methods) {
      insertProbes(method.instructions, index);
    }
    ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
    type.accept(writer);
    return writer.toByteArray();
  }

  private static synchronized int map(Path path) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      FLAGS.add(file.getChannel().map(MapMode.READ_WRITE, 0, LINES_MAX));
    }
    return FLAGS.size() - 1;
  }

  private static List<Map<String, Object>> methodsOf(ClassNode type) {
    String file = Sources.of(type.name, type.sourceFile);
    List<Map<String, Object>> methods = new ArrayList<>();
    for (MethodNode method : type.methods) {
      SortedMap<Integer, Boolean> lines = new TreeMap<>();
      for (AbstractInsnNode instruction : method.instructions) {
        if (instruction instanceof LineNumberNode at) {
          lines.put(at.line, false);
        } else if (method.name.equals("main") && executesJob(instruction)) {
          break;
        }
      }
      if (!lines.isEmpty()) {
        methods.add(Listing.describe(file, type, method, lines, line -> false));
      }
    }
    return methods;
  }

  /** The job is unbounded, so the lines after this call never run. */
  private static boolean executesJob(AbstractInsnNode instruction) {
    return instruction instanceof MethodInsnNode call
        && call.name.equals("execute")
        && call.owner.startsWith("org/apache/flink/streaming/api/environment/");
  }

  private static void insertProbes(InsnList code, int index) {
    String owner = Type.getInternalName(MappedLines.class);
    InsnList due = new InsnList();
    for (AbstractInsnNode instruction : code.toArray()) {
      if (instruction instanceof LineNumberNode at) {
        due.add(new LdcInsnNode(index));
        due.add(new LdcInsnNode(at.line));
        due.add(new MethodInsnNode(Opcodes.INVOKESTATIC, owner, "hit", "(II)V"));
      } else if (instruction.getOpcode() == Opcodes.NEW) {
        code.insert(instruction, due); // A stack frame names the new object by the label before it.
      } else if (instruction.getOpcode() >= 0) {
        code.insertBefore(instruction, due);
      }
    }
  }
}
