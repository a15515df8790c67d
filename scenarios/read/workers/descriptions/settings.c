#include "scenarios/read/workers/descriptions/settings.h"

#include "models/wire/served.h"
#include "sim/os/words.h"

bool settings_is_unset(const struct document_node *node_or_null)
{
    return node_or_null == NULL ||
           (node_or_null->count == 0 &&
            (node_or_null->text[0] == '\0' ||
             words_contain("false 0 0.0 0s", bytes_of_text(node_or_null->text))));
}

const struct document_node *
settings_get(struct document *file, const struct document_node *mapping, const char *key)
{
    const struct document_node *node = document_get(file, mapping, key);
    return settings_is_unset(node) ? NULL : node;
}

const struct document_node *
settings_get_given(struct document *file, const struct document_node *mapping, const char *key)
{
    const struct document_node *node = document_get(file, mapping, key);
    return node != NULL && node->kind == DOCUMENT_SCALAR && node->text[0] == '\0' ? NULL : node;
}

void settings_allow(struct document *file, const struct document_node *mapping, const char *keys)
{
    for (const struct document_node *at = document_first(file, mapping, DOCUMENT_MAPPING);
         at != NULL;
         at = at->next) {
        if (!words_contain(keys, bytes_of_text(at->key)) && !settings_is_unset(at)) {
            document_refuse(file,
                            at,
                            text_format(file->texts,
                                        "unknown setting; correct it, or remove it if it does not "
                                        "affect delivery; allowed: %s",
                                        keys));
        }
    }
}

void settings_read_name(struct document *file,
                        const struct document_node *node,
                        const char *pattern,
                        const char **name)
{
    struct bytes ids[4];
    document_line(file, node, name);
    if (node != NULL && url_is_host(node->text)) { /* Terraform has only the id */
        char *parent = text_format(file->texts, "%.*s", (int)strlen(pattern) - 1, pattern);
        for (char *star = strchr(parent, '*'); star != NULL; star = strchr(star, '*')) {
            *star = 'p';
        }
        *name = text_format(file->texts, "%s%s", parent, node->text);
    } else if (node != NULL && !service_match(bytes_of_text(node->text), pattern, ids)) {
        document_refuse(
            file, node, text_format(file->texts, "expected a name of the form %s", pattern));
    }
}

void settings_read_oidc_token(struct document *file,
                              const struct document_node *token,
                              struct described *source)
{
    source->has_declared_token |= token != NULL;
    document_line(file, document_get(file, token, "serviceAccountEmail"), &source->token_email);
    document_line(file, document_get(file, token, "audience"), &source->token_audience);
}
