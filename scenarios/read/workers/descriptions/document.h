/* Reads a file of YAML, JSON with comments, or JSON Lines into a tree whose nodes know their lines.
 *
 * A document keeps its first problem. Every function takes a missing node as NULL, and returns something
 * harmless after a problem, so a reader needs to check only once, at its end. */
#ifndef SCENARIOS_READ_WORKERS_DESCRIPTIONS_DOCUMENT_H
#define SCENARIOS_READ_WORKERS_DESCRIPTIONS_DOCUMENT_H

#include "sim/os/text.h"
#include "sinks/base/units.h"

enum document_kind {
    DOCUMENT_NULL = 0,
    DOCUMENT_SCALAR,
    DOCUMENT_LIST,
    DOCUMENT_MAPPING,
};

struct document_node {
    enum document_kind kind;
    size_t line;      /* of a member, that of its key */
    size_t text_line; /* in YAML, where a scalar's text begins */
    const char *key;  /* in a list, that of the list */
    const char *text; /* empty unless it is a scalar */
    bool is_quoted;
    uint32_t count; /* of its children */
    const struct document_node *first;
    const struct document_node *next;
};

struct report_question;

struct document {
    struct text_pool *texts;
    const char *path;
    bool is_foreign; /* the file is for another program, which may allow tags and repeated keys */
    const char *problem_or_null;       /* read; it begins with the path */
    struct report_question *questions; /* read: about settings that a reader did not apply */
};

/* Returns the list of the documents in a text, or in the file at the path, without empty ones. */
const struct document_node *document_parse(struct document *document, struct bytes text);
const struct document_node *document_read(struct document *document);
/* The same for a text that can only be YAML. If the path is empty, a place is "line LINE". */
const struct document_node *document_parse_yaml(struct document *document, struct bytes text);
/* The only document in a text; NULL after a problem. */
const struct document_node *document_parse_one(struct document *document, struct bytes text);
/* The decoded text of the file at the path; empty after a problem. */
struct bytes document_text(struct document *document);

/* "PATH:LINE: KEY" */
const char *document_place(const struct document *document, const struct document_node *node);
void document_refuse(struct document *document, const struct document_node *node, const char *why);

/* The first child of a list or mapping. A node of another kind is a problem. */
const struct document_node *document_first(struct document *document,
                                           const struct document_node *node,
                                           enum document_kind kind);
/* A member whose value is null counts as missing. */
const struct document_node *
document_get(struct document *document, const struct document_node *mapping, const char *key);
/* Any key that is not among these, which are separated by spaces, is a problem. */
void document_allow(struct document *document,
                    const struct document_node *mapping,
                    const char *keys);

/* Each leaves *value as it is if the node is missing. A line has no control character. */
void document_line(struct document *document, const struct document_node *node, const char **value);
void document_flag(struct document *document, const struct document_node *node, bool *value);
void document_integer(struct document *document,
                      const struct document_node *node,
                      int32_t least,
                      int32_t most,
                      int32_t *value);
void document_duration(struct document *document,
                       const struct document_node *node,
                       nanos least,
                       nanos most,
                       nanos *value);

/* A node as JSON, on one line. Numbers keep their digits. */
const char *document_json(const struct document *document, const struct document_node *node);

#endif
