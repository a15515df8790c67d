/* What `make install` gives a user beside the binary: the fuzzer, pkg-config and completion.
 *
 * link: product binary sim/os/workshop_testkit
 */
#include "sim/os/workshop_testkit.h"
#include "sinks/base/test.h"

#define INSTALLED "unset MAKEFLAGS; PATH=$PWD/prefix/bin:$PATH; "

static struct workshop *install(void **state)
{
    assert_int_equal(workshop_open(state), 0);
    workshop_must(*state,
                  INSTALLED
                  "make -s -C \"$ROOT\" -o \"$SINKPROOF\" install JAVA=0 PREFIX=\"$PWD/prefix\""
                  " BINARY=\"$SINKPROOF\" && sinkproof new-sink my-sink",
                  0);
    return *state;
}

/* The planted bug drops a record when its third attempt fails, which no fault-free run shows. */
static void make_fuzz_finds_a_planted_bug_and_shrinks_it(void **state)
{
    struct workshop *workshop = install(state);
    workshop_must(
        workshop, INSTALLED "make -C my-sink fuzz CFLAGS= FUZZ_FLAGS='-seed=2 -runs=500'", 0);
    workshop_says(workshop, "no violation found");
    workshop_must(workshop, "nm my-sink/fuzzing/fuzzer | grep 'T LLVMFuzzerCustomMutator'", 0);
    workshop_must(workshop, "cp my-sink/libmy_sink.so correct.so", 0);
    const char *source = workshop_read(workshop, "my-sink/sink.c");
    workshop_write(
        workshop,
        "my-sink/sink.c",
        workshop_edit(
            workshop, source, "== PORT_OUTCOME_OK", "== PORT_OUTCOME_OK || call->failures == 2"));
    workshop_must(
        workshop, INSTALLED "make -C my-sink fuzz CFLAGS= FUZZ_FLAGS='-seed=2 -runs=200000'", 2);
    workshop_must(workshop, "test $(grep -c '#[0-9]* = ' my-sink/finding.tape) -le 4", 0);
    workshop_must(workshop,
                  INSTALLED "cd my-sink && sinkproof replay scenario.json --tape finding.tape"
                            " --sink ./libmy_sink.so",
                  1);
    workshop_must(workshop,
                  INSTALLED "cd my-sink && sinkproof replay scenario.json --tape finding.tape"
                            " --sink ../correct.so",
                  0);
    assert_int_equal(workshop_close(state), 0);
}

static void pkg_config_links_a_plugin_that_needs_libsodium(void **state)
{
    struct workshop *workshop = install(state);
    workshop_must(workshop,
                  INSTALLED "export PKG_CONFIG_PATH=prefix/lib/pkgconfig;"
                            " cc -shared -Wl,--no-undefined,--require-defined=sha256 my-sink/sink.c"
                            " $(pkg-config --cflags --libs sinkproof) -o linked.so &&"
                            " sinkproof run my-sink/scenario.json --sink ./linked.so --seeds 1-50",
                  0);
    assert_int_equal(workshop_close(state), 0);
}

/* The sink forgets its rows, which only a run under the installed shim and wheel can show. */
static void a_python_sink_runs_from_the_installed_files(void **state)
{
    struct workshop *workshop = install(state);
    workshop_write(
        workshop,
        "sink.py",
        "import sinkproof\n"
        "assert '.whl' in sinkproof.__file__\n"
        "class Writer(sinkproof.Writer):\n"
        "    def write(self, row): pass\n"
        "    def flush(self, end_of_input): pass\n"
        "class Forgetful(sinkproof.Sink):\n"
        "    contract = sinkproof.Contract(service='pubsub', guarantee='at-least-once',\n"
        "        key='id', destination='projects/p/topics/t')\n"
        "    def create_writer(self, context): return Writer()\n");
    workshop_must(workshop, INSTALLED "sinkproof check sink.py --jobs 1", 1);
    workshop_says(workshop, "data loss");
    workshop_must(workshop,
                  INSTALLED "sinkproof new-sink --language python py && ! grep -r \"$PWD\" py && "
                            "test -f \"$(sinkproof --print-python-package)\"",
                  0);
    assert_int_equal(workshop_close(state), 0);
}

static void bash_completes_commands_flags_and_names(void **state)
{
    static const char *const cases[][2] = {
        {"mat", "matrix\n"},
        {"run --sar", "--sarif\n"},
        {"run --profile o", "observed\n"},
        {"run --json c", "\n"},
        {"list or", "oracles\n"},
        {"run cloudtasks/exactly-once-2x-sm", "cloudtasks/exactly-once-2x-small\n"},
    };
    struct workshop *workshop = install(state);
    workshop_write(workshop,
                   "complete",
                   ". prefix/share/bash-completion/completions/sinkproof\n"
                   "COMP_WORDS=(sinkproof \"$@\") COMP_CWORD=$#\n"
                   "_sinkproof sinkproof \"${COMP_WORDS[-1]}\" \"${COMP_WORDS[-2]}\"\n"
                   "echo \"${COMPREPLY[*]}\"\n");
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        workshop_must(
            workshop, text_format(&workshop->texts, INSTALLED "bash complete %s", cases[i][0]), 0);
        assert_string_equal(workshop->output, cases[i][1]);
    }
    assert_int_equal(workshop_close(state), 0);
}

TEST_MAIN(installation,
          TEST(make_fuzz_finds_a_planted_bug_and_shrinks_it),
          TEST(pkg_config_links_a_plugin_that_needs_libsodium),
          TEST(a_python_sink_runs_from_the_installed_files),
          TEST(bash_completes_commands_flags_and_names))
