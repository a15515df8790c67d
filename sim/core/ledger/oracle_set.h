/* The oracles, one per file; oracle_types lists them. */
#ifndef SIM_CORE_LEDGER_ORACLE_SET_H
#define SIM_CORE_LEDGER_ORACLE_SET_H

#include "sim/core/ledger/oracle.h"

/* A list for oracle_type.kinds. */
#define KINDS(...) ((const uint8_t[]){__VA_ARGS__, JOURNAL_NONE})

#define ORACLE(name) extern const struct oracle_type oracle_##name;
#include "sim/core/ledger/oracles.def"
#undef ORACLE

#endif
