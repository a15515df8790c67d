/* The rows that a reader finds in a file of a Java sink that is not JSON Lines. Such a file, in gzip,
 * Avro or CSV for example, can be read only as a whole. */
#ifndef MODELS_TWO_PHASE_FILE_ROWS_H
#define MODELS_TWO_PHASE_FILE_ROWS_H

#include "models/scratch.h"
#include "sim/core/model.h"

/* Zeroed, there are none. */
struct file_rows {
    /* private */
    const struct model_content *items;
    uint32_t count;
    const char *unreadable_or_null; /* what it has told the run while it was being written */
};

struct file_change {
    const struct model_env *env;
    const struct model_request *request_or_null;
    uint32_t resource;
    const struct bytes *pieces; /* all of the file, in order */
    uint32_t piece_count;
    bool is_being_written; /* so what cannot be read yet may become readable */
};

size_t file_pieces_size(const struct bytes *pieces, uint32_t count);
struct bytes
file_pieces_join(struct model_scratch *scratch, const struct bytes *pieces, uint32_t count);

/* Whether a file that starts with this line must be read as a whole. */
bool file_rows_are_needed(const struct model_env *env, struct bytes first_line);

/* Read the file again, and journal the rows that have gone and come. */
void file_rows_update(struct file_rows *rows, const struct file_change *change);

#endif
