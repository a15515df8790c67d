#include "scenarios/read/workers/descriptions/document.h"

#include "models/values/decimal.h"
#include "models/values/json_span.h"
#include "scenarios/read/text_file.h"
#include "scenarios/read/workers/descriptions/document_syntax.h"
#include "sim/os/buffer.h"
#include "sim/os/duration.h"
#include "sim/os/files.h"
#include "sim/os/words.h"

#include <jansson.h>
#include <yaml.h>

#include <fnmatch.h>
#include <inttypes.h>

/* Aliases can make a small file huge. A node weighs its text and its struct. */
#define WEIGHT_MAX FILE_SIZE_MAX

/* NOLINTBEGIN(misc-no-recursion): DOCUMENT_DEPTH_MAX and WEIGHT_MAX bound it. */

struct parsing {
    struct document *document;
    struct bytes text;
    yaml_parser_t parser;
    yaml_event_t event;
    size_t weight;
    json_t *anchor_indexes;
    struct buffer anchors; /* struct anchor */
};

struct anchor {
    struct document_node node;
    size_t weight;
};

const char *document_place(const struct document *document, const struct document_node *node)
{
    return text_format(document->texts,
                       "%s%s%zu%s%s",
                       document->path,
                       document->path[0] == '\0' ? "line " : ":",
                       node->line,
                       node->key[0] == '\0' ? "" : ": ",
                       words_printable(document->texts, bytes_of_text(node->key)));
}

void document_refuse(struct document *document, const struct document_node *node, const char *why)
{
    if (document->problem_or_null == NULL) {
        const char *place = node == NULL ? document->path : document_place(document, node);
        document->problem_or_null =
            text_format(document->texts, "%s%s%s", place, place[0] == '\0' ? "" : ": ", why);
    }
}

/* libyaml names no cause for the marks that copying from a web page or an editor leaves. It notices a
 * no-break space only at the next key. */
static const char *advice_at(struct bytes text, size_t line_index)
{
    struct bytes before = {0};
    struct bytes line = {0};
    for (size_t i = 0; i <= line_index; i++) {
        before = line;
        line = words_split(&text, '\n');
    }
    const struct bytes no_break = BYTES_LITERAL(":\xc2\xa0");
    if (words_find(before, no_break, 0) < before.size ||
        words_find(line, no_break, 0) < line.size) {
        return "; here or in the line before, replace the no-break space after a colon";
    }
    if (words_skip(&line, "```")) {
        return "; remove the lines that begin with ```";
    }
    while (words_skip(&line, " ")) {
    }
    return words_skip(&line, "\t") ? "; indent with spaces, and not with tabs" : "";
}

/* False at the event that ends a sequence of nodes, and after a problem. */
static bool advance(struct parsing *parsing, yaml_event_type_t end)
{
    const yaml_parser_t *parser = &parsing->parser;
    struct document *document = parsing->document;
    yaml_event_delete(&parsing->event);
    if (document->problem_or_null == NULL &&
        yaml_parser_parse(&parsing->parser, &parsing->event) == 0) {
        const bool is_byte = parser->error == YAML_READER_ERROR;
        const struct document_node place = {.line = parser->problem_mark.line + 1, .key = ""};
        document_refuse(
            document,
            is_byte ? NULL : &place,
            text_format(document->texts,
                        "%s %zu: %s%s",
                        is_byte ? "byte" : "column",
                        (is_byte ? parser->problem_offset : parser->problem_mark.column) + 1,
                        parser->problem != NULL ? parser->problem : "out of memory",
                        is_byte ? "" : advice_at(parsing->text, parser->problem_mark.line)));
    }
    return document->problem_or_null == NULL && parsing->event.type != end;
}

static struct document_node *parse_node(struct parsing *parsing, const char *key, uint32_t depth);

static struct document_node *parse_member(struct parsing *parsing, json_t *keys, uint32_t depth)
{
    struct document_node *name = parse_node(parsing, "", depth);
    name->key = name->text;
    if (name->kind != DOCUMENT_SCALAR) {
        document_refuse(parsing->document, name, "a key must be text");
    } else if (json_object_get(keys, name->text) != NULL && !parsing->document->is_foreign) {
        document_refuse(parsing->document, name, "the key appears twice");
    }
    (void)json_object_set_new(keys, name->text, json_true());
    struct document_node *value =
        advance(parsing, YAML_NO_EVENT) ? parse_node(parsing, name->text, depth) : name;
    value->line = name->line;
    return value;
}

/* Appends the members that a merge key brings and the mapping lacks (https://yaml.org/type/merge.html). */
static void merge_members(struct document *document,
                          const struct document_node *merge,
                          json_t *keys,
                          struct document_node *mapping,
                          const struct document_node **last)
{
    const bool is_list = merge->kind == DOCUMENT_LIST;
    for (const struct document_node *from = is_list ? merge->first : merge; from != NULL;
         from = is_list ? from->next : NULL) {
        for (const struct document_node *at = document_first(document, from, DOCUMENT_MAPPING);
             at != NULL;
             at = at->next) {
            if (json_object_get(keys, at->key) == NULL) {
                (void)json_object_set_new(keys, at->key, json_true());
                struct document_node *copy = text_memory(document->texts, 1, sizeof(*copy));
                *copy = *at;
                copy->next = NULL;
                *last = copy;
                last = &copy->next;
                mapping->count++;
            }
        }
    }
}

static void parse_children(struct parsing *parsing, struct document_node *node, uint32_t depth)
{
    const bool is_list = parsing->event.type == YAML_SEQUENCE_START_EVENT;
    const struct document_node **last = &node->first;
    json_t *keys = json_object();
    const size_t start = parsing->event.start_mark.index;
    const struct document_node *merge = NULL;
    node->kind = is_list ? DOCUMENT_LIST : DOCUMENT_MAPPING;
    while (advance(parsing, is_list ? YAML_SEQUENCE_END_EVENT : YAML_MAPPING_END_EVENT)) {
        struct document_node *child =
            is_list ? parse_node(parsing, node->key, depth) : parse_member(parsing, keys, depth);
        if (!is_list && strcmp(child->key, "<<") == 0) {
            merge = child;
            continue;
        }
        *last = child;
        last = &child->next;
        node->count++;
    }
    if (merge != NULL) {
        merge_members(parsing->document, merge, keys, node, last);
    }
    json_decref(keys);
    if (!is_list && node->count == 1 && strcmp(node->first->key, "n") == 0 &&
        parsing->event.end_mark.index - start == strlen("{n}")) {
        document_refuse(parsing->document,
                        node,
                        "YAML reads {n} as a mapping; put it in quotes, as in \"{n}\"");
    }
}

static void parse_scalar(struct parsing *parsing, struct document_node *node)
{
    const yaml_event_t *event = &parsing->event;
    const struct bytes text = {event->data.scalar.value, event->data.scalar.length};
    node->is_quoted = event->data.scalar.style != YAML_PLAIN_SCALAR_STYLE;
    node->text_line = node->line + (event->data.scalar.style == YAML_LITERAL_SCALAR_STYLE ? 1 : 0);
    if (node->is_quoted || (text.size > 0 && !words_contain("~ null Null NULL", text))) {
        node->kind = DOCUMENT_SCALAR;
        node->text = text_copy(parsing->document->texts, text);
        parsing->weight += text.size;
    }
    if (memchr(text.data, 0, text.size) != NULL ||
        (event->data.scalar.tag != NULL && !parsing->document->is_foreign)) {
        document_refuse(parsing->document, node, "tags and NUL characters are not supported");
    }
}

static void parse_alias(struct parsing *parsing, struct document_node *node)
{
    const json_t *index =
        json_object_get(parsing->anchor_indexes, (const char *)parsing->event.data.alias.anchor);
    if (index == NULL) {
        document_refuse(parsing->document, node, "the alias has no anchor before it");
        return;
    }
    const struct anchor *anchor =
        BUFFER_AT(&parsing->anchors, struct anchor, (size_t)json_integer_value(index));
    const char *key = node->key;
    *node = anchor->node;
    node->key = key;
    parsing->weight += anchor->weight;
}

static const char *anchor_of(struct text_pool *texts, const yaml_event_t *event)
{
    const yaml_char_t *name =
        event->type == YAML_SCALAR_EVENT           ? event->data.scalar.anchor
        : event->type == YAML_SEQUENCE_START_EVENT ? event->data.sequence_start.anchor
        : event->type == YAML_MAPPING_START_EVENT  ? event->data.mapping_start.anchor
                                                   : NULL;
    return name == NULL ? NULL : text_format(texts, "%s", name);
}

static struct document_node *parse_node(struct parsing *parsing, const char *key, uint32_t depth)
{
    struct document_node *node = text_memory(parsing->document->texts, 1, sizeof(*node));
    *node =
        (struct document_node){.line = parsing->event.start_mark.line + 1, .key = key, .text = ""};
    const char *anchor = anchor_of(parsing->document->texts, &parsing->event);
    const size_t weight = parsing->weight;
    parsing->weight += sizeof(*node);
    if (depth > DOCUMENT_DEPTH_MAX || weight > WEIGHT_MAX) {
        document_refuse(parsing->document, node, DOCUMENT_TOO_LARGE);
    } else if (parsing->event.type == YAML_SCALAR_EVENT) {
        parse_scalar(parsing, node);
    } else if (parsing->event.type == YAML_ALIAS_EVENT) {
        parse_alias(parsing, node);
    } else {
        parse_children(parsing, node, depth + 1);
    }
    if (anchor != NULL) {
        (void)json_object_set_new(parsing->anchor_indexes,
                                  anchor,
                                  json_integer(BUFFER_COUNT(&parsing->anchors, struct anchor)));
        *BUFFER_ADD(&parsing->anchors, struct anchor) =
            (struct anchor){*node, parsing->weight - weight};
    }
    return node;
}

static struct document_node *empty_list(struct document *document)
{
    struct document_node *all = text_memory(document->texts, 1, sizeof(*all));
    *all = (struct document_node){.kind = DOCUMENT_LIST, .line = 1, .key = "", .text = ""};
    return all;
}

const struct document_node *document_parse_yaml(struct document *document, struct bytes text)
{
    struct document_node *all = empty_list(document);
    const struct document_node **last = &all->first;
    struct parsing parsing = {.document = document, .text = text, .anchor_indexes = json_object()};
    const int is_ready = yaml_parser_initialize(&parsing.parser);
    CHECK(is_ready != 0);
    yaml_parser_set_input_string(
        &parsing.parser, text.size == 0 ? (const uint8_t *)"" : text.data, text.size);
    while (advance(&parsing, YAML_STREAM_END_EVENT)) {
        if (parsing.event.type == YAML_DOCUMENT_START_EVENT && advance(&parsing, YAML_NO_EVENT)) {
            struct document_node *root = parse_node(&parsing, "", 0);
            if (root->kind != DOCUMENT_NULL) {
                *last = root;
                last = &root->next;
                all->count++;
            }
        }
    }
    yaml_event_delete(&parsing.event);
    yaml_parser_delete(&parsing.parser);
    json_decref(parsing.anchor_indexes);
    buffer_fini(&parsing.anchors);
    return all;
}

const struct document_node *document_parse(struct document *document, struct bytes text)
{
    struct document_node *all = empty_list(document);
    if (document->problem_or_null != NULL) {
        return all;
    }
    const struct bytes plain = document_plain_json(document->texts, text);
    const char *not_json = plain.size == 0 ? NULL : document_parse_json(document, plain, all);
    if (plain.size > 0 && not_json == NULL) {
        return all;
    }
    /* YAML may begin with a bracket too, but not with one of JSON's comments. */
    if (not_json != NULL && span_is(words_trim(text), '/')) {
        document->problem_or_null = not_json;
        return all;
    }
    const struct document_node *yaml = document_parse_yaml(document, text);
    if (not_json != NULL && document->problem_or_null != NULL &&
        !document_is_named_yaml(document->path)) {
        document->problem_or_null = not_json;
    }
    return yaml;
}

struct bytes document_text(struct document *document)
{
    struct text_file file;
    if (fnmatch("*.tf", document->path, 0) == 0) {
        document_refuse(document,
                        NULL,
                        "Terraform's own language is not read; give its plan instead: terraform "
                        "plan -out plan && terraform show -json plan >plan.json");
    }
    const enum err err = text_file_read(document->path, FILE_SIZE_MAX, &file);
    if (err != ERR_OK) {
        document_refuse(
            document, NULL, err == ERR_NOT_FOUND ? "there is no such file" : file.problem);
    }
    const char *text = text_copy(document->texts, text_file_bytes(&file));
    text_file_fini(&file);
    return bytes_of_text(text);
}

const struct document_node *document_read(struct document *document)
{
    return document_parse(document, document_text(document));
}

const struct document_node *document_parse_one(struct document *document, struct bytes text)
{
    const struct document_node *all = document_parse(document, text);
    if (all->count != 1) {
        document_refuse(document,
                        all->count == 0 ? NULL : all->first->next,
                        all->count == 0 ? "the file is empty" : "a second document; allowed: one");
    }
    return document->problem_or_null == NULL ? all->first : NULL;
}

const struct document_node *
document_first(struct document *document, const struct document_node *node, enum document_kind kind)
{
    if (node != NULL && node->kind != kind && node->kind != DOCUMENT_NULL) {
        document_refuse(document,
                        node,
                        kind == DOCUMENT_LIST ? "expected a list"
                                              : "expected a mapping, as in \"key: value\"");
    }
    return node == NULL || document->problem_or_null != NULL ? NULL : node->first;
}

const struct document_node *
document_get(struct document *document, const struct document_node *mapping, const char *key)
{
    const struct document_node *member = document_first(document, mapping, DOCUMENT_MAPPING);
    while (member != NULL && (strcmp(member->key, key) != 0 || member->kind == DOCUMENT_NULL)) {
        member = member->next;
    }
    return member;
}

void document_allow(struct document *document,
                    const struct document_node *mapping,
                    const char *keys)
{
    for (const struct document_node *member = document_first(document, mapping, DOCUMENT_MAPPING);
         member != NULL;
         member = member->next) {
        if (!words_contain(keys, bytes_of_text(member->key))) {
            document_refuse(
                document, member, text_format(document->texts, "unknown key; allowed: %s", keys));
        }
    }
}

void document_line(struct document *document, const struct document_node *node, const char **value)
{
    bool is_line = node != NULL && node->kind == DOCUMENT_SCALAR;
    for (size_t i = 0; is_line && node->text[i] != '\0'; i++) {
        is_line = (uint8_t)node->text[i] >= ' ';
    }
    if (is_line) {
        *value = node->text;
    } else if (node != NULL) {
        document_refuse(document, node, "expected one line of text");
    }
}

static bool is_boolean(const struct document_node *node)
{
    return words_contain("true True TRUE false False FALSE", bytes_of_text(node->text));
}

static bool is_true(const struct document_node *node)
{
    return node->text[0] == 't' || node->text[0] == 'T';
}

void document_flag(struct document *document, const struct document_node *node, bool *value)
{
    if (node != NULL && is_boolean(node)) {
        *value = is_true(node);
    } else if (node != NULL) {
        document_refuse(document, node, "expected true or false");
    }
}

/* Some programs print 30 as 30.0, which the JSON of protobuf allows. */
static bool is_whole(const char *text)
{
    const char *rest = text + strspn(text, "-0123456789");
    return rest[0] == '\0' || (rest[0] == '.' && rest[1 + strspn(rest + 1, "0")] == '\0');
}

void document_integer(struct document *document,
                      const struct document_node *node,
                      int32_t least,
                      int32_t most,
                      int32_t *value)
{
    int64_t number = 0;
    if (node != NULL && is_whole(node->text) &&
        decimal_parse_i64(bytes_of_text(node->text), 0, &number) && number >= least &&
        number <= most) {
        *value = (int32_t)number;
    } else if (node != NULL) {
        document_refuse(document,
                        node,
                        text_format(document->texts,
                                    "expected a whole number from %" PRId32 " to %" PRId32,
                                    least,
                                    most));
    }
}

void document_duration(struct document *document,
                       const struct document_node *node,
                       nanos least,
                       nanos most,
                       nanos *value)
{
    nanos length = 0;
    if (node != NULL && duration_parse_or_zero(node->text, &length) == ERR_OK && length >= least &&
        length <= most) {
        *value = length;
    } else if (node != NULL) {
        document_refuse(document,
                        node,
                        text_format(document->texts,
                                    "expected a duration from %" PRIu64 "s to %" PRIu64 "s",
                                    least / NANOS_PER_S,
                                    most / NANOS_PER_S));
    }
}

static void append_string(struct buffer *json, const char *text)
{
    const size_t capacity = strlen(text) * strlen("\\u0000") + strlen("\"\"");
    struct byte_writer writer = {.data = buffer_extend(json, capacity), .capacity = capacity};
    span_quote(bytes_of_text(text), &writer);
    json->size -= capacity - byte_writer_view(&writer).size;
}

static bool is_number(const struct document_node *node)
{
    json_t *parsed = json_loads(node->text, JSON_DECODE_ANY | JSON_DECODE_INT_AS_REAL, NULL);
    const bool is_real = json_is_real(parsed);
    json_decref(parsed);
    return is_real;
}

static void append_json(struct buffer *json, const struct document_node *node)
{
    const bool is_list = node->kind == DOCUMENT_LIST;
    if (is_list || node->kind == DOCUMENT_MAPPING) {
        *BUFFER_ADD(json, char) = is_list ? '[' : '{';
        for (const struct document_node *child = node->first; child != NULL; child = child->next) {
            if (!is_list) {
                append_string(json, child->key);
                *BUFFER_ADD(json, char) = ':';
            }
            append_json(json, child);
            buffer_append(json, bytes_of_text(child->next == NULL ? "" : ","));
        }
        *BUFFER_ADD(json, char) = is_list ? ']' : '}';
    } else if (node->kind == DOCUMENT_NULL) {
        buffer_append(json, BYTES_LITERAL("null"));
    } else if (!node->is_quoted && is_boolean(node)) {
        buffer_append(json, bytes_of_text(is_true(node) ? "true" : "false"));
    } else if (!node->is_quoted && is_number(node)) {
        buffer_append(json, bytes_of_text(node->text));
    } else {
        append_string(json, node->text);
    }
}

const char *document_json(const struct document *document, const struct document_node *node)
{
    struct buffer json = {0};
    append_json(&json, node);
    const char *text = text_copy(document->texts, buffer_bytes(&json));
    buffer_fini(&json);
    return text;
}

/* NOLINTEND(misc-no-recursion) */
