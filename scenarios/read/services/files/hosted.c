/* A directory as the destination of a hosted sink. */
#include "scenarios/read/contracts/service.h"

static const struct wiring_rule rules[] = {
    {.set = "model.rename=-|hdfs"},
    {.scope = "durable-names",
     .condition = "a new or changed name survives a power failure once its call has returned",
     .set = "model.restart_loses=data",
     .without = "model.restart_loses=names"},
    {.scope = "leases",
     .condition = "once a file is resumed, its earlier writer cannot change it, as on HDFS",
     .set = "model.leases=-",
     .without = "model.leases=false"},
    {.scope = "files-kept",
     .condition = "nobody else deletes a file before it is committed",
     .set = "model.cleaner=-",
     .without = "model.cleaner=true faults.kinds+=resource"},
    {.scope = "hidden-names",
     .condition = "unless the class reads the destination, readers skip names that begin with '.' "
                  "or '_', and do not wait for markers such as _SUCCESS"},
    {.scope = "posix-or-hdfs",
     .condition =
         "the files are on a POSIX file system or HDFS, not on gs:// or another object store"},
    {0},
};

static enum err prepare(struct reader *reader, struct hosted_model *model)
{
    (void)reader;
    (void)model;
    return ERR_OK;
}

const struct hosted_service hosted_files = {
    .destination_form = "DIRECTORY",
    .rules = rules,
    .read_methods_or_null = "Read GetStatus ListStatus Stat List",
    .prepare = prepare,
};
