/* The list of all files that one build opens under `check --base`. It tells which of two builds' files matter.
 *
 * Like the list of read_list.h, it is a segment of System V shared memory. A runtime opens thousands of files at each
 * start, so a table of hashes says which paths it already has. */
#ifndef SIM_GUEST_SHIM_OPENED_LIST_H
#define SIM_GUEST_SHIM_OPENED_LIST_H

#include <stdatomic.h>

#define OPENED_LIST_VARIABLE "SINKPROOF_OPENED_LIST" /* the id of the segment */

enum {
    OPENED_LIST_SLOTS = 1 << 17,
    OPENED_LIST_TEXT_SIZE = 8 << 20,
};

struct opened_list {
    /* A file that has changed since this real time is the program's own output. */
    long long created_s;
    long long created_ns;
    atomic_ullong taken_size; /* of the text; it may exceed the capacity */
    atomic_ullong hashes[OPENED_LIST_SLOTS];
    /* Absolute paths, each with its NUL. A process that is killed may leave a part of one, or only zeros. */
    char text[OPENED_LIST_TEXT_SIZE];
};

#endif
