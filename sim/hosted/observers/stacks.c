#include "sim/hosted/observers/stacks.h"

#include "sim/core/result.h"

#include <inttypes.h>

void stacks_ask(struct hosted *hosted)
{
    if (hosted->shared.has_stacks) {
        (void)guest_say_first(&hosted->child, BYTES_LITERAL("{\"op\":\"stacks\"}\n"));
    }
}

void stacks_keep(struct hosted *hosted, json_t *stacks)
{
    const char *all = "";
    for (uint32_t i = 0; i < hosted->run.operator_count; i++) {
        const char *number = text_format(&hosted->scratch, "%" PRIu32, i + 1);
        const char *stack = json_string_value(json_object_get(stacks, number));
        if (stack != NULL && stack[0] != '\0' && strstr(all, stack) == NULL) {
            all = text_format(
                &hosted->scratch, "%s%s%s", all, all[0] == '\0' ? "" : "and another:\n", stack);
        }
    }
    if (all[0] != '\0') {
        hosted->run.stacks_or_null = text_copy(&hosted->run.texts, bytes_of_text(all));
    }
}

/* They belong to the position after the journal's last. */
void stacks_attach(struct hosted *hosted, const struct result *result)
{
    bool has_hung = false;
    for (uint32_t i = 0; i < result->finding_count; i++) {
        const uint8_t class = result->findings[i].finding.class;
        has_hung |= class == FINDING_STUCK || class == FINDING_CONTRACT;
    }
    const struct port_status none = {0}; /* marks the data as a stack trace, which is kept whole */
    if (has_hung && hosted->run.stacks_or_null != NULL) {
        WORLD_DETAIL(hosted->run.world,
                     .status_or_null = &none,
                     .data = bytes_of_text(hosted->run.stacks_or_null));
    }
}
