/* The serializer of BigQuery's scenarios, as the members of struct wiring of the same names. */
#ifndef SCENARIOS_READ_SERVICES_BIGQUERY_ROWS_H
#define SCENARIOS_READ_SERVICES_BIGQUERY_ROWS_H

#include "scenarios/read/services/wiring.h"

#define BIGQUERY_ROWS_FORMS 4u

void bigquery_rows_describe(const struct wiring_input *input,
                            enum wiring_version version,
                            struct byte_writer *writer);
void bigquery_rows_serialize(const struct wiring_input *input,
                             const struct source_record *record,
                             struct byte_writer *writer);
bool bigquery_rows_keep(const struct wiring_input *input,
                        const struct source_record *record,
                        uint32_t form,
                        struct byte_writer *writer);
MUST_USE enum err bigquery_rows_check_table(struct reader *reader,
                                            const struct wiring_input *input);

#endif
