/* The serializer of Bigtable scenarios; these are members of wiring_bigtable. */
#ifndef SCENARIOS_READ_SERVICES_BIGTABLE_ROWS_H
#define SCENARIOS_READ_SERVICES_BIGTABLE_ROWS_H

#include "scenarios/read/services/wiring.h"

/* The bytes by which a record is recognised. */
enum bigtable_form {
    BIGTABLE_FORM_STORED = 0,   /* see models/bigtable/apply.c */
    BIGTABLE_FORM_OTHER_BRANCH, /* likewise, of a conditional write's true branch */
    BIGTABLE_FORM_PAYLOAD,      /* as a dead letter */
    BIGTABLE_FORM_OPERAND, /* in the trace of a request that does not hold the record's value */
    BIGTABLE_FORM_COUNT,
};

void bigtable_rows_serialize(const struct wiring_input *input,
                             const struct source_record *record,
                             struct byte_writer *writer);
bool bigtable_rows_keep(const struct wiring_input *input,
                        const struct source_record *record,
                        uint32_t form,
                        struct byte_writer *writer);
void bigtable_rows_describe(const struct wiring_input *input,
                            enum wiring_version version,
                            struct byte_writer *writer);

#endif
