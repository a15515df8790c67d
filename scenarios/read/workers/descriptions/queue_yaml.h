/* App Engine's queue.yaml: https://cloud.google.com/appengine/docs/standard/reference/queueref
 *
 * `gcloud app deploy` turns each of its entries into a queue of Cloud Tasks, and so does this. */
#ifndef SCENARIOS_READ_WORKERS_DESCRIPTIONS_QUEUE_YAML_H
#define SCENARIOS_READ_WORKERS_DESCRIPTIONS_QUEUE_YAML_H

#include "scenarios/read/workers/descriptions/document.h"

/* The documents, with each queue.yaml replaced by the Queue of its entry with that name. An empty name stands for the
 * only entry. Nodes keep their lines. */
const struct document_node *
queue_yaml_convert(struct document *file, const struct document_node *all, const char *name);

#endif
