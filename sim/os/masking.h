/* Keeps secrets out of files and reports. The process learns what was passed to it, and each such value is
 * then replaced by three stars: as it is, escaped, URL-encoded, in Base64 or hexadecimal, or cut short.
 *
 * A password such as "postgres" or "shop" is also the name of a table, a folder or a key of our JSON. Such a
 * word is replaced only in a program's output and command, and only where it stands alone. */
#ifndef SIM_OS_MASKING_H
#define SIM_OS_MASKING_H

#include "sim/os/text.h"

#include <stdio.h>

/* Learn a value that is secret as a whole. */
void masking_add(struct bytes secret);
/* Learn the credentials inside a text, such as a URL or a JSON document. */
void masking_add_within(struct bytes text);
/* Learn what may be secret in the environment, or in arguments of a program. */
void masking_add_environment(void);
void masking_add_arguments(const char *const *words, size_t count);

/* Mask what a program has printed or thrown, in place. Returns the new size, which is never larger. */
size_t masking_output(uint8_t *text, size_t size);

/* A masked copy of a part of a report. */
const char *masking_text(struct text_pool *pool, const char *text);

/* Overwrite the known secrets in binary data, which keeps its size. Returns whether there was one. */
bool masking_overwrite(uint8_t *data, size_t size);

/* Arguments for a shell, each after a space. A secret that is the value of a variable becomes that variable. */
const char *masking_arguments(struct text_pool *pool, const char *const *words, size_t count);

/* A stream that masks each line, and passes it on. Closing it closes the target. NULL stays NULL. */
FILE *masking_stream(FILE *target_or_null);
/* Put such streams in the place of stdout and stderr, which then have no fileno. */
void masking_cover_standard_streams(void);

#endif
