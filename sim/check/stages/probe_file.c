#include "sim/check/stages/probe_file.h"

#include "sim/check/findings/failure_file.h"
#include "sim/os/files.h"
#include "sim/os/out_folder.h"

#include <ctype.h>

const char *
probe_file_write(struct generator *generator, json_t *json, const char *folder, const char *name)
{
    struct text_pool *texts = &generator->session->texts;
    char *stem = text_format(texts, "%s-%s", generator->settings.sink->name, name);
    for (char *at = stem; *at != '\0'; at++) {
        *at = isalnum((unsigned char)*at) || *at == '_' ? *at : '-';
    }
    const char *place = text_format(texts, "%s/%s", generator->session->options->out, folder);
    const char *path = text_format(texts, "%s/%s.json", place, stem);
    const bool has_folder =
        out_folder_make(generator->session->options->out) == ERR_OK && folder_make(place) == ERR_OK;
    const bool is_written = failure_file_write(texts, path, json) && has_folder;
    if (!is_written) {
        complain("warning: cannot write \"%s\"; --out DIR names another folder", path);
    }
    return is_written ? path : NULL;
}
