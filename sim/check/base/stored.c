#include "sim/check/base/stored.h"

#include "scenarios/read/contracts/descriptor.h"
#include "scenarios/read/workers/terms.h"
#include "sim/check/base/row_differences.h"
#include "sim/check/trial_run/trial_run.h"
#include "sim/judge/decode/names.h"
#include "sim/judge/learn/reference.h"
#include "sim/judge/monitor.h"
#include "sim/os/words.h"
#include "sim/run/reproducer.h"
#include "sim/worker/instance.h"
#include "sinks/base/digest.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

/* --- Watching a sink --------------------------------------------------------------------------- */

/* A sink with a contract has no audit, since its oracles know the rows. This one only decodes what is stored, as the
 * judge of workers does. So it also sees what the contract leaves out, such as attributes and other tables. */
struct watch {
    struct audit audit;
    struct scenario scenario; /* with `host` */
    struct job_host host;
    const struct job_host *real_host;
    struct world *world;
    struct observed_run *run;
};

static struct watch *watch_of(struct audit *audit)
{
    return (struct watch *)(void *)audit;
}

static struct model_content
content_of(struct audit *audit, uint32_t service, struct bytes value, uint64_t digest)
{
    struct watch *watch = watch_of(audit);
    const struct reading_rules *rules = watch->world->reading_or_null->rules;
    const struct model_content content =
        service == rules->service || rules->reads_all_services
            ? rules->content_of(rules->context, watch->world, value, digest)
            : (struct model_content){.digest = digest};
    const struct stored_form *form = monitor_form_or_null(watch->world, service);
    if (form != nullptr) {
        observed_name_value(watch->run, observed_open(watch->run, form, value), content.digest);
    }
    return content;
}

static void see_effect(struct audit *audit,
                       uint32_t service,
                       const struct model_effect *effect,
                       uint64_t digest)
{
    const struct change_site site =
        monitor_site_of(watch_of(audit)->world, service, effect->resource);
    if (site.form != nullptr) {
        (void)observed_see_effect(watch_of(audit)->run, site, effect, digest);
    }
}

static void see_change(struct audit *audit, uint32_t service, const struct audit_change *change)
{
    const struct change_site site =
        monitor_site_of(watch_of(audit)->world, service, change->resource);
    if (site.form != nullptr) {
        (void)observed_see_change(watch_of(audit)->run, site, change);
    }
}

/* The context is the real host's, so the watch is found by its scenario. */
static void begin(void *context, struct world *world)
{
    const uintptr_t config = (uintptr_t)run_config_of(world);
    /* NOLINTNEXTLINE(performance-no-int-to-ptr): the watch itself is not constant */
    struct watch *watch = (struct watch *)(config - offsetof(struct watch, scenario.config));
    watch->real_host->begin(context, world);
    observed_destroy(watch->run);
    watch->run = observed_create(0);
    watch->world = world;
    if (world->reading_or_null != nullptr) {
        world->reading_or_null->audit_or_null = &watch->audit;
    }
}

static const struct scenario *watch_init(struct watch *watch, const struct scenario *scenario)
{
    static const struct audit_type type = {
        .content_of = content_of, .see_effect = see_effect, .see_change = see_change};
    *watch = (struct watch){.audit.type = &type,
                            .scenario = *scenario,
                            .host = *scenario->config.job.host_or_null,
                            .real_host = scenario->config.job.host_or_null};
    watch->host.begin = begin;
    watch->scenario.config.job.host_or_null = &watch->host;
    return &watch->scenario;
}

/* --- Rows -------------------------------------------------------------------------------------- */

/* A text that cannot be shown whole ends in a digest, so that all of it is compared. */
static json_t *value_of(struct text_pool *texts, const struct decoded_field *field)
{
    const char *shown = words_printable(texts, field->text);
    const char *quote = field->is_literal ? "" : "\"";
    return words_equal(field->text, shown)
               ? json_sprintf("%s%s%s", quote, shown, quote)
               : json_sprintf("\"%s\" (%016" PRIx64 ")", shown, digest_bytes(field->text));
}

static json_t *row_of(const struct stored_version *version,
                      struct row_values values,
                      const struct reference *reference_or_null)
{
    struct text_pool texts = {};
    const struct bytes output = bytes_of_text(reference_short_name(version->output));
    const struct bytes pattern = bytes_of_text(names_pattern(&texts, output));
    json_t *row = json_pack("{s:s,s:s}",
                            ROW_OUTPUT,
                            words_printable(&texts, pattern),
                            "@resource",
                            words_printable(&texts, bytes_of_text(version->output)));
    for (const struct decoded_field *at = values.fields; at < values.fields + values.count; at++) {
        const bool is_ignored = reference_or_null != nullptr &&
                                reference_ignores(reference_or_null, version->output, at->name);
        if (at->word == 0 && !is_ignored) {
            (void)json_object_set_new(
                row, words_printable(&texts, bytes_of_text(at->name)), value_of(&texts, at));
        }
    }
    if (version->column[0] != '\0') {
        (void)json_object_set_new(row, "@timestamp", json_sprintf("%" PRId64, version->timestamp));
    }
    if (version->is_deletion) {
        (void)json_object_set_new(row, "@deleted", json_string("true"));
    }
    text_pool_fini(&texts);
    return row;
}

/* What the program has written and a reader finds at the end. A log keeps each version of a key. */
static bool is_result(const struct stored_version *version)
{
    return version->request != 0 && !version->is_hidden &&
           (version_is_consumed(version) ? !version->is_gone : version_is_current(version));
}

static json_t *rows_of(const struct observed_run *run_or_null,
                       const struct reference *reference_or_null)
{
    json_t *rows = json_array();
    for (auto at = run_or_null == nullptr ? nullptr : run_or_null->first_or_null; at != nullptr;
         at = at->next) {
        for (uint32_t i = 0; i < at->rows.count && is_result(at); i++) {
            (void)json_array_append_new(rows, row_of(at, at->rows.items[i], reference_or_null));
        }
    }
    return rows;
}

static json_t *input_of(const struct source_log *log)
{
    uint64_t digest = 0;
    for (uint32_t i = 0; i < log->record_count; i++) {
        digest = digest_fold(digest, log->records[i].digest);
    }
    return json_sprintf("%016" PRIx64, digest);
}

static json_t *run(struct hosted *hosted, const struct scenario *scenario, uint64_t identity)
{
    const struct worker_terms *worker = worker_terms_of(scenario->config.job.sink);
    struct watch *watch = memory_take(sizeof *watch);
    struct reproducer *reproducer =
        reproducer_create_alone(worker != nullptr ? scenario : watch_init(watch, scenario));
    CHECK(reproducer != nullptr);
    struct board *shared = trial_run_begin(hosted);
    const struct tape empty = {.identity = identity};
    const struct run_request request = reproducer_tape_request(&empty);
    const struct result *result = reproducer_run(reproducer, &request);
    const bool is_sound = trial_run_end(hosted, shared);
    const struct world *world = reproducer_world(reproducer);
    json_t *stored = json_pack("{s:o,s:o,s:b,s:b}",
                               "rows",
                               worker != nullptr ? rows_of(hosted->worker_or_null->observed_or_null,
                                                           worker->reference_or_null)
                                                 : rows_of(watch->run, nullptr),
                               "input",
                               input_of(scenario->config.job.log),
                               "is_complete",
                               is_sound && result->end == RUN_END_COMPLETE,
                               "has_restarts",
                               world != nullptr && world->kind_counts[HOST_JOB_STARTED] > 1);
    reproducer_destroy(reproducer);
    observed_destroy(watch->run);
    free(watch);
    return stored;
}

json_t *stored_of_run(struct generator *generator, json_t *scenario, uint64_t identity)
{
    const struct scenario_options options = {
        .name = generator->name, .sink_or_null = generator->settings.sink, .folder_or_null = "."};
    char *text = json_dumps(scenario, JSON_COMPACT);
    CHECK(text != nullptr);
    struct scenario *loaded = nullptr;
    struct scenario_fault fault;
    json_t *stored = scenario_create(bytes_of_text(text), &options, &loaded, &fault) == ERR_OK
                         ? run(generator->session->hosted_or_null, loaded, identity)
                         : json_object();
    if (loaded != nullptr) {
        scenario_destroy(loaded);
    }
    free(text);
    return stored;
}
