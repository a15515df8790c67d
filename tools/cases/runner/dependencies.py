"""Fetches and builds what cases need. Downloads are kept in the cache that clones share."""

import fcntl
import glob
import os
import shlex
import shutil
import subprocess
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path

import inputs

from .table import Dependency, Table

WORK = Path("build/cases")
HOST_JAR = Path("build/hosts/sinkproof-flink.jar")
MAVEN_LOCK = "tools/make/java.mk"  # the one that the Makefile takes
QUICK_JVM = ["-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"]


class SetupError(Exception):
    pass


@dataclass
class Provided:
    classpath: list[str] = field(default_factory=list)
    plugin_path: list[str] = field(default_factory=list)
    python: str = ""
    flags: str = ""


def must(*command: str | Path) -> str:
    done = subprocess.run(command, capture_output=True, errors="replace", stdin=subprocess.DEVNULL)
    if done.returncode != 0:
        raise SetupError(f"{command[0]} has status {done.returncode}:\n{done.stdout}{done.stderr}")
    return done.stdout


@contextmanager
def locked(path: Path) -> Iterator[None]:
    path.parent.mkdir(parents=True, exist_ok=True)
    with path.with_name(f"{path.name}.lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        yield


def made(folder: Path, key: str, make: Callable[[Path], object]) -> Path:
    """Fills the folder, unless that has been done with the same key."""
    folder = folder.absolute()
    stamp = folder / ".made"
    with locked(folder):
        if not stamp.exists() or stamp.read_text() != key:
            shutil.rmtree(folder, ignore_errors=True)
            folder.mkdir()
            make(folder)
            stamp.write_text(key)
    return folder


def downloaded(parts: list[str], make: Callable[[Path], object]) -> Path:
    key = inputs.combine(parts)
    return made((inputs.cache_folder() or WORK) / "downloads" / key[:16], key, make)


def matches(patterns: list[str]) -> list[Path]:
    paths = []
    for pattern in patterns:
        if not (found := sorted(glob.glob(pattern, recursive=True))):
            raise SetupError(f"no file matches {pattern}")
        paths += [Path(name).absolute() for name in found]
    return paths


def entries_of(classpath: str) -> list[str]:
    """Takes what --classpath takes."""
    if classpath.startswith("@"):
        classpath = matches([classpath[1:]])[0].read_text().strip()
    entries = [f"{each}.jar" if each.endswith("*") else each for each in classpath.split(":")]
    return [str(path) for path in matches([each for each in entries if each])]


def digest_of(entries: list[str]) -> str:
    paths = map(Path, entries)
    return inputs.combine(
        inputs.of_tree(path) if path.is_dir() else inputs.of_installed_file(path) for path in paths
    )


def pom_of(dependency: Dependency) -> str:
    def element(tag: str, coordinates: str, rest: str = "") -> str:
        names = ("groupId", "artifactId", "version", "classifier")
        pairs = zip(names, coordinates.split(":"), strict=False)
        return f"<{tag}>{''.join(f'<{name}>{text}</{name}>' for name, text in pairs)}{rest}</{tag}>"

    def artifact(line: str) -> str:
        coordinates, *own = line.split()
        names = dependency.exclude + [word.removeprefix("-") for word in own]
        excluded = "".join(element("exclusion", name) for name in names)
        return element("dependency", coordinates, f"<exclusions>{excluded}</exclusions>")

    imported = "<type>pom</type><scope>import</scope>"
    boms = "".join(element("dependency", bom, imported) for bom in dependency.boms)
    return element(
        "project",
        "io.sinkproof:case:1",
        "<modelVersion>4.0.0</modelVersion>"
        f"<dependencyManagement><dependencies>{boms}</dependencies></dependencyManagement>"
        f"<dependencies>{''.join(map(artifact, dependency.maven))}</dependencies>",
    )


def maven_jars(dependency: Dependency) -> list[str]:
    pom = Path(dependency.pom).read_text() if dependency.pom else pom_of(dependency)

    def resolve(folder: Path) -> None:
        (folder / "pom.xml").write_text(pom)
        must(
            *("env", f"MAVEN_OPTS={' '.join(QUICK_JVM)}", "flock", MAVEN_LOCK),
            *("mvn", "-B", "-q", "-f", f"{folder}/pom.xml", *shlex.split(dependency.maven_flags)),
            "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath",
            f"-Dsinkproof.hosts={HOST_JAR.parent.absolute()}",
            *("-DexcludeGroupIds=io.sinkproof", f"-Dmdep.outputFile={folder}/jars"),
        )

    folder = downloaded([pom, dependency.maven_flags], resolve)
    if not all(map(os.path.exists, (folder / "jars").read_text().split(":"))):
        resolve(folder)  # Maven's repository has been cleared
    return entries_of(f"@{folder}/jars")


def python_of(dependency: Dependency) -> str:
    if dependency.python:
        return must(dependency.python, "-c", "import sys; print(sys.executable)").strip()
    listed = Path(dependency.requirements).read_text() if dependency.requirements else ""
    wanted = "\n".join([listed, *dependency.pypi])

    def install(folder: Path) -> None:
        (folder / "wanted").write_text(wanted)
        must(dependency.interpreter or sys.executable, "-m", "venv", folder)
        must(folder / "bin/pip", "install", "-q", "--no-compile", "-r", folder / "wanted")
        must("tools/interop/clients/keep-offline", folder)

    key = [dependency.interpreter or sys.version, wanted]
    return str(downloaded(key, install) / "bin/python") if wanted else ""


def compile_java(sources: list[Path], classpath: list[str], into: Path) -> None:
    """A folder among the sources has resources."""
    for folder in filter(Path.is_dir, sources):
        shutil.copytree(folder, into, dirs_exist_ok=True)
    must(
        *("javac", *(f"-J{flag}" for flag in QUICK_JVM), "-proc:none", "-encoding", "UTF-8", "-g"),
        *("-cp", ":".join([str(HOST_JAR), *classpath]), "-d", into),
        *(path for path in sources if path.suffix == ".java"),
    )


def pack(entries: list[str], into: Path) -> None:
    into.mkdir(exist_ok=True)
    for path in map(Path, entries):
        if path.is_dir():
            must("jar", "--create", "--file", into / f"{path.name}.jar", "-C", path, ".")
        else:
            shutil.copy(path, into)


def obstacle(dependencies: list[Dependency]) -> str:
    """Why a case cannot run here, or nothing."""
    for dependency in dependencies:
        if dependency.variable and not os.environ.get(dependency.variable):
            return f"${dependency.variable} does not name its jars"
        for program in dependency.programs:
            if shutil.which(program) is None:
                return f"{program} is not on the PATH"
    return ""


class Provider:
    def __init__(self, table: Table) -> None:
        self.table = table
        self.ready: dict[str, Provided] = {}

    def provide(self, names: list[str]) -> Provided:
        result = Provided()
        for name in self.table.closure(names):
            if name not in self.ready:
                self.ready[name] = self.prepare(name)
            own = self.ready[name]
            result.classpath += [each for each in own.classpath if each not in result.classpath]
            result.plugin_path += own.plugin_path
            result.flags += f" {self.table.dependencies[name].flags}"
            result.python = result.python or own.python
        return result

    def prepare(self, name: str) -> Provided:
        dependency = self.table.dependencies[name]
        below = self.provide(dependency.needs + dependency.compile_with).classpath
        if dependency.debian:
            must("tools/setup", "packages", *dependency.debian)
        if dependency.make:
            with locked(WORK / "make"):
                must("make", "-s", "-o", "build/sinkproof", "-o", HOST_JAR, *dependency.make)
        jars = entries_of(os.environ[dependency.variable]) if dependency.variable else []
        jars += [entry for each in dependency.classpath for entry in entries_of(each)]
        if dependency.maven or dependency.pom:
            jars += maven_jars(dependency)
        if sources := matches(dependency.sources):
            path = jars + below
            key = digest_of([str(HOST_JAR), *map(str, sources), *path])
            folder = made(WORK / ".classes" / name, key, lambda to: compile_java(sources, path, to))
            if dependency.jar:
                packed = made(WORK / ".jars" / name, key, lambda to: pack([str(folder)], to))
                folder = packed / f"{name}.jar"
            jars = [str(folder), *jars]
        if dependency.plugin:
            folder = WORK / ".plugins" / name
            folder = made(folder, digest_of(jars), lambda to: pack(jars, to / name))
            return Provided(plugin_path=[str(folder)])
        return Provided(classpath=jars, python=python_of(dependency))
