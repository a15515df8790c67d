"""The cache, the summary and the soak, on small trees with the real make, gcc and clang."""

import os
import re
import subprocess
import sys
import time
from pathlib import Path

import cached
import inputs
import pytest
import soak
import soak_jobs
from soak_jobs import Job

HERE = Path(__file__).resolve().parent
MAKEFILE = """\
N ?= 1
.PHONY: FORCE a b shared fails skips samples cuts broken
log = @echo $@ >>../made
a b: shared ; $(log)
shared: ; $(log)
fails: ; $(log); exit 1
skips: ; $(log); exit 77
samples: ; @echo sampled every tenth >>$$GATE_NOTES
cuts: ; @echo tests 3 0 1 >>$$GATE_NOTES; echo cut 2 >>$$GATE_NOTES
strays: ; @echo refused a look-up of x >>$$SINKPROOF_REFUSALS
varies: ; $(log); echo uncached >>$$GATE_NOTES
edits: ; $(log); echo 2 >source
broken: fails ; $(log)
"""


@pytest.fixture(autouse=True)
def tree(tmp_path, monkeypatch):
    (tmp_path / "tree").mkdir()
    monkeypatch.chdir(tmp_path / "tree")
    for name in ("CI", "MAKE", "MAKEFLAGS", "MAKELEVEL", "GATE_NOTES"):
        monkeypatch.delenv(name, raising=False)
    monkeypatch.setenv("SINKPROOF_CACHE", str(tmp_path / "cache"))
    Path("Makefile").write_text(MAKEFILE)
    Path("source").write_text("1\n")


def tool(name, *words, **variables):
    """Returns the exit status, the output, and what was logged as made."""
    Path("../made").write_text("")
    done = subprocess.run(
        [sys.executable, "-B", HERE / name, *words],
        env=os.environ | variables,
        capture_output=True,
        text=True,
    )
    return done.returncode, done.stdout, sorted(Path("../made").read_text().split())


def made(*steps, **variables):
    return tool("run.py", *steps, **variables)[2]


def script(path, text):
    Path(path).parent.mkdir(exist_ok=True)
    Path(path).write_text(f"#!/bin/sh\n{text}\n")
    Path(path).chmod(0o755)


def test_steps_share_prerequisites_and_only_failures_run_again():
    status, output, first = tool("run.py", "a", "b", "fails")
    assert (status, first) == (1, ["a", "b", "fails", "shared"])
    assert output.endswith("\n2 passed, 1 failed\n")
    status, output, second = tool("run.py", "a", "b", "fails")
    assert (status, second) == (1, ["fails"])
    assert output.endswith("\n2 passed, 1 failed\n")


def test_the_count_is_the_same_without_the_cache():
    steps = ("a", "samples", "cuts", "skips")
    outputs = [tool("run.py", *steps)[1], tool("run.py", *steps)[1]]
    _, uncached, again = tool("run.py", *steps, SINKPROOF_CACHE="off")
    assert "a" in again
    for output in (*outputs, uncached):
        assert output.endswith("\n4 passed, 0 failed, 2 skipped, 1 sampled, 2 cut off\n")
        verdicts = [line[:8].strip() for line in output.splitlines()[-6:-2]]
        assert verdicts == ["ok", "sampled", "cut off", "SKIPPED"]


@pytest.mark.parametrize("mode", [(), ("--in-order",)])
def test_a_skipped_step_runs_again_and_fails_ci(mode):
    assert tool("run.py", *mode, "skips")[::2] == (0, ["skips"])
    assert tool("run.py", *mode, "skips", CI="true")[::2] == (1, ["skips"])


def test_a_step_whose_prerequisite_fails_has_failed():
    assert tool("run.py", "broken")[::2] == (1, ["fails"])


def test_a_source_setting_or_tool_repeats_a_step():
    assert made("shared") and not made("shared")
    Path("source").write_text("3\n")
    assert made("shared")
    assert made("shared", N="2")
    assert made("shared,N=3")
    script("../bin/java", "true")
    assert made("shared", PATH=f"../bin:{os.environ['PATH']}")
    assert not made("shared")


def test_the_context_of_unit_tests_follows_settings_and_tools():
    Path("Makefile").write_text(MAKEFILE + "tell: ; @echo $$GATE_CONTEXT >>../made; exit 1\n")
    script("../bin/gcc", "true")
    contexts = (
        made("tell") + made("tell", N="2") + made("tell", PATH=f"../bin:{os.environ['PATH']}")
    )
    assert len(set(contexts)) == 3 and made("tell") == contexts[:1]
    assert not made("tell", SINKPROOF_CACHE="off")


def test_prose_repeats_only_the_checks_of_docs():
    assert made("a", "b", GATE_DOCS="b")
    Path("docs/advanced").mkdir(parents=True)
    Path("docs/advanced/1.md").write_text("new")
    assert made("a", "b", GATE_DOCS="b") == ["b", "shared"]
    Path("docs/advanced/1.sql").write_text("data")
    assert made("a", "b", GATE_DOCS="b") == ["a", "b", "shared"]


def test_a_unit_test_reads_prose_if_it_names_a_page():
    Path("a_test.c").write_text('/* See docs/1.md. */\nrun("cat docs/examples/a.sql");')
    Path("b_test.c").write_text('run("cat docs/1.md");')
    assert [cached.reads_prose(f"build/debug/{name}_test") for name in "ab"] == [False, True]


def test_an_uncached_step_runs_each_time():
    assert made("varies") and made("varies")


def test_a_step_during_which_a_source_changed_is_not_remembered():
    assert made("edits")
    Path("source").write_text("1\n")
    assert made("edits")


def test_a_header_tool_flag_or_configuration_repeats_clang_tidy():
    def ran(*flags):
        status, _, logged = tool("cached.py", "tidy", "x.c", "clang-22", "../bin/tidy", *flags)
        assert status == 0
        return bool(logged)

    script("../bin/tidy", "echo tidy >>../made")
    Path("x.c").write_text('#include "x.h"\n')
    Path("x.h").write_text("/* NOLINT */\n")
    assert ran() and not ran()
    Path("other.h").write_text("")
    assert not ran()
    Path("x.h").write_text("\n")
    assert ran() and not ran()
    assert ran("-DX")
    Path(".clang-tidy").write_text("Checks: '*'")
    assert ran()
    script("../bin/tidy", "echo tidy 2 >>../made")
    assert ran()


def test_a_tree_is_read_again_when_a_file_changes_but_keeps_its_size_and_date(monkeypatch):
    monkeypatch.setattr(inputs, "SETTLED_SECONDS", 0.02)

    def settled():
        time.sleep(0.05)
        return inputs.of_tree(Path())

    first, date = settled(), Path("source").stat().st_mtime_ns
    with monkeypatch.context() as patch:
        patch.delattr(inputs, "of_file")
        assert settled() == first
    Path("source").write_text("2\n")
    os.utime("source", ns=(date, date))
    assert settled() != first
    Path("source").write_text("1\n")
    assert settled() == first


def test_old_results_are_forgotten_and_the_state_of_a_soak_is_not():
    cache = inputs.cache_folder()
    for name in ("results/old", "files/old", "soak/lock", "soak/logs/job", "results/new"):
        inputs.write_whole(cache / name, "")
    for name in ("results/old", "files/old", "soak/lock", "soak/logs"):
        os.utime(cache / name, (0, 0))
    cached.forget_unused()
    left = sorted(str(path.relative_to(cache)) for path in cache.glob("*/*"))
    assert left == ["results/new", "soak/lock", "soak/logs"]


def test_only_changed_files_are_formatted_again_unless_the_style_or_tool_changed():
    def checked():
        return tool("cached.py", "format", "../bin/format", "a.c", "b.c")[::2]

    script("../bin/format", 'shift 2; echo "$@" >>../made; ! grep -q bad "$@"')
    Path("a.c").write_text("good")
    Path("b.c").write_text("good")
    assert (checked(), checked()) == ((0, ["a.c", "b.c"]), (0, []))
    Path("b.c").write_text("bad")
    assert checked() == checked() == (1, ["b.c"])
    Path("b.c").write_text("good")
    Path(".clang-format").write_text("ColumnLimit: 1")
    assert checked() == (0, ["a.c", "b.c"])
    script("../bin/format", 'shift 2; echo "$@" >>../made')
    assert checked() == (0, ["a.c", "b.c"])


@pytest.mark.parametrize(("call", "reads_files"), [("0", False), ('!fopen("source", "r")', True)])
def test_a_unit_test_depends_on_its_binary_and_on_files_if_it_opens_any(call, reads_files):
    def build(extra):
        main = f'int main(void) {{ printf("%d {extra}", getpid()); return {call}; }}'
        Path("../t.c").write_text(f"#include <stdio.h>\n#include <unistd.h>\n{main}\n")
        subprocess.run("cd .. && gcc -c t.c && gcc t.o -o t", shell=True, check=True)

    def output():
        return tool("cached.py", "test", "60", "../t", "../t.o")[1]

    build("one")
    first = output()
    assert first.endswith("one") and output() == first
    Path("source").write_text("2\n")
    assert (output() != first) == reads_files
    build("two")
    assert output().endswith("two")


def soaked(jobs, commit="c1", seconds=600):
    Path("ran").write_text("")
    soak.work(Path.cwd(), jobs, commit, time.monotonic() + seconds)
    return Path("ran").read_text().split()


def test_a_soak_takes_the_longest_wait_first_and_new_seeds():
    old = Job("k", "old", "echo SEEDS >>ran", "true", seed_count=10)
    assert soaked([old]) == ["10000001-10000010"]
    assert soaked([old, Job("k", "new", "echo new >>ran", "true")]) == ["new", "10000011-10000020"]


def test_a_soak_reports_what_it_has_not_covered(capsys):
    commands = {"passes": "true", "fails": "false", "long": "exec sleep 600", "waits": "true"}
    jobs = [Job("kind", name, command, "true") for name, command in commands.items()]
    soaked(jobs[:2])
    soaked(jobs[2:], seconds=0.5)
    assert not soak.report(Path.cwd(), jobs, "c2")
    rows = [line.split() for line in capsys.readouterr().out.splitlines()]
    assert ["kind", "0", "1", "1", "1", "0", "1"] in rows
    assert soak.in_order(jobs, soak.load(Path.cwd(), jobs))[0].name == "waits"


def test_a_job_that_cannot_run_here_neither_fails_a_soak_nor_clears_a_failure():
    for command, passes in (("exit 77", True), ("false", False), ("exit 77", False)):
        jobs = [Job("kind", "name", command, "true")]
        soaked(jobs)
        assert soak.report(Path.cwd(), jobs, "c1") == passes


def test_a_soak_runs_steps_and_tells_a_skipped_one_from_a_pass():
    Path("Makefile").write_text(MAKEFILE + "SOAK_STEPS = a,N=2 fails skips\nrelease:\n")
    Path("tools").mkdir()
    Path("tools/gates").symlink_to(HERE)
    jobs = list(soak_jobs.steps())
    soaked(jobs)
    outcomes = [record.outcome for record in soak.load(Path.cwd(), jobs).values()]
    assert outcomes == ["passed", "failed", "skipped"]


def dry_run(*words):
    command = ["make", "-C", HERE.parent.parent, "--dry-run", *words]
    return subprocess.check_output(command, text=True)


def steps_of(*words):
    return re.findall(r"^step: (.*)$", dry_run(*words), re.MULTILINE)


def test_make_test_compiles_no_optimised_objects():
    commands = dry_run("--always-make", *steps_of("test"))
    assert set(re.findall(r"-o build/(\w+)/\S*\.o$", commands, re.MULTILINE)) == {"debug"}


def test_the_three_gates_have_every_long_step(monkeypatch):
    gates = [*steps_of("test", "WITH_CI_STEPS=1"), *steps_of("release-check")]
    monkeypatch.chdir(HERE.parent.parent)
    gates += soak_jobs.make_words("SOAK_STEPS")
    left = set(soak_jobs.make_words("LONG_STEPS")) - set(gates)
    cases = {"controls", "known-bug-cases"}
    in_jobs = {"mutants", "matrix-full", "explore", "memcheck", "determinism", "foreign"}
    assert left == {"unit-quick", *cases, *in_jobs}


def test_a_refused_look_up_fails_its_step():
    status, output, _ = tool("run.py", "strays")
    assert status == 1
    assert "strays: refused a look-up of x" in output


def test_the_summary_tells_work_from_waiting():
    Path("../work.py").write_text("import time\nwhile time.process_time() < 2: pass\n")
    Path("Makefile").write_text(f"works: ; @{sys.executable} ../work.py\nwaits: ; @sleep 2\n")
    output = tool("run.py", "--in-order", "works", "waits")[1]
    cpu = {name: int(used) for used, name in re.findall(r"(\d+) CPU s  (\w+)", output)}
    assert cpu["waits"] < 2 <= cpu["works"]


def test_a_build_shows_its_progress_in_a_log():
    command = [HERE / "../make/build-progress", "seq", "-f", "  CC     %g.o", "250"]
    assert subprocess.check_output(command, text=True).splitlines() == [
        "building: 100 files",
        "building: 200 files",
        "build: 250 files made",
    ]


def test_soak_has_one_job_for_a_mutant_with_several_scenarios():
    script("build/sinkproof", "echo m1 here; echo m1 there; echo m2 here")
    assert [job.name for job in soak_jobs.searches() if job.kind == "mutants"] == ["m1", "m2"]


def test_soak_repeats_a_failed_job_first_on_a_new_commit(tmp_path):
    jobs = [Job("k", name, f"printf {name} >>order; [ {name} = a ]", "true") for name in "ab"]
    for commit in "one", "one", "two":
        soak.work(tmp_path, jobs, commit, time.monotonic() + 600)
    assert Path("order").read_text() == "ab" + "ab" + "ba"
