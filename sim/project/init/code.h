/* A project's source files in one language, and which of them lead to code that gets messages.
 *
 * A file imports another if one of its imports has that file's name, or its package's, as a word. That needs no
 * resolver for each language. Importing is not yet consuming, since a producer often shares a file of clients with
 * its consumer: the importer must also name a function or class that gets the messages. */
#ifndef SIM_PROJECT_INIT_CODE_H
#define SIM_PROJECT_INIT_CODE_H

#include "scenarios/read/project/sources.h"

struct language;

struct code_file {
    struct source source;
    const char *module;
    const char
        *reader_or_null; /* the nearest file that gets messages: itself, or one that it leads to */
};

struct code {
    struct code_file *files; /* without tests; those of a module stand together */
    size_t count;
};

struct code code_of_project(struct project *project, const struct language *language);

/* The files of one module. */
struct code code_of_module(struct code code, const char *module);

/* That of a file; for NULL, the first file that gets messages itself. NULL if there is none. */
const char *code_reader(struct code code, const char *path_or_null);

/* Whether a file leads to messages, and has a statement of this pattern that does more than set up logs or settings. */
bool code_is_main(const struct code_file *file, const char *statement);

#endif
