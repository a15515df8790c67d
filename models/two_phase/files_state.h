/* What the files of the file system model share.
 *
 * Each run draws whether renames behave as on POSIX or as on HDFS (`model.rename`). Renames through
 * Hadoop's API always behave as on HDFS. POSIX replaces a file and makes a missing parent, where
 * HDFS returns false. As on NFS, a rename that has happened can report a missing source. Data can
 * be lost until `sync`, or Hadoop's `hflush`, `hsync` or `close`. Like Flink's own recoverable
 * writer, the model's writer assumes that a missing file has been committed.
 *
 * --- Limits ---
 *
 * - `open` reads the whole file, so a read never fails halfway and does not see later writes.
 * - Listings are sorted by name. There are no permissions, links, or Hadoop's `append` and
 *   `truncate`.
 * - Markers such as `_SUCCESS`, and hidden files that are left behind, are not judged.
 * - A temporary name may be used again, so a repeated commit shows as duplicate rows and not under
 *   `idempotent-commit`. */
#ifndef MODELS_TWO_PHASE_FILES_STATE_H
#define MODELS_TWO_PHASE_FILES_STATE_H

#include "models/scratch.h"
#include "models/two_phase/file_rows.h"
#include "models/two_phase/target.h"
#include "sinks/base/list.h"
#include "sinks/port/files.h"

struct contents {
    struct model_content *lines;
    struct bytes *pieces_or_null; /* the bytes of each line of a real client */
    bool is_read_whole;           /* its rows are not its lines */
    bool has_lost_lines;          /* in a power failure, and has not been resumed since */
    nanos modified;
    uint32_t count;
    uint32_t capacity;
    uint32_t synced;  /* lines from the start that are durable */
    uint32_t *listed; /* of a manifest: the resources of its files */
    uint32_t listed_count;
};

/* What is known of a path. */
struct file {
    struct list_link link; /* while it exists */
    uint32_t resource;
    uint8_t initial;    /* the first character of its name */
    bool is_skipped;    /* by readers of final names */
    bool exists;        /* as a file */
    bool is_directory;  /* only real clients have directories */
    uint16_t lessee;    /* the attempt of the job that last truncated it */
    uint32_t manifests; /* that list this path */
    struct contents contents;
    struct file_rows rows;
    /* A path stays among the children of its parent when it is deleted. */
    struct file *parent_or_null;
    struct file *first_child_or_null;
    struct file *sibling_or_null;
};

struct files {
    struct target target;
    struct arena_array paths; /* by resource: struct file * */
    struct list temporary;    /* kept apart, so that a recovery scan does not walk all output */
    struct list lasting;
    struct file root;
    bool has_begun;   /* a temporary file */
    uint16_t attempt; /* the latest that has made a call */
    struct name_change *last_change;
    struct model_scratch scratch; /* of a response */
    union {
        struct files_list_response list;
        struct files_stat_response stat;
        struct files_read_response read;
        struct files_status_response status;
    } response;
};

/* files.c */
struct file *files_named(struct files *files, struct bytes path);
size_t files_name_start(struct bytes path);
/* Rename one file, as part of a rename to `target`, which is `to` or a directory above it. */
void files_relink(struct files *files,
                  struct file *from,
                  struct file *to,
                  const struct file *target);

/* files_tree.c */
/* Make the directories above a path. False, without any change, if one of them is a file. */
bool files_make_parents(struct files *files, struct file *file);
/* A real client's rename of a file or directory that exists. */
enum port_code
files_rename_path(struct files *files, struct file *from, struct file *to, bool is_hdfs);
/* These take the request of their method. */
enum port_code files_read(struct files *files, const void *payload);
enum port_code files_status(struct files *files, const void *payload);
enum port_code files_make_directory(struct files *files, const void *payload);
enum port_code files_remove_directory(struct files *files, const void *payload);

#endif
