/* Scenarios count by their resolved settings, so layout, comments and key order do not matter. */
#include "sim/sweep/inputs.h"

#include "scenarios/read/services/catalogue.h"
#include "sim/os/files.h"
#include "sim/os/words.h"
#include "sim/sweep/command.h"
#include "sinks/base/digest.h"
#include "sinks/port/bigquery.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#define VERSION_PARTS      3u
#define VERSION_DIGITS_MAX 4u

uint64_t inputs_file_digest(const char *path_or_null)
{
    struct stat status;
    const bool is_regular =
        path_or_null != NULL && stat(path_or_null, &status) == 0 && S_ISREG(status.st_mode);
    FILE *file = is_regular ? fopen(path_or_null, "rb") : NULL;
    uint8_t block[8192];
    uint64_t digest = 0;
    if (file == NULL) {
        return 0;
    }
    for (size_t size = sizeof block; size == sizeof block;) {
        size = fread(block, 1, sizeof block, file);
        digest = digest_fold(digest, digest_bytes((struct bytes){block, size}));
    }
    (void)fclose(file);
    return digest;
}

/* Without the path of the records, which differs between checkouts: their content counts. */
static uint64_t settings_digest(const struct scenario *scenario)
{
    json_t *root = json_loadb((const char *)scenario->json.data, scenario->json.size, 0, NULL);
    (void)json_object_del(json_object_get(root, "workload"), "file");
    (void)json_object_del(json_object_get(root, "workload"), "schema");
    char *sorted = json_dumps(root, JSON_COMPACT | JSON_SORT_KEYS);
    const uint64_t digest = digest_bytes(sorted == NULL ? scenario->json : bytes_of_text(sorted));
    free(sorted);
    json_decref(root);
    return digest_fold(digest, scenario->config.profile);
}

static uint64_t records_digest(const struct source_log *log)
{
    uint64_t digest = 0;
    for (uint32_t i = 0; i < log->record_count; i++) {
        const struct source_record *source = &log->records[i];
        const uint64_t parts[] = {source->digest,
                                  digest_bytes(source->record.key),
                                  source->record.split,
                                  source->record.change,
                                  source->record.event_time};
        for (size_t k = 0; k < ARRAY_COUNT(parts); k++) {
            digest = digest_fold(digest, parts[k]);
        }
    }
    return digest;
}

const char *inputs_of(struct session *session, const struct scenario *scenario)
{
    const struct run_config *config = &scenario->config;
    const struct options *options = session->options;
    /* check derives many scenarios from these options, and passes only the simplest. */
    uint64_t settings = settings_digest(scenario);
    if (scenario->schema_or_null != NULL) {
        settings += port_digest(&bigquery_table_schema_message, scenario->schema_or_null);
    }
    for (size_t i = 0; i < options->set_count; i++) {
        settings += digest_bytes(bytes_of_text(options->sets[i]));
    }
    settings += options->survive;
    if (options->without != NULL) {
        settings = digest_fold(settings, digest_bytes(bytes_of_text(options->without)));
    }
    const uint64_t records =
        digest_fold(records_digest(config->job.log), inputs_file_digest(options->records));
    uint64_t oracles = 0;
    for (uint32_t i = 0; i < config->oracle_count; i++) {
        oracles += digest_bytes(bytes_of_text(config->oracles[i]->name));
    }
    return text_format(&session->texts,
                       "scenario=%016" PRIx64 " records=%016" PRIx64 " sink=%016" PRIx64
                       " oracles=%016" PRIx64 " policy=%s/%" PRIu32 " version=%s/%016" PRIx64,
                       settings,
                       records,
                       digest_fold(digest_bytes(bytes_of_text(config->job.sink->name)),
                                   inputs_file_digest(options->sink)),
                       oracles,
                       policy_name(scenario->policy.kind),
                       scenario->policy.depth,
                       SINKPROOF_VERSION,
                       catalogue_clause_digest());
}

const char *inputs_with_build(struct session *session, const struct scenario *scenario)
{
    return text_format(&session->texts,
                       "%s build=%016" PRIx64,
                       inputs_of(session, scenario),
                       inputs_file_digest(program_path(&session->texts)));
}

const char *inputs_difference(struct text_pool *texts, const char *a, const char *b)
{
    const char *part = a;
    for (; *a == *b; a++, b++) {
        if (*a == '\0') {
            return NULL;
        }
        part = *a == ' ' ? a + 1 : part;
    }
    return text_format(texts, "%.*s", (int)strcspn(part, "= "), part);
}

/* MAJOR.MINOR.PATCH as one number that sorts like it. Any other text sorts last. */
static uint64_t rank_of(struct bytes version)
{
    uint64_t rank = 0;
    for (uint32_t i = 0; i < VERSION_PARTS; i++) {
        const struct bytes part = words_split(&version, '.');
        uint64_t number = 0;
        for (size_t k = 0; k < part.size; k++) {
            if (!isdigit(part.data[k])) {
                return UINT64_MAX;
            }
            number = 10 * number + (uint64_t)(part.data[k] - '0');
        }
        if (part.size == 0 || part.size > VERSION_DIGITS_MAX) {
            return UINT64_MAX;
        }
        rank = rank << 16 | number;
    }
    return version.size == 0 ? rank : UINT64_MAX;
}

bool inputs_is_earlier_release(struct bytes version)
{
    return rank_of(version) < rank_of(BYTES_LITERAL(SINKPROOF_VERSION));
}

struct bytes inputs_earlier_release(struct bytes text)
{
    while (text.size > 0) {
        struct bytes part = words_split(&text, ' ');
        const struct bytes version =
            words_skip(&part, "version=") ? words_split(&part, '/') : BYTES_LITERAL("");
        if (inputs_is_earlier_release(version)) {
            return version;
        }
    }
    return BYTES_LITERAL("");
}

void inputs_warn_missing(const char *path)
{
    complain("warning: %s has no fingerprint of its inputs, so it cannot be checked that it is of "
             "the same scenario and sink",
             path);
}

void inputs_join(struct json_input *input, json_t *object, const char **known)
{
    if (json_object_get(object, "inputs") == NULL) {
        if (!input->failed) {
            inputs_warn_missing(input->path);
        }
        return;
    }
    const char *inputs = json_input_text(input, object, "inputs");
    const char *part = *known == NULL ? NULL : inputs_difference(input->texts, *known, inputs);
    if (part != NULL && !input->failed) {
        complain("merge: %s differs from the other shards in its %s; allowed: shards of one "
                 "command on the same inputs",
                 input->path,
                 part);
        input->failed = true;
    }
    *known = inputs;
}
