package io.sinkproof.flink.sql;

import io.sinkproof.jvm.Refusal;
import io.sinkproof.jvm.Secrets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The sinks of a job's files, each under the name that --table takes. It needs no jar of Flink. */
final class Sinks {
  private final Map<String, Target> written = new LinkedHashMap<>();
  private final List<Refusal> problems = new ArrayList<>();
  private final List<Statement> statements = new ArrayList<>();
  private List<Target> declared;

  private Sinks() {}

  static Sinks read(String job, Flags flags) throws Refusal {
    Variables variables = Variables.of(flags, System.getenv());
    List<Path> paths = Source.pathsOf(job);
    Sinks sinks = new Sinks();
    List<Source> sources = new ArrayList<>();
    for (Path path : paths) {
      try {
        String name = path.equals(Path.of(job)) ? "" : path.toString();
        Source source = variables.expand(Source.read(path, name));
        Secrets.registerSql(source.text());
        sources.add(source);
      } catch (Refusal e) {
        sinks.problems.add(e);
      }
    }
    return sinks.fill(job, sources);
  }

  static Sinks of(Source... sources) {
    return new Sinks().fill("", List.of(sources));
  }

  /** Returns why some files were not read to their end. The others still have their sinks. */
  List<Refusal> problems() {
    return problems;
  }

  /** Returns all statements of the files, with the jobs last. */
  List<Statement> statements() {
    return statements;
  }

  List<Target> written() {
    return List.copyOf(written.values());
  }

  List<Target> declared() {
    return declared;
  }

  /** Takes the name that --table gives, or null for all. */
  Map<String, Target> named(String wanted) throws Refusal {
    Map<String, Target> all = written.isEmpty() ? byName(declared) : written;
    Map<String, Target> found = wanted == null ? all : matching(all, wanted);
    found = found.isEmpty() && wanted != null ? matching(byName(declared), wanted) : found;
    boolean isClear = !found.isEmpty() && (found.size() == 1 || !written.isEmpty());
    if (!problems.isEmpty() && (!isClear || written.isEmpty())) {
      throw problems.get(0);
    }
    if (all.isEmpty()) {
      throw new Refusal("the job has no CREATE TABLE");
    }
    if (found.isEmpty()) {
      throw new Refusal("--table " + wanted + ": no such table; the job has " + list(all));
    }
    if (!isClear) {
      throw ambiguity(found);
    }
    return found;
  }

  /** Returns the one sink that a process is to run. */
  Map.Entry<String, Target> only(String wanted) throws Refusal {
    Map<String, Target> found = new LinkedHashMap<>(named(wanted));
    if (found.values().stream().anyMatch(target -> !target.isDiscarding())) {
      found.values().removeIf(Target::isDiscarding);
    }
    if (found.size() > 1) {
      throw ambiguity(found);
    }
    return found.entrySet().iterator().next();
  }

  private Sinks fill(String job, List<Source> sources) {
    List<List<Statement>> files = new ArrayList<>();
    for (Source source : sources) {
      try {
        files.add(Lexer.split(source));
      } catch (Refusal e) {
        problems.add(e);
      }
    }
    files.sort(Comparator.comparing(Script::isJob));
    Script script = new Script(job);
    for (List<Statement> file : files) {
      statements.addAll(file);
      try {
        script.read(file);
      } catch (Refusal e) {
        problems.add(e);
      }
    }
    written.putAll(byName(script.written()));
    declared = script.declared();
    return this;
  }

  /** The second sink of a name is NAME-2. */
  private static Map<String, Target> byName(List<Target> targets) {
    Map<String, Target> all = new LinkedHashMap<>();
    for (Target target : targets) {
      String name = target.name().table();
      for (int number = 2; all.containsKey(name); number++) {
        name = target.name().table() + "-" + number;
      }
      all.put(name, target);
    }
    return all;
  }

  private static Map<String, Target> matching(Map<String, Target> all, String wanted) {
    if (all.containsKey(wanted)) {
      return Map.of(wanted, all.get(wanted));
    }
    Map<String, Target> found = new LinkedHashMap<>(all);
    found.values().removeIf(target -> !("." + target.name()).endsWith("." + wanted));
    return found;
  }

  private static Refusal ambiguity(Map<String, Target> found) {
    return new Refusal("the sink could be any of " + list(found) + "; name it with --table");
  }

  private static String list(Map<String, Target> all) {
    return String.join(", ", all.keySet());
  }
}
