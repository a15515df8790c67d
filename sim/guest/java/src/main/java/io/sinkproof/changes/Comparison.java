package io.sinkproof.changes;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sinkproof.changes.Build.Entry;
import io.sinkproof.connect.ConnectSinks;
import io.sinkproof.flink.FlinkSinks;
import io.sinkproof.jvm.Json;
import io.sinkproof.jvm.OwnCode;
import io.sinkproof.jvm.Projects;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.zip.ZipFile;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.MethodNode;

/** Lists what differs between two class paths, in the form that sim/check/base/change.h gives. */
public final class Comparison {
  private final Build old;
  private final Build now;
  private final OwnCode own;
  private final boolean isProgram;
  private final boolean isJob;
  private final Map<Path, Set<String>> sinkProjects = new HashMap<>();
  private final Set<String> ownProjects = new HashSet<>();
  private final List<Map<String, Object>> methods = new ArrayList<>();
  private final Set<String> others = new TreeSet<>();
  private final List<String> ownClasses = new ArrayList<>();
  private References references;
  private long digest;

  private Comparison(String kind, String oldPath, String newPath) throws IOException {
    Map<Path, ZipFile> jars = new HashMap<>();
    old = new Build(oldPath, jars);
    now = new Build(newPath, jars);
    own = new OwnCode(kind.equals("connect") ? ConnectSinks.API : FlinkSinks.API, "/");
    isProgram = kind.equals("program");
    isJob = kind.equals("job");
  }

  /**
   * Takes a kind and the two class paths, the earlier first. Prints JSON. The kind is flink or
   * connect for a sink, job for a whole one, and program where
   * a framework may use any class.
   */
  public static void main(String[] args) throws IOException {
    Map<String, Object> result;
    try {
      result = of(args[0], args[1], args[2]);
    } catch (IOException | UncheckedIOException | IllegalArgumentException e) {
      result = Map.of("problem", String.valueOf(e.getMessage()));
    }
    System.out.write(Json.toLine(result));
    System.out.flush();
  }

  static Map<String, Object> of(String kind, String oldPath, String newPath) throws IOException {
    Comparison comparison = new Comparison(kind, oldPath, newPath);
    comparison.compare();
    return Map.of(
        "methods", comparison.methods,
        "others", List.copyOf(comparison.others),
        "classes", comparison.ownClasses,
        "digest", comparison.digest);
  }

  private void compare() {
    Set<String> names = new HashSet<>(old.names());
    names.addAll(now.names());
    names.removeIf(name -> !now.differsFrom(old, name));
    if (!names.isEmpty() && !isProgram) {
      findOwnClasses();
    }
    for (String name : new TreeSet<>(names)) {
      Entry entry = now.first(name) != null ? now.first(name) : old.first(name);
      digest ^= name.endsWith(Build.CLASS) && isOwn(entry) ? 0 : entry.checksum();
      if (!name.endsWith(Build.CLASS)) {
        others.add(entry.file() != null ? name : name + " in " + entry.place().getFileName());
      } else if (!isOwn(entry)) {
        others.add(entry.place().getFileName().toString());
      } else if (now.first(name) != null) {
        compareClass(old.first(name), entry);
      } else if (isProgram || !references.wordsThatLeadTo(classOf(name)).isEmpty()) {
        others.add(name); // It is gone, and may still be used.
      }
    }
  }

  private static String classOf(String fileName) {
    return fileName.substring(0, fileName.length() - Build.CLASS.length());
  }

  private boolean isMeasured(Entry entry) {
    return entry.file() != null
        || own.mayInclude(entry.name())
            && sinkProjects
                .computeIfAbsent(entry.place(), own::sinkProjectsIn)
                .contains(Projects.of(entry.name()));
  }

  private boolean isOwn(Entry entry) {
    return entry.file() != null
        || own.mayInclude(entry.name())
            && (isProgram || ownProjects.contains(Projects.of(entry.name())));
  }

  private void findOwnClasses() {
    List<Entry> all =
        now.names().stream().filter(name -> name.endsWith(Build.CLASS)).map(now::first).toList();
    all.stream().filter(this::isMeasured).forEach(it -> ownProjects.add(Projects.of(it.name())));
    Map<String, ClassNode> classes = new HashMap<>();
    all.stream()
        .filter(this::isOwn)
        .map(entry -> parse(now.read(entry)))
        .forEach(type -> classes.put(type.name, type));
    classes.keySet().forEach(name -> ownClasses.add(name.replace('/', '.')));
    Set<String> providers = new HashSet<>();
    for (String name : now.names()) {
      for (Entry list : name.startsWith(Build.SERVICES) ? now.all(name) : List.<Entry>of()) {
        new String(now.read(list), UTF_8)
            .lines()
            .forEach(line -> providers.add(line.replaceFirst("#.*", "").strip().replace('.', '/')));
      }
    }
    references = new References(classes, providers, isJob);
  }

  private static ClassNode parse(byte[] bytes) {
    ClassNode type = new ClassNode();
    new ClassReader(bytes).accept(type, ClassReader.SKIP_FRAMES);
    return type;
  }

  /** Comments and formatting change only line numbers, and renamed variables only their names. */
  private static byte[] withoutDebugging(byte[] bytes) {
    ClassWriter writer = new ClassWriter(0);
    new ClassReader(bytes).accept(writer, ClassReader.SKIP_DEBUG);
    return writer.toByteArray();
  }

  private void compareClass(Entry oldEntry, Entry entry) {
    byte[] bytes = now.read(entry);
    byte[] oldBytes = oldEntry == null ? null : old.read(oldEntry);
    if (oldBytes != null && Arrays.equals(withoutDebugging(oldBytes), withoutDebugging(bytes))) {
      return;
    }
    ClassNode type = parse(bytes);
    List<MethodNode> before = oldBytes == null ? List.of() : parse(oldBytes).methods;
    int known = methods.size();
    for (MethodNode method : type.methods) {
      Body body = new Body(method);
      SortedSet<Integer> lines = changedLines(before, method, body);
      if (!lines.isEmpty()) {
        Map<String, Object> change = describe(entry, type, References.idOf(type, method), lines);
        change.put("name", method.name.replaceFirst("^lambda\\$(.*)\\$\\d+$", "a lambda in $1"));
        change.putAll(Map.of("first", body.firstLine(), "last", body.lastLine()));
        change.put("digest", body.digest());
        SortedSet<String> reads = Body.namesUsedBy(method);
        before.stream()
            .filter(was -> was.name.equals(method.name))
            .forEach(was -> reads.addAll(Body.namesUsedBy(was)));
        change.put("reads", List.copyOf(reads));
        before.stream()
            .filter(was -> isSame(was, method))
            .map(was -> List.copyOf(body.conditionsWidenedSince(new Body(was))))
            .forEach(conditions -> change.put("conditions", conditions));
        methods.add(change);
      }
    }
    // A field, a modifier or a removed method changes the class as a whole.
    if (methods.size() == known || !declarationsOf(type).equals(declarationsOf(oldBytes))) {
      Map<String, Object> change = describe(entry, type, type.name, List.of());
      change.put("digest", declarationsOf(type).hashCode());
      methods.add(change);
    }
  }

  private static List<String> declarationsOf(byte[] bytesOrNull) {
    return bytesOrNull == null ? List.of() : declarationsOf(parse(bytesOrNull));
  }

  private static List<String> declarationsOf(ClassNode type) {
    List<String> all = new ArrayList<>(type.interfaces);
    all.add(type.superName);
    type.fields.forEach(it -> all.add(it.access + it.name + it.desc + it.value));
    type.methods.stream()
        .filter(it -> !it.name.startsWith("lambda$"))
        .forEach(it -> all.add(it.access + it.name + it.desc));
    return all;
  }

  /** Of the earlier methods with its name, the most similar is taken for its earlier form. */
  private static SortedSet<Integer> changedLines(
      List<MethodNode> before, MethodNode method, Body body) {
    SortedSet<Integer> fewest = body.linesChangedSince(null);
    boolean isLambda = method.name.startsWith("lambda$");
    boolean isNew = before.stream().noneMatch(it -> isSame(it, method));
    for (MethodNode was : before) {
      boolean isCandidate =
          isLambda || isNew
              ? Body.unnumbered(was.name).equals(Body.unnumbered(method.name))
              : isSame(was, method);
      if (isCandidate) {
        SortedSet<Integer> lines = body.linesChangedSince(new Body(was));
        fewest = lines.size() < fewest.size() ? lines : fewest;
      }
    }
    return fewest;
  }

  private static boolean isSame(MethodNode a, MethodNode b) {
    return a.name.equals(b.name) && a.desc.equals(b.desc);
  }

  private Map<String, Object> describe(
      Entry entry, ClassNode type, String id, Collection<Integer> lines) {
    Map<String, Object> change = new LinkedHashMap<>();
    change.put("file", References.fileOf(type));
    change.put("lines", List.copyOf(lines));
    change.put("words", isProgram ? List.of(References.ANY) : references.wordsThatLeadTo(id));
    if (!isProgram && !isJob && isMeasured(entry) && type.sourceFile != null) {
      change.put("is_measured", true);
      change.put("around", references.filesAround(type));
    }
    return change;
  }
}
