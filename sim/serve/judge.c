/* sinkproof judge: replays a history of `serve` without the client, and judges it again. */
#include "sim/serve/history.h"
#include "sim/serve/real_server.h"
#include "sim/serve/report.h"
#include "sim/serve/timeline.h"
#include "sim/sweep/command.h"
#include "sim/sweep/run_reports.h"

#include <inttypes.h>

static enum status explain(const char *path, const struct history_reader *reader, enum err err)
{
    (void)fprintf(stderr, "sinkproof judge: %s: ", path);
    if (err == ERR_CONFLICT) {
        (void)fprintf(stderr,
                      "before byte %" PRIu64
                      " the server's responses or numbers of rows differ from "
                      "the recorded ones; use the same server, --rejected-rows and --decode\n",
                      reader->offset);
        return STATUS_NONDETERMINISM;
    }
    if (err == ERR_CORRUPT || err == ERR_TRUNCATED) {
        (void)fprintf(stderr,
                      "the frame at byte %" PRIu64 " is %s\n",
                      reader->offset,
                      err == ERR_CORRUPT ? "damaged" : "incomplete");
    } else {
        (void)fputs(err == ERR_VERSION
                        ? "not a history that this version of sinkproof serve writes\n"
                        : "cannot be read\n",
                    stderr);
    }
    return STATUS_USAGE;
}

static enum status report(struct session *session, const struct backend *backend)
{
    const char *path = session->options->arguments[0];
    if (option_is_given(session->options, OPTION_TRACE)) {
        timeline_print(backend, stdout);
    }
    const struct served_verdict verdict =
        verdict_judge(backend, backend->unfinished_or_null, &session->texts);
    struct served_report summary = {
        .session = session,
        .name = path,
        .seeds = text_format(&session->texts, "%" PRIu64 "-%" PRIu64, verdict.seed, verdict.seed)};
    (void)served_report_add(&summary, path, &verdict);
    return served_report_finish(&summary);
}

static enum status replay(struct session *session,
                          struct history_reader *reader,
                          json_t *settings,
                          struct bytes expected)
{
    const struct options *options = session->options;
    const char *path = options->arguments[0];
    const char *expected_name = options->expect != NULL ? options->expect
                                : expected.size > 0     ? "the expected records"
                                                        : NULL;
    if (!records_read_file(&session->texts, options->expect, &expected) ||
        !served_declarations_load(settings, options)) {
        return STATUS_USAGE;
    }
    served_settings_override(settings, options);
    struct backend *backend = backend_create(settings, path, expected_name, expected);
    if (backend == NULL) {
        return STATUS_USAGE;
    }
    struct served_decoder decoder = {.command = options->decode, .pool = &session->texts};
    backend->decoder_or_null = decoder.command != NULL ? &decoder : NULL;
    struct served_server real = {0};
    enum status status = served_server_open(&real, settings, options);
    if (status == STATUS_OK) {
        relayed_begin(backend, real.pool_or_null);
        const enum err err = history_replay(reader, backend);
        status = served_server_status(&real);
        if (status == STATUS_OK) {
            status = err == ERR_OK ? report(session, backend) : explain(path, reader, err);
        }
    }
    backend_destroy(backend);
    served_server_close(&real);
    return status;
}

static enum status judge_file(struct session *session, const char *path)
{
    struct history_reader reader = {.file = fopen(path, "rb")};
    if (reader.file == NULL) {
        return explain(path, &reader, ERR_SYSTEM);
    }
    json_t *settings = NULL;
    struct bytes expected = {0};
    const enum err err = history_read_start(&reader, &settings, &expected);
    const enum status status =
        err == ERR_OK ? replay(session, &reader, settings, expected) : explain(path, &reader, err);
    json_decref(settings);
    buffer_fini(&reader.data);
    (void)fclose(reader.file);
    return status;
}

enum status command_judge(const struct options *options)
{
    struct session session;
    enum status status = session_open(&session, options);
    status = status == STATUS_OK ? run_reports_check(options) : status;
    status = status == STATUS_OK ? judge_file(&session, options->arguments[0]) : status;
    session_close(&session);
    return status;
}
