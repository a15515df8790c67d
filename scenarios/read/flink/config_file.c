#include "scenarios/read/flink/config_file.h"

#include "scenarios/read/workers/descriptions/document.h"
#include "sim/os/words.h"

#include <string.h>

/* Entries are found by a linear search, and each holds the keys of the mappings around it. */
#define KEY_COUNT_MAX 20000u
#define KEY_SIZE_MAX  1024u

/* A configuration that is a string inside the file. */
struct embedded {
    const struct embedded *previous;
    const char *text;
    size_t lines_before;
    bool allow_legacy;
};

struct entries {
    struct text_pool *texts;
    const struct flink_entry *last;
    size_t key_count;
    bool is_manifest;                /* the documents so far are Kubernetes resources */
    bool has_job;                    /* and one of them is a Flink job */
    const struct embedded *embedded; /* the last */
};

const struct flink_entry *
flink_entry_add(struct text_pool *texts, const struct flink_entry *last, struct flink_entry entry)
{
    struct flink_entry *added = text_memory(texts, 1, sizeof *added);
    *added = entry;
    added->previous = last;
    return added;
}

const struct flink_entry *flink_entry_find(const struct flink_entry *last, const char *key)
{
    while (last != NULL && (last->is_after_job || strcmp(last->key, key) != 0)) {
        last = last->previous;
    }
    return last != NULL && !last->is_reset ? last : NULL;
}

struct flink_entry flink_entry_against(struct flink_entry entry,
                                       const struct flink_entry *other_or_null)
{
    const struct flink_entry *other = other_or_null;
    if (other != NULL) {
        const bool is_equal = entry.value_or_null != NULL && other->value_or_null != NULL &&
                              strcmp(entry.value_or_null, other->value_or_null) == 0;
        entry.conflict_line = is_equal ? other->conflict_line : other->line;
    }
    return entry;
}

static void add(struct entries *entries, const char *key, const char *value_or_null, size_t line)
{
    const struct flink_entry entry = {.key = key, .value_or_null = value_or_null, .line = line};
    entries->last = flink_entry_add(entries->texts, entries->last, entry);
}

/* NOLINTBEGIN(misc-no-recursion): a document's depth is bounded. */
static const char *
flatten(struct entries *entries, const struct document_node *mapping, const char *prefix)
{
    const char *problem = NULL;
    for (const struct document_node *at = mapping->first; at != NULL && problem == NULL;
         at = at->next) {
        const char *key = text_format(entries->texts, "%s%s", prefix, at->key);
        if (++entries->key_count > KEY_COUNT_MAX || strlen(key) > KEY_SIZE_MAX) {
            problem = text_format(entries->texts,
                                  "line %zu: more than %u keys, or a key of more than %u bytes",
                                  at->line,
                                  KEY_COUNT_MAX,
                                  KEY_SIZE_MAX);
        } else if (strstr(at->text, ":\xc2\xa0") !=
                   NULL) { /* YAML takes such a setting for a text */
            problem = text_format(entries->texts,
                                  "line %zu: replace the no-break space after the colon",
                                  at->text_line);
        } else if (at->kind == DOCUMENT_MAPPING) {
            problem = flatten(entries, at, text_format(entries->texts, "%s.", key));
        } else if (at->kind == DOCUMENT_LIST) {
            add(entries, key, NULL, at->line);
        } else if (at->text[0] != '\0' && !words_contain("~ null", bytes_of_text(at->text))) {
            add(entries, key, at->text, at->line);
        }
    }
    return problem;
}
/* NOLINTEND(misc-no-recursion) */

static const struct flink_entry *find(const struct flink_entry *entry, const char *key)
{
    while (entry != NULL && (strcmp(entry->key, key) != 0 || entry->value_or_null == NULL)) {
        entry = entry->previous;
    }
    return entry;
}

/* https://nightlies.apache.org/flink/flink-kubernetes-operator-docs-stable/docs/custom-resource/reference/ */
static const char *take_resource(struct entries *entries,
                                 const struct flink_entry *last,
                                 const struct flink_entry *kind)
{
    static const char prefix[] = "spec.flinkConfiguration.";

    entries->is_manifest = true;
    if (strcmp(kind->value_or_null, "FlinkDeployment") != 0 &&
        strcmp(kind->value_or_null, "FlinkSessionJob") != 0) {
        return NULL;
    }
    if (entries->has_job) {
        return text_format(
            entries->texts, "line %zu: a second Flink resource; allowed: one per file", kind->line);
    }
    entries->has_job = true;
    for (const struct flink_entry *entry = last; entry != NULL; entry = entry->previous) {
        const char *key = entry->key + strnlen(entry->key, sizeof prefix - 1);
        if (strncmp(entry->key, prefix, sizeof prefix - 1) == 0 &&
            find(entries->last, key) == NULL) {
            add(entries, key, entry->value_or_null, entry->line);
        }
    }
    const struct flink_entry *parallelism = find(last, "spec.job.parallelism");
    if (parallelism != NULL) {
        add(entries, "parallelism.default", parallelism->value_or_null, parallelism->line);
    }
    return NULL;
}

static bool mentions_flink(const char *text)
{
    return strstr(text, "parallelism") != NULL || strstr(text, "checkpoint") != NULL ||
           strstr(text, "restart-strategy") != NULL || strstr(text, "jobmanager") != NULL ||
           strstr(text, "runtime-mode") != NULL;
}

/* A node of any kind may be asked, since the file may be anything. */
static const struct document_node *member(const struct document_node *node, const char *key)
{
    const struct document_node *at = node->kind == DOCUMENT_MAPPING ? node->first : NULL;
    while (at != NULL && strcmp(at->key, key) != 0) {
        at = at->next;
    }
    return at;
}

static void embed(struct entries *entries,
                  const struct document_node *node_or_null,
                  const char *prefix,
                  bool allow_legacy)
{
    const struct document_node *node = node_or_null;
    if (node != NULL && (node->kind == DOCUMENT_SCALAR || node->kind == DOCUMENT_NULL) &&
        strncmp(node->text, prefix, strlen(prefix)) == 0) {
        struct embedded *embedded = text_memory(entries->texts, 1, sizeof *embedded);
        *embedded = (struct embedded){.previous = entries->embedded,
                                      .text = node->text + strlen(prefix),
                                      .lines_before = node->text_line - 1,
                                      .allow_legacy = allow_legacy};
        entries->embedded = embedded;
    }
}

/* The files of a ConfigMap, and the variable that Flink's image adds to its configuration, in each
 * form that Compose and Kubernetes have for one. */
/* NOLINTNEXTLINE(misc-no-recursion): a document's depth is bounded */
static void find_embedded(struct entries *entries, const struct document_node *node)
{
    const struct document_node *name = member(node, "name");
    const struct document_node *file = member(node, "config.yaml");
    if (name != NULL && strcmp(name->text, "FLINK_PROPERTIES") == 0) {
        embed(entries, member(node, "value"), "", true);
    }
    if (file != NULL && mentions_flink(file->text)) { /* many programs have a file of this name */
        embed(entries, file, "", false);
    }
    embed(entries, member(node, "flink-conf.yaml"), "", true);
    embed(entries, member(node, "FLINK_PROPERTIES"), "", true);
    embed(entries, node, "FLINK_PROPERTIES=", true);
    for (const struct document_node *child = node->first; child != NULL; child = child->next) {
        find_embedded(entries, child);
    }
}

static const char *take_document(struct entries *entries, const struct document_node *root)
{
    struct entries own = {.texts = entries->texts};
    const bool is_mapping = root->kind == DOCUMENT_MAPPING;
    const bool is_compose = member(root, "services") != NULL;
    if (is_compose || member(root, "apiVersion") != NULL) {
        find_embedded(entries, root);
    }
    if (is_compose && entries->embedded != NULL) {
        return NULL;
    }
    const char *problem = is_mapping ? flatten(&own, root, "") : NULL;
    if (problem != NULL) {
        return problem;
    }
    const struct flink_entry *kind = find(own.last, "kind");
    const bool is_first = entries->last == NULL && !entries->is_manifest;
    if (kind != NULL && find(own.last, "apiVersion") != NULL &&
        (is_first || entries->is_manifest)) {
        return take_resource(entries, own.last, kind);
    }
    if (is_mapping && is_first) {
        entries->last = own.last;
        return NULL;
    }
    return text_format(
        entries->texts, "line %zu: expected one document of \"key: value\" settings", root->line);
}

static const char *parse_yaml(struct entries *entries, struct bytes text)
{
    struct document document = {.texts = entries->texts, .path = "", .is_foreign = true};
    const struct document_node *root = document_parse_yaml(&document, text)->first;
    const char *problem = document.problem_or_null;
    for (; root != NULL && problem == NULL; root = root->next) {
        problem = take_document(entries, root);
    }
    return problem == NULL && entries->is_manifest && !entries->has_job && entries->embedded == NULL
               ? "none of its Kubernetes resources is a FlinkDeployment or FlinkSessionJob, or has "
                 "Flink's config.yaml, flink-conf.yaml or FLINK_PROPERTIES"
               : problem;
}

static char *trim(char *text)
{
    for (size_t size = strlen(text); size > 0 && strchr(" \t", text[size - 1]) != NULL; size--) {
        text[size - 1] = '\0';
    }
    return text + strspn(text, " \t");
}

/* False if a line is not a flat setting: the file is then broken YAML, and nothing may be skipped. */
static bool parse_legacy(struct entries *entries, char *text)
{
    for (size_t number = 1; *text != '\0'; number++) {
        char *line = text;
        text += strcspn(text, "\n");
        text += *text == '\n';
        line[strcspn(line, "#\n")] = '\0';
        line = trim(line);
        char *colon = strstr(line, ": ");
        if (colon != NULL) {
            *colon = '\0';
            add(entries, trim(line), trim(colon + 1), number);
        } else if (*line != '\0' && strcmp(line, "---") != 0 && strcmp(line, "...") != 0) {
            return false;
        }
    }
    return true;
}

static const char *parse_text(struct entries *entries, struct bytes text, bool allow_legacy)
{
    char *copy = text_copy(entries->texts, text);
    const char *problem = parse_yaml(entries, text);
    if (problem != NULL && allow_legacy && strlen(copy) == text.size) {
        entries->last = NULL;
        problem = parse_legacy(entries, copy) ? NULL : problem;
    }
    return problem;
}

static const char *take_embedded(struct entries *entries, const struct embedded *embedded)
{
    struct entries own = {.texts = entries->texts};
    const char *problem = parse_text(&own, bytes_of_text(embedded->text), embedded->allow_legacy);
    if (problem != NULL) {
        return text_format(
            entries->texts, "in the text from line %zu: %s", embedded->lines_before + 1, problem);
    }
    const struct flink_entry *others = entries->last;
    for (const struct flink_entry *entry = own.last; entry != NULL; entry = entry->previous) {
        if (flink_entry_find(own.last, entry->key) == entry) {
            struct flink_entry copy =
                flink_entry_against(*entry, flink_entry_find(others, entry->key));
            copy.line += embedded->lines_before;
            entries->last = flink_entry_add(entries->texts, entries->last, copy);
        }
    }
    return NULL;
}

const char *flink_config_parse(struct text_pool *texts,
                               struct bytes text,
                               bool allow_legacy,
                               const struct flink_entry **last)
{
    struct entries entries = {.texts = texts};
    const char *problem = parse_text(&entries, text, allow_legacy);
    for (const struct embedded *embedded = entries.embedded;
         problem == NULL && !entries.has_job && embedded != NULL;
         embedded = embedded->previous) {
        problem = take_embedded(&entries, embedded);
    }
    *last = entries.last;
    return problem;
}
