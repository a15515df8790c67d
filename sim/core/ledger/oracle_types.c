/* All oracles of the product; the index is stable and goes into results. */
#include "sim/core/ledger/oracle_set.h"

const struct oracle_type *const oracle_types[] = {
#define ORACLE(name) &oracle_##name,
#include "sim/core/ledger/oracles.def"
#undef ORACLE
};

const size_t oracle_type_count = ARRAY_COUNT(oracle_types);

const struct oracle_type *oracle_by_name(struct bytes name)
{
    for (size_t index = 0; index < oracle_type_count; index++) {
        if (bytes_equal(name, bytes_of_text(oracle_types[index]->name))) {
            return oracle_types[index];
        }
    }
    return NULL;
}
