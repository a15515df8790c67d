#include "sim/check/checklist/merged.h"

#include <stdlib.h>
#include <string.h>

static enum report_reaction read_reaction(struct json_input *input, json_t *cell)
{
    const char *name = json_input_text(input, cell, "reaction");
    for (enum report_reaction reaction = REACTION_NOT_RUN; reaction < REACTION_COUNT; reaction++) {
        if (strcmp(name, report_reaction_name(reaction)) == 0) {
            return reaction;
        }
    }
    json_input_complain(input, "reaction", "a reaction of this version");
    return REACTION_NOT_RUN;
}

static struct report_cell read_cell(struct json_input *input, json_t *cell)
{
    return (struct report_cell){
        .call = json_input_text(input, cell, "call"),
        .failure = json_input_text(input, cell, "failure"),
        .variant = json_input_text(input, cell, "variant"),
        .moment = json_input_text(input, cell, "moment"),
        .is_lasting = json_input_bool(input, cell, "lasting"),
        .reaction = read_reaction(input, cell),
        .seen = json_input_text(input, cell, "seen"),
        .finding = json_input_text(input, cell, "finding"),
        .site = json_object_get(cell, "site") == NULL ? "" : json_input_text(input, cell, "site"),
        .has_duplicates = json_is_true(json_object_get(cell, "duplicates")),
    };
}

const struct report_checklist *merged_checklist(const struct report_checklist *before_or_null,
                                                struct json_input *input,
                                                json_t *checklist)
{
    json_t *more = json_input_list(input, checklist, "cells");
    const size_t known = before_or_null == NULL ? 0 : before_or_null->cell_count;
    const size_t count = known + json_array_size(more);
    struct report_cell *cells = text_memory(input->texts, count + 1, sizeof *cells);
    for (size_t i = 0; i < count; i++) {
        cells[i] = i < known ? before_or_null->cells[i]
                             : read_cell(input, json_array_get(more, i - known));
    }
    qsort(cells, count, sizeof *cells, report_cell_compare);
    /* Several shards may have come upon a call that only follows a fault. */
    size_t kept = 0;
    for (size_t i = 0; i < count; i++) {
        if (kept == 0 || report_cell_compare(&cells[kept - 1], &cells[i]) != 0) {
            cells[kept++] = cells[i];
        } else if (cells[i].reaction > cells[kept - 1].reaction) {
            cells[kept - 1] = cells[i];
        }
    }
    struct report_checklist *whole = text_memory(input->texts, 1, sizeof *whole);
    *whole = (struct report_checklist){.cells = cells, .cell_count = kept};
    whole->gaps =
        json_input_texts(input, checklist, "gaps", &whole->gap_count); /* the same in all */
    return whole;
}
