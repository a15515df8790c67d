/* What the readers of subscriptions and queues share.
 *
 * Each setting in Google's API is applied, or accepted because it cannot change a verdict. Any other is
 * refused, since a misspelt limit would otherwise be dropped. */
#ifndef SCENARIOS_READ_WORKERS_DESCRIPTIONS_SETTINGS_H
#define SCENARIOS_READ_WORKERS_DESCRIPTIONS_SETTINGS_H

#include "scenarios/read/workers/descriptions/described.h"

#define SETTINGS_OF_TERRAFORM                                                                      \
    "id project location effectiveLabels terraformLabels timeouts deletionPolicy"

/* Whether a setting is missing, or has a value that Google's APIs take for none. */
bool settings_is_unset(const struct document_node *node_or_null);

/* The member, or NULL if it is unset. */
const struct document_node *
settings_get(struct document *file, const struct document_node *mapping, const char *key);

/* The member, or NULL if it is missing or empty, which is how Terraform stores a duration that was not given. */
const struct document_node *
settings_get_given(struct document *file, const struct document_node *mapping, const char *key);

/* Refuse a member that is set, unless it is among the keys, which are separated by spaces. */
void settings_allow(struct document *file, const struct document_node *mapping, const char *keys);

/* A name that fits a pattern such as that of service_match, or only its id. */
void settings_read_name(struct document *file,
                        const struct document_node *node,
                        const char *pattern,
                        const char **name);

void settings_read_oidc_token(struct document *file,
                              const struct document_node *token,
                              struct described *source);

#endif
