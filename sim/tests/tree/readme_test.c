/* document_testkit.h, with which manual_test.c runs the commands of the README and the manual, sees a
 * command that fails.
 *
 * link: sim/tests/tree/document_testkit
 */
#include "sim/tests/tree/document_testkit.h"
#include "sinks/base/test.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#define PATH_BYTES 256

static int run(const char *command)
{
    const int status = system(command);
    assert_int_not_equal(status, -1);
    return WIFEXITED(status) ? WEXITSTATUS(status) : 128;
}

static void make_folder(char folder[PATH_BYTES])
{
    (void)snprintf(folder, PATH_BYTES, "/tmp/sinkproof-readme-XXXXXX");
    assert_non_null(mkdtemp(folder));
}

static int run_script(const char *folder)
{
    char text[PATH_BYTES + 64];
    (void)snprintf(text, sizeof text, "cd %s && sh script.sh >output.txt", folder);
    return run(text);
}

static void remove_folder(const char *folder)
{
    char text[PATH_BYTES + 64];
    (void)snprintf(text, sizeof text, "rm -rf %s", folder);
    assert_int_equal(run(text), 0);
}

/* Goal: a command that ends with another status fails the test, and a block that is marked is not
 * run. Method: a text of both, through the same steps. */
static void a_wrong_status_is_seen_and_a_marked_block_is_not_run(void **state)
{
    static const struct {
        const char *text;
        int status;
        unsigned skipped;
    } texts[] = {
        {"```sh\nfalse\n```\n", 1, 0},
        {"```sh\nfalse   # exit status 1\n```\n", 0, 0},
        {"```sh\ntrue   # exit status 1\n```\n", 1, 0},
        {"```sh\nfalse\ntrue\n```\n", 1, 0},
        {"```sh\ntrue \\\n    && false   # exit status 1\n```\n", 0, 0},
        {"```sh\ncat >a <<'END'\nfalse\nEND\ngrep -q false a\n```\n", 0, 0},
        {DOCUMENT_SKIP_MARK "x.c: a reason -->\n```sh\nfalse\n```\n", 0, 1},
        {"```text\nfalse\n```\n", 0, 0},
    };
    char folder[PATH_BYTES];
    char path[PATH_BYTES + 64];
    (void)state;
    make_folder(folder);
    (void)snprintf(path, sizeof path, "%s/script.sh", folder);
    for (size_t i = 0; i < ARRAY_COUNT(texts); i++) {
        FILE *readme = tmpfile();
        assert_non_null(readme);
        (void)fputs(texts[i].text, readme);
        rewind(readme);
        const struct document script = document_script(readme, "README.md", path);
        (void)fclose(readme);
        assert_int_equal(script.skipped, texts[i].skipped);
        if (run_script(folder) != texts[i].status) {
            fail_msg("not status %d: %s", texts[i].status, texts[i].text);
        }
    }
    remove_folder(folder);
}

/* Goal: a step of a workflow ends at its first command that fails, and one without a mark is run. */
static void a_failing_step_of_a_workflow_is_seen(void **state)
{
    static const struct {
        const char *text;
        int status;
        unsigned commands;
        unsigned skipped;
    } texts[] = {
        {"```yaml\n- run: |\n    true\n    test \"$x\" = \"\"\n- uses: x\n```\n", 0, 1, 0},
        {"```yaml\n- run: |\n    false\n    true\n```\n", 1, 1, 0},
        {"```yaml\n- run: |\n    true\n- run: |\n    false\n```\n", 1, 2, 0},
        {"```yaml\n- run: | # not run by x.c: why\n    false\n- a: b\n```\n", 0, 0, 1},
        {"```yaml\n- run: |\n    if true; then\n      false\n    fi\n```\n", 1, 1, 0},
        {"```sh\nrun: |\n  false\n```\n", 0, 0, 0},
    };
    char folder[PATH_BYTES];
    char path[PATH_BYTES + 64];
    (void)state;
    make_folder(folder);
    (void)snprintf(path, sizeof path, "%s/script.sh", folder);
    for (size_t i = 0; i < ARRAY_COUNT(texts); i++) {
        FILE *page = tmpfile();
        assert_non_null(page);
        (void)fputs(texts[i].text, page);
        rewind(page);
        const struct document steps = document_steps(page, "page", path);
        (void)fclose(page);
        assert_int_equal(steps.commands, texts[i].commands);
        assert_int_equal(steps.skipped, texts[i].skipped);
        if (run_script(folder) != texts[i].status) {
            fail_msg("not status %d: %s", texts[i].status, texts[i].text);
        }
    }
    remove_folder(folder);
}

TEST_MAIN(readme,
          TEST(a_wrong_status_is_seen_and_a_marked_block_is_not_run),
          TEST(a_failing_step_of_a_workflow_is_seen))
