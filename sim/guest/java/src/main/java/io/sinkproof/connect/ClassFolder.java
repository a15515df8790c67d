package io.sinkproof.connect;

import static org.objectweb.asm.Opcodes.ACC_ABSTRACT;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.objectweb.asm.ClassReader;

/** A plugin that is a folder of class files, such as Maven's target/classes. */
record ClassFolder(Path folder, List<Path> files) {
  /**
   * Fills a new folder with links to the files, and with a ServiceLoader manifest for each of the
   * given types that a class implements. No class is loaded.
   */
  void linkWithManifests(Path copy, Collection<String> types) throws IOException {
    for (Path file : files) {
      Path link = copy.resolve(folder.relativize(file));
      Files.createDirectories(link.getParent());
      Files.createSymbolicLink(link, file);
    }
    Path services = Files.createDirectories(copy.resolve("META-INF/services"));
    for (Map.Entry<String, List<String>> found : implementations(types).entrySet()) {
      Path manifest = services.resolve(found.getKey());
      Set<String> lines = new LinkedHashSet<>(found.getValue());
      if (Files.exists(manifest)) {
        lines.addAll(Files.readAllLines(manifest));
        Files.delete(manifest); // Writing to the link would change the user's file.
      }
      Files.write(manifest, lines);
    }
  }

  private Map<String, List<String>> implementations(Collection<String> types) throws IOException {
    Map<String, List<String>> found = new TreeMap<>();
    try (URLClassLoader loader = new URLClassLoader(new URL[] {folder.toUri().toURL()})) {
      for (Path file : files) {
        String path = folder.relativize(file).toString();
        ClassReader header = path.endsWith(".class") ? header(loader, path) : null;
        if (header == null
            || (header.getAccess() & ACC_ABSTRACT) != 0
            || !path.equals(header.getClassName() + ".class")) {
          continue;
        }
        Set<String> supertypes = new HashSet<>();
        addSupertypes(loader, header, supertypes);
        supertypes.retainAll(types);
        for (String type : supertypes) {
          found.computeIfAbsent(type, key -> new ArrayList<>()).add(dotted(header.getClassName()));
        }
      }
    }
    return found;
  }

  private static void addSupertypes(ClassLoader loader, ClassReader type, Set<String> supertypes)
      throws IOException {
    List<String> names = new ArrayList<>(List.of(type.getInterfaces()));
    names.add(type.getSuperName());
    for (String name : names) {
      boolean isNew = name != null && !name.startsWith("java/") && supertypes.add(dotted(name));
      ClassReader parent = isNew ? header(loader, name + ".class") : null;
      if (parent != null) {
        addSupertypes(loader, parent, supertypes);
      }
    }
  }

  /** Returns null if the file is missing or invalid. Kafka's own scan skips such a class too. */
  private static ClassReader header(ClassLoader loader, String path) throws IOException {
    try (InputStream in = loader.getResourceAsStream(path)) {
      ClassReader header = in == null ? null : new ClassReader(in);
      return header == null || header.getClassName() == null ? null : header;
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      return null;
    }
  }

  private static String dotted(String internalName) {
    return internalName.replace('/', '.');
  }
}
