/* The field and method tables of sinks/port/spanner.def. */
#include "sinks/port/spanner.h"

#include "sinks/base/check.h"

#include <stddef.h>

/* The order matters. */
/* clang-format off */
#include "sinks/port/as_unrolled.def"
#include "sinks/port/spanner.def"
#include "sinks/port/as_end.def"

#include "sinks/port/as_tables.def"
#include "sinks/port/spanner.def"
#include "sinks/port/as_end.def"

static const struct port_method *const methods[] = {
#include "sinks/port/as_methods.def"
#include "sinks/port/spanner.def"
#include "sinks/port/as_end.def"
};
/* clang-format on */

const struct port_service spanner_service = {"spanner", methods, (uint16_t)ARRAY_COUNT(methods)};

const struct spanner_mutation_write *spanner_write_of(const struct spanner_mutation *mutation)
{
    if (mutation->insert != NULL) {
        return mutation->insert;
    }
    if (mutation->update != NULL) {
        return mutation->update;
    }
    return mutation->replace != NULL ? mutation->replace : mutation->insert_or_update;
}

bool spanner_names_equal(struct bytes a, struct bytes b)
{
    if (a.size != b.size) {
        return false;
    }
    for (size_t i = 0; i < a.size; i++) {
        if (a.data[i] != b.data[i] &&
            spanner_fold_case(a.data[i]) != spanner_fold_case(b.data[i])) {
            return false;
        }
    }
    return true;
}
