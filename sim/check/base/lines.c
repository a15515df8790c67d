#include "sim/check/base/lines.h"

#include "sim/os/process.h"
#include "sim/os/words.h"
#include "sim/sweep/inputs.h"

#include <stdlib.h>
#include <string.h>

bool lines_are_compared(const char *file)
{
    const char *ending = strrchr(file, '.');
    return ending != nullptr && strstr(file, "node_modules/") == nullptr &&
           words_contain(".js .cjs .mjs .ts .cts .mts .go", bytes_of_text(ending));
}

json_t *lines_compare(struct text_pool *texts, const char *file, struct base_pair paths)
{
    const char *const words[] = {"diff",
                                 "--text",
                                 "--new-file",
                                 "--ignore-space-change",
                                 "--unchanged-line-format=",
                                 "--old-line-format=",
                                 "--new-line-format=%dn %l\n",
                                 "--",
                                 paths.old,
                                 paths.new,
                                 nullptr};
    struct bytes output = {};
    const int status = process_read(words, texts, &output);
    if (status != 0 && status != 1) {
        return nullptr;
    }
    json_t *lines = json_array();
    json_int_t last = 0;
    while (output.size > 0) {
        const struct bytes line = words_trim(words_split(&output, '\n'));
        const json_int_t number = strtoll(text_copy(texts, line), nullptr, 10);
        /* A changed condition is tested only once the block behind it has run. */
        const json_int_t end =
            line.size > 0 && line.data[line.size - 1] == '{' ? number + 1 : number;
        for (json_int_t at = number > last ? number : last + 1; at <= end; at++) {
            (void)json_array_append_new(lines, json_integer(at));
            last = at;
        }
    }
    return json_pack("{s:s,s:s,s:I,s:I,s:o,s:I}",
                     "file",
                     file,
                     "name",
                     "",
                     "first",
                     json_integer_value(json_array_get(lines, 0)),
                     "last",
                     last,
                     "lines",
                     lines,
                     "digest",
                     (json_int_t)(inputs_file_digest(paths.new) >> 1));
}
