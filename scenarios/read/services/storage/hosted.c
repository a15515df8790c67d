/* A folder of a bucket as the destination of a hosted sink. */
#include "scenarios/read/contracts/service.h"

static const struct wiring_rule rules[] = {
    {.scope = "objects-kept",
     .condition = "the bucket exists, and no lifecycle rule or other writer changes the sink's "
                  "objects"},
    {.scope = "hidden-names",
     .condition = "unless the class reads the destination, readers skip objects and folders whose "
                  "names begin with '.' or '_'"},
    {0},
};

static enum err prepare(struct reader *reader, struct hosted_model *model)
{
    (void)reader;
    hosted_model_set(model, "destinations", model->destinations);
    return ERR_OK;
}

const struct hosted_service hosted_storage = {
    .destination_form = "gs://BUCKET/[PATH]",
    .rules = rules,
    .read_methods_or_null = "GetObject ReadObject ListObjects GetBucket",
    .prepare = prepare,
};
