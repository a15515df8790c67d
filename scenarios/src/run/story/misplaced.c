#include "scenarios/src/run/story/misplaced.h"

#include "scenarios/src/base/words.h"
#include "sim/outputs.h"

#include <inttypes.h>

/* The names are not shortened, because they may differ only in the project. */
static const char *sentence_of(const struct traced_run *run, uint32_t request, uint32_t place)
{
    const struct outputs *outputs = run->world->outputs_or_null;
    return text_format(run->texts,
                       "request %" PRIu32 " put it in \"%s\", outside the contract's %s \"%s\"",
                       request,
                       words_printable(run->texts, world_resource_name(run->world, place)),
                       outputs->destination_count == 1 ? "destination" : "destinations, such as",
                       words_printable(run->texts, outputs->destinations[0]));
}

struct misplaced misplaced_find(const struct traced_run *run,
                                const struct chain *chain,
                                uint32_t write,
                                uint32_t end)
{
    bool is_final = true;
    for (uint32_t at = end; at > write; at--) {
        if (!chain->has[at - 1]) {
            continue;
        }
        const struct journal_entry *entry = trace_entry(run, at - 1);
        if (entry->record != 0 && lane_kind_of(entry->lane) == LANE_SERVICE) {
            break; /* it did reach a destination */
        }
        const uint32_t place = outputs_other_of(run->world, entry);
        const bool stores = entry->kind == WORLD_CREATED || entry->kind == WORLD_REPLACED ||
                            entry->kind == WORLD_VISIBLE;
        if (stores && place != 0 && entry->request != 0) {
            return (struct misplaced){at - 1, sentence_of(run, entry->request, place), is_final};
        }
        is_final = is_final && entry->kind != WIRE_ISSUED && entry->kind != HOST_STAGED;
    }
    return (struct misplaced){.position = NO_POSITION};
}
