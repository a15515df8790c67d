/* Google's resources as gcloud, the REST APIs, the client libraries and Terraform print them. */
#ifndef SCENARIOS_READ_WORKERS_DESCRIPTIONS_DOCUMENT_GOOGLE_H
#define SCENARIOS_READ_WORKERS_DESCRIPTIONS_DOCUMENT_GOOGLE_H

#include "scenarios/read/workers/descriptions/document.h"

/* A copy of a node in the form of the REST APIs. A key such as retry_config becomes retryConfig, except
 * among labels, attributes, headers and tags, whose keys are the user's. Terraform's list of one block
 * becomes that block. A key in both spellings is a problem. */
const struct document_node *document_in_rest_form(struct document *document,
                                                  const struct document_node *node);

/* The first of the resources in the documents `all`, each in that form. They may be in lists, or in the
 * response of a list method, such as {"subscriptions": [...]}. Of Terraform's state, or of what
 * `terraform show -json` prints, they are those whose type is among `types`. Without any, NULL and a problem. */
const struct document_node *
document_resources(struct document *document, const struct document_node *all, const char *types);

#endif
