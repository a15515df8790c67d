/* Progress in a log, where standard error is a file.
 *
 * link: sim/os/progress
 */
#include "sim/os/progress.h"

#include "sinks/base/test.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#define LOG_SIZE 256

/* What two updates write to a file when the work has run for so long. */
static void log_after(const char *variable,
                      uint64_t elapsed_ms,
                      const struct progress_forecast *forecast_or_null,
                      char log[LOG_SIZE])
{
    FILE *file = tmpfile();
    assert_non_null(file);
    const int kept = dup(STDERR_FILENO);
    assert_int_equal(dup2(fileno(file), STDERR_FILENO), STDERR_FILENO);
    (void)setenv("SINKPROOF_PROGRESS", variable, 1); /* NOLINT(concurrency-mt-unsafe): one thread */
    struct progress progress;
    progress_start(&progress, "check/orders", 1000);
    progress.started_ms -= elapsed_ms;
    progress.shown_ms -= elapsed_ms;
    if (forecast_or_null != NULL) {
        progress_expect(&progress, *forecast_or_null);
    }
    progress_show(&progress, 7);
    progress_show(&progress, 8);
    progress_end(&progress);
    assert_int_equal(dup2(kept, STDERR_FILENO), STDERR_FILENO);
    (void)close(kept);
    assert_int_equal(fseek(file, 0, SEEK_SET), 0);
    log[fread(log, 1, LOG_SIZE - 1, file)] = '\0';
    (void)fclose(file);
}

static void long_work_writes_a_line_to_a_log(void **state)
{
    (void)state;
    char log[LOG_SIZE];
    log_after("", 31000, NULL, log);
    assert_string_equal(log, "sinkproof: progress: check/orders: 7 of 1000 runs\n");
}

static void a_line_follows_what_standard_output_has_buffered(void **state)
{
    (void)state;
    FILE *file = tmpfile();
    assert_non_null(file);
    (void)fflush(stdout);
    const int kept = dup(STDOUT_FILENO);
    assert_int_equal(dup2(fileno(file), STDOUT_FILENO), STDOUT_FILENO);
    (void)fputs("report; ", stdout);
    progress_say(&(struct progress){.on = true, .in_lines = true, .file = file}, "next");
    (void)fflush(file);
    (void)fflush(stdout);
    assert_int_equal(dup2(kept, STDOUT_FILENO), STDOUT_FILENO);
    (void)close(kept);
    char log[LOG_SIZE] = "";
    assert_int_equal(fseek(file, 0, SEEK_SET), 0);
    assert_non_null(fgets(log, sizeof log, file));
    (void)fclose(file);
    assert_string_equal(log, "report; sinkproof: progress: next\n");
}

/* The log of work that has made 7 runs in two minutes. */
static void log_of_forecast(struct progress_forecast forecast, char log[LOG_SIZE])
{
    log_after("", 120000, &forecast, log);
}

static void a_forecast_gives_the_share_and_the_time_left(void **state)
{
    (void)state;
    char log[LOG_SIZE];
    log_of_forecast((struct progress_forecast){.done = 7, .total = 71, .ms_left = 350000}, log);
    assert_string_equal(log,
                        "sinkproof: progress: check/orders: 7 of 71 runs, 25 % done, 6 min left\n");
}

static void a_deadline_bounds_the_time_left(void **state)
{
    (void)state;
    char log[LOG_SIZE];
    log_of_forecast((struct progress_forecast){7, 71, 350000, wall_milliseconds() + 177000}, log);
    assert_string_equal(log,
                        "sinkproof: progress: check/orders: 7 of 71 runs, 40 % done, 3 min left\n");
}

static void the_stage_is_named_and_its_runs_count(void **state)
{
    (void)state;
    char log[LOG_SIZE] = "";
    FILE *file = fmemopen(log, sizeof log, "w");
    struct progress progress;
    (void)setenv("SINKPROOF_PROGRESS", "1", 1); /* NOLINT(concurrency-mt-unsafe): one thread */
    progress_start_on(&progress, file, "check/orders", 0);
    progress.stage_or_null = "windows";
    progress.other_runs = 2;
    progress_expect(&progress, (struct progress_forecast){.done = 7, .total = 20});
    progress.other_runs++;
    progress_show(&progress, 7);
    (void)fclose(file);
    assert_string_equal(log, "sinkproof: progress: check/orders: windows, 10 of 22 runs\n");
}

static void short_work_writes_nothing(void **state)
{
    (void)state;
    char log[LOG_SIZE];
    log_after("", 6000, NULL, log);
    assert_string_equal(log, "");
}

static void the_variable_switches_progress_off(void **state)
{
    (void)state;
    char log[LOG_SIZE];
    log_after("0", 31000, NULL, log);
    assert_string_equal(log, "");
}

TEST_MAIN(progress,
          cmocka_unit_test(a_line_follows_what_standard_output_has_buffered),
          cmocka_unit_test(long_work_writes_a_line_to_a_log),
          cmocka_unit_test(a_forecast_gives_the_share_and_the_time_left),
          cmocka_unit_test(a_deadline_bounds_the_time_left),
          cmocka_unit_test(the_stage_is_named_and_its_runs_count),
          cmocka_unit_test(short_work_writes_nothing),
          cmocka_unit_test(the_variable_switches_progress_off))
