/* The folders that a killed process leaves.
 *
 * link: sim/os/temporary_folder
 */
#include "sim/os/temporary_folder.h"

#include "sinks/base/test.h"

#include <sys/wait.h>
#include <unistd.h>

static struct temporary_folder leave_folder(const char *parent, bool is_guarded)
{
    struct temporary_folder folder = {0};
    int ends[2];
    assert_int_equal(pipe(ends), 0);
    const pid_t child = fork();
    if (child == 0) {
        if (temporary_folder_make(&folder, parent) == 0 && is_guarded) {
            temporary_folder_guard(&folder);
        }
        _exit(write(ends[1], &folder, sizeof folder) != sizeof folder);
    }
    assert_int_equal(read(ends[0], &folder, sizeof folder), sizeof folder);
    (void)waitpid(child, NULL, 0);
    (void)close(ends[0]);
    (void)close(ends[1]);
    return folder;
}

static void only_a_guarded_folder_of_a_dead_process_is_removed(void **state)
{
    (void)state;
    struct temporary_folder parent = {0};
    struct temporary_folder alive = {0};
    struct temporary_folder next = {0};
    assert_int_equal(temporary_folder_make(&parent, NULL), 0);
    assert_int_equal(temporary_folder_make(&alive, parent.path), 0);
    temporary_folder_guard(&alive);
    const struct temporary_folder unguarded = leave_folder(parent.path, false);
    const struct temporary_folder abandoned = leave_folder(parent.path, true);
    assert_int_equal(access(abandoned.path, F_OK), 0);
    assert_int_equal(temporary_folder_make(&next, parent.path), 0);
    temporary_folder_guard(&next);
    assert_int_not_equal(access(abandoned.path, F_OK), 0);
    assert_int_equal(access(unguarded.path, F_OK), 0);
    assert_int_equal(access(alive.path, F_OK), 0);
    temporary_folder_remove(&parent);
}

static void a_folder_in_the_usual_place_is_guarded(void **state)
{
    (void)state;
    struct temporary_folder next = {0};
    const struct temporary_folder abandoned = leave_folder(NULL, false);
    assert_int_equal(temporary_folder_make(&next, NULL), 0);
    assert_int_not_equal(access(abandoned.path, F_OK), 0);
    temporary_folder_remove(&next);
}

TEST_MAIN(temporary_folder,
          TEST(only_a_guarded_folder_of_a_dead_process_is_removed),
          TEST(a_folder_in_the_usual_place_is_guarded))
