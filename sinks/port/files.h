/* The messages and methods of files.def as C declarations, and the service's constants. */
#ifndef SINKS_PORT_FILES_H
#define SINKS_PORT_FILES_H

#include "sinks/port/port.h"

#include <stdbool.h>
#include <stdint.h>

/* The order matters. */
/* clang-format off */
#include "sinks/port/as_structs.def"
#include "sinks/port/files.def"
#include "sinks/port/as_end.def"
/* clang-format on */

/* Readers skip files whose name starts with one of these characters, as Hadoop's readers do. */
#define FILES_TEMPORARY_MARK '.'
#define FILES_METADATA_MARK  '_'

/* What a Rename does with a target that exists, and with directories. */
enum files_rename_rules {
    FILES_RENAME_BY_FLAG = 0, /* it moves one file, as `replace` says */
    FILES_RENAME_NATIVE,      /* the model's option `rename` decides */
    FILES_RENAME_HDFS,
};

extern const struct port_service files_service;

#endif
