/* The key of a row that a Java or Python sink is given. */
#ifndef SCENARIOS_READ_RECORDS_ROW_KEY_H
#define SCENARIOS_READ_RECORDS_ROW_KEY_H

#include "scenarios/read/contracts/type.h"
#include "scenarios/read/records/keys.h"

/* `names` needs room for KEY_FIELDS_MAX. */
struct field_names
row_key_names(const struct hosted_type *type, struct hosted_field key, struct field_name *names);

/* The text of a JSON row's key; empty if it has none. */
struct bytes row_key_text(struct text_pool *pool,
                          const struct hosted_type *type,
                          struct bytes row,
                          struct hosted_field key);

#endif
