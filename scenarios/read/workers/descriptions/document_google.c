#include "scenarios/read/workers/descriptions/document_google.h"

#include "sim/os/words.h"

#include <jansson.h>

#include <ctype.h>
#include <string.h>

#define MAPS          "labels attributes headers tags effectiveLabels terraformLabels"
#define WRAPPERS      "subscriptions queues tasks subscription queue task"
#define BLOCK_ENDINGS "Config Policy Limits Token Target Request Wrapper Override Overrides Trigger"

static const char *camel_case(struct text_pool *texts, const char *key)
{
    char *camel = text_copy(texts, bytes_of_text(key));
    size_t size = 0;
    for (size_t i = 0; key[i] != '\0'; i++) {
        const bool joins = i > 0 && key[i] == '_' && islower((unsigned char)key[i + 1]);
        i += joins ? 1 : 0;
        camel[size++] = (char)(joins ? toupper((unsigned char)key[i]) : key[i]);
    }
    camel[size] = '\0';
    return camel;
}

/* Whether the key names one message in Google's APIs. */
static bool is_block(const char *key)
{
    const char *last_word = key + strlen(key);
    while (last_word > key && !isupper((unsigned char)*last_word)) {
        last_word--;
    }
    return strcmp(key, "header") == 0 || (strcmp(key, "headerOverrides") != 0 &&
                                          words_contain(BLOCK_ENDINGS, bytes_of_text(last_word)));
}

/* NOLINTBEGIN(misc-no-recursion): a document's depth and weight are bounded. */
static struct document_node *
convert(struct document *document, const struct document_node *node, const char *key)
{
    struct document_node *copy = text_memory(document->texts, 1, sizeof(*copy));
    if (node->kind == DOCUMENT_LIST && node->count <= 1 && is_block(key)) {
        *copy = (struct document_node){.line = node->line, .key = key, .text = ""};
        return node->count == 0 ? copy : convert(document, node->first, key);
    }
    *copy = *node;
    copy->key = key;
    copy->next = NULL;
    if (words_contain(MAPS, bytes_of_text(key))) {
        return copy;
    }
    const bool is_mapping = node->kind == DOCUMENT_MAPPING;
    const struct document_node **last = &copy->first;
    json_t *keys = json_object();
    for (const struct document_node *child = node->first; child != NULL; child = child->next) {
        const char *name = is_mapping ? camel_case(document->texts, child->key) : key;
        if (is_mapping && json_object_get(keys, name) != NULL) {
            document_refuse(document, child, "the key appears twice, in two spellings");
        }
        (void)json_object_set_new(keys, name, json_true());
        struct document_node *converted = convert(document, child, name);
        *last = converted;
        last = &converted->next;
    }
    json_decref(keys);
    return copy;
}

/* Append the attributes of each resource of these types. Returns the new end of the list. */
static const struct document_node **add_from_terraform(struct document *document,
                                                       const struct document_node *module,
                                                       const char *types,
                                                       const struct document_node **last)
{
    for (const struct document_node *at =
             document_first(document, document_get(document, module, "resources"), DOCUMENT_LIST);
         at != NULL;
         at = at->next) {
        const struct document_node *type = document_get(document, at, "type");
        if (type == NULL || !words_contain(types, bytes_of_text(type->text))) {
            continue;
        }
        const struct document_node *instances = document_get(document, at, "instances");
        for (const struct document_node *one =
                 instances == NULL ? at : document_first(document, instances, DOCUMENT_LIST);
             one != NULL;
             one = instances == NULL ? NULL : one->next) {
            const struct document_node *values =
                document_get(document, one, instances == NULL ? "values" : "attributes");
            if (document_first(document, values, DOCUMENT_MAPPING) != NULL) {
                struct document_node *resource = convert(document, values, "");
                *last = resource;
                last = &resource->next;
            }
        }
    }
    for (const struct document_node *child = document_first(
             document, document_get(document, module, "child_modules"), DOCUMENT_LIST);
         child != NULL;
         child = child->next) {
        last = add_from_terraform(document, child, types, last);
    }
    return last;
}
/* NOLINTEND(misc-no-recursion) */

/* The part of a state or plan that has the resources; NULL if the document is neither. */
static const struct document_node *terraform_module(struct document *document,
                                                    const struct document_node *root)
{
    if (root->kind != DOCUMENT_MAPPING) {
        return NULL;
    }
    if (document_get(document, root, "format_version") == NULL) {
        return document_get(document, root, "resources") != NULL ? root : NULL;
    }
    const struct document_node *planned = document_get(document, root, "planned_values");
    const struct document_node *module =
        document_get(document,
                     planned != NULL ? planned : document_get(document, root, "values"),
                     "root_module");
    return module != NULL ? module : root;
}

const struct document_node *document_in_rest_form(struct document *document,
                                                  const struct document_node *node)
{
    return convert(document, node, node->key);
}

/* What the response of a list method holds, or else the node itself. */
static const struct document_node *unwrap(const struct document_node *node)
{
    const struct document_node *inner = NULL;
    for (const struct document_node *at = node->kind == DOCUMENT_MAPPING ? node->first : NULL;
         at != NULL;
         at = at->next) {
        const bool is_collection = at->kind == DOCUMENT_LIST || at->kind == DOCUMENT_MAPPING;
        if (inner == NULL && is_collection && words_contain(WRAPPERS, bytes_of_text(at->key))) {
            inner = at;
        } else if (!words_contain("nextPageToken next_page_token", bytes_of_text(at->key))) {
            return node;
        }
    }
    return inner != NULL ? inner : node;
}

const struct document_node *
document_resources(struct document *document, const struct document_node *all, const char *types)
{
    const struct document_node *first = NULL;
    const struct document_node **last = &first;
    for (const struct document_node *root = document_first(document, all, DOCUMENT_LIST);
         root != NULL;
         root = root->next) {
        const struct document_node *module = terraform_module(document, root);
        if (module != NULL) {
            last = add_from_terraform(document, module, types, last);
            if (first == NULL) {
                document_refuse(
                    document,
                    NULL,
                    text_format(document->texts,
                                "this output of Terraform has no resource of the type %s",
                                types));
            }
            continue;
        }
        const struct document_node *inner = unwrap(root);
        const bool is_list = inner->kind == DOCUMENT_LIST;
        for (const struct document_node *at = is_list ? inner->first : inner; at != NULL;
             at = is_list ? at->next : NULL) {
            if (at->kind == DOCUMENT_SCALAR) {
                document_refuse(document,
                                at,
                                "expected a mapping of settings in YAML or JSON, as gcloud's "
                                "describe command prints it");
            }
            struct document_node *resource = convert(document, at, "");
            *last = resource;
            last = &resource->next;
        }
    }
    if (first == NULL) {
        document_refuse(document, NULL, "the file has no settings");
    }
    return document->problem_or_null == NULL ? first : NULL;
}
