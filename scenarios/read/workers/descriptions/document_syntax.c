#include "scenarios/read/workers/descriptions/document_syntax.h"

#include "models/values/json_span.h"
#include "scenarios/read/load/scenario_reader.h"
#include "scenarios/read/text_file.h"
#include "sim/os/files.h"
#include "sim/os/words.h"

#include <ctype.h>
#include <fnmatch.h>
#include <string.h>

static bool matches(const char *path, const char *pattern)
{
    return fnmatch(pattern, path, 0) == 0;
}

bool document_is_named_yaml(const char *path)
{
    return matches(path, "*.[yY][aA][mM][lL]") || matches(path, "*.[yY][mM][lL]") ||
           matches(path, "*.yaml.gz") || matches(path, "*.yml.gz");
}

static bool begins_with_key(struct bytes line)
{
    size_t size = 0;
    while (size < line.size && (isalnum(line.data[size]) || strchr("_-@\"'", line.data[size]))) {
        size++;
    }
    return size > 0 && size < line.size && line.data[size] == ':' &&
           (size + 1 == line.size || line.data[size + 1] == ' ');
}

bool document_is_yaml(const char *path, struct bytes text)
{
    if (document_is_named_yaml(path) || matches(path, "*.[cCtT][sS][vV]") ||
        matches(path, "*.[ct]sv.gz")) {
        return document_is_named_yaml(path);
    }
    while (text.size > 0) {
        struct bytes line = words_trim(words_split(&text, '\n'));
        if (line.size > 0 && line.data[0] != '#' && !words_equal(line, "---")) {
            return begins_with_key(line) || words_equal(line, "-") || words_skip(&line, "- ");
        }
    }
    return false;
}

struct bytes document_plain_json(struct text_pool *texts, struct bytes text)
{
    const struct bytes start = words_trim(text);
    if (!span_is(start, '{') && !span_is(start, '[') && !span_is(start, '/')) {
        return (struct bytes){0};
    }
    struct text_file copy = {.data = (uint8_t *)text_copy(texts, text), .size = text.size};
    (void)json_blank_extensions(&copy);
    const struct bytes rest = words_trim(text_file_bytes(&copy));
    return span_is(rest, '{') || span_is(rest, '[') ? text_file_bytes(&copy) : (struct bytes){0};
}

/* Take the text up to the bracket that closes the first one, or else all of it. */
static struct bytes take_value(struct bytes *rest)
{
    const bool is_bracketed = span_is(*rest, '{') || span_is(*rest, '[');
    const struct bytes value = {rest->data, is_bracketed ? span_value_end(*rest, 0) : rest->size};
    *rest = words_trim((struct bytes){rest->data + value.size, rest->size - value.size});
    return value;
}

struct walk {
    struct document *document;
    const uint8_t *counted; /* the place that `line` is of */
    const uint8_t *line_start;
    size_t line;
    size_t weight;
};

/* Places must be asked for in the order of the text. */
static size_t line_of(struct walk *walk, const uint8_t *place)
{
    for (; walk->counted < place; walk->counted++) {
        if (*walk->counted == '\n') {
            walk->line++;
            walk->line_start = walk->counted + 1;
        }
    }
    return walk->line;
}

static const char *syntax_problem(struct walk walk, struct bytes value)
{
    struct text_pool *texts = walk.document->texts;
    const size_t line = line_of(&walk, value.data);
    json_error_t error;
    json_t *json = json_loadb(
        (const char *)value.data, value.size, JSON_DECODE_INT_AS_REAL | JSON_ALLOW_NUL, &error);
    if (json != NULL) {
        json_decref(json);
        return text_format(texts, "%s:%zu: %s", walk.document->path, line, DOCUMENT_TOO_LARGE);
    }
    const size_t indent = error.line == 1 ? (size_t)(value.data - walk.line_start) : 0;
    return text_format(texts,
                       "%s:%zu: column %zu: not valid JSON: %s",
                       walk.document->path,
                       line + (size_t)error.line - 1,
                       indent + (size_t)error.column,
                       words_printable(texts, bytes_of_text(error.text)));
}

static const char *unquote(struct walk *walk, const struct document_node *node, struct bytes string)
{
    struct byte_writer writer = {.data = text_memory(walk->document->texts, string.size, 1),
                                 .capacity = string.size};
    span_unescape(string, &writer);
    if (strlen((const char *)writer.data) != writer.size ||
        !bytes_is_utf8(byte_writer_view(&writer))) {
        document_refuse(
            walk->document, node, "NUL characters and halves of surrogate pairs are not supported");
    }
    walk->weight += writer.size;
    return (const char *)writer.data;
}

/* NOLINTBEGIN(misc-no-recursion): DOCUMENT_DEPTH_MAX bounds it. */

static void fill(struct walk *walk, struct document_node *node, struct bytes value, uint32_t depth);

static void
fill_children(struct walk *walk, struct document_node *node, struct bytes rest, uint32_t depth)
{
    const bool is_list = span_is(rest, '[');
    const struct document_node **last = &node->first;
    json_t *keys = json_object();
    struct bytes key = {0};
    struct bytes value = {0};
    node->kind = is_list ? DOCUMENT_LIST : DOCUMENT_MAPPING;
    while (walk->document->problem_or_null == NULL &&
           (is_list ? span_next_item(&rest, &value) : span_next_member(&rest, &key, &value))) {
        struct document_node *child = text_memory(walk->document->texts, 1, sizeof(*child));
        *child = (struct document_node){
            .line = line_of(walk, is_list ? value.data : key.data), .key = node->key, .text = ""};
        if (!is_list) {
            child->key = unquote(walk, child, key);
            if (json_object_get(keys, child->key) != NULL) {
                document_refuse(walk->document, child, "the key appears twice");
            }
            (void)json_object_set_new(keys, child->key, json_true());
        }
        fill(walk, child, value, depth);
        *last = child;
        last = &child->next;
        node->count++;
    }
    json_decref(keys);
}

static void fill(struct walk *walk, struct document_node *node, struct bytes value, uint32_t depth)
{
    walk->weight += sizeof(*node);
    if (depth > DOCUMENT_DEPTH_MAX || walk->weight > FILE_SIZE_MAX) {
        document_refuse(walk->document, node, DOCUMENT_TOO_LARGE);
    } else if (span_is(value, '{') || span_is(value, '[')) {
        fill_children(walk, node, value, depth + 1);
    } else if (!span_is(value, 'n')) {
        node->kind = DOCUMENT_SCALAR;
        node->is_quoted = span_is(value, '"');
        node->text =
            node->is_quoted ? unquote(walk, node, value) : text_copy(walk->document->texts, value);
    }
}

/* NOLINTEND(misc-no-recursion) */

const char *
document_parse_json(struct document *document, struct bytes plain, struct document_node *all)
{
    struct walk walk = {
        .document = document, .counted = plain.data, .line_start = plain.data, .line = 1};
    for (struct bytes rest = words_trim(plain); rest.size > 0;) {
        const bool is_bracketed = span_is(rest, '{') || span_is(rest, '[');
        const struct bytes value = take_value(&rest);
        if (!is_bracketed || span_parse(value).size == 0) {
            return syntax_problem(walk, value);
        }
    }
    const struct document_node **last = &all->first;
    for (struct bytes rest = words_trim(plain);
         rest.size > 0 && document->problem_or_null == NULL;) {
        const struct bytes value = take_value(&rest);
        struct document_node *root = text_memory(document->texts, 1, sizeof(*root));
        *root = (struct document_node){.line = line_of(&walk, value.data), .key = "", .text = ""};
        fill(&walk, root, value, 0);
        *last = root;
        last = &root->next;
        all->count++;
    }
    return NULL;
}
