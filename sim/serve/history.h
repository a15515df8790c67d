/* The history of a served run: its settings, its expected records and every input.
 *
 * After the line "sinkproof history 3" come frames. All numbers are little-endian:
 *
 *   u32 size of the data, u8 kind, u64 time, u64 call, u64 number,
 *   u64 digest of the responses so far, u32 checksum of the data, u32 checksum of all these; data
 *
 * The first frame holds the settings as JSON, the second the file of expected records. Before the
 * frame of an input come those of what happened during it: the faults that a seed or --explore chose,
 * each response of a model, and the number of changes of stored data, if that grew. Version 2 has
 * only the faults, and version 1 none of these.
 *
 * The server flushes an input before it sends any response to it. A killed server therefore leaves
 * a history that explains all that its clients saw, with at most one incomplete frame at the end. */
#ifndef SIM_SERVE_HISTORY_H
#define SIM_SERVE_HISTORY_H

#include "sim/serve/backend.h"

#include <stdio.h>

#define HISTORY_DATA_MAX ((size_t)1 << 30)

/* Write errors show in the stream. */
void history_write_start(FILE *file, const json_t *settings, struct bytes expected);
void history_write(FILE *file, const struct input *input, uint64_t response_digest);

/* Give the backend an input, and write it with what happened during it. */
void history_record(FILE *file, struct backend *backend, const struct input *input);

struct history_reader {
    FILE *file;          /* set before the first call; the rest zeroed */
    uint64_t offset;     /* read: of the last frame that was started */
    bool has_differed;   /* read: a response was not the recorded one */
    uint8_t old_version; /* private; 0 for the current one */
    bool spoils_auto;    /* private */
    uint64_t next;       /* private */
    struct buffer data;  /* the caller frees it */
};

/* The caller releases *settings. *expected is valid until the next call.
 * ERR_OK, ERR_VERSION (not a history of this format), ERR_TRUNCATED, ERR_CORRUPT, ERR_SYSTEM. */
MUST_USE enum err
history_read_start(struct history_reader *reader, json_t **settings, struct bytes *expected);

/* Feed all complete frames to a backend. Models get corrected, so a response that differs from the
 * recorded one is only noted. If other data may have been stored, the backend gets a doubt.
 * ERR_OK, ERR_CORRUPT, ERR_SYSTEM, or ERR_CONFLICT when a real server behaves differently. */
MUST_USE enum err history_replay(struct history_reader *reader, struct backend *backend);

#endif
