/* The serializer of BigQuery's scenarios, as the members of struct wiring of the same names. */
#ifndef SCENARIOS_READ_SERVICES_BIGQUERY_ROWS_H
#define SCENARIOS_READ_SERVICES_BIGQUERY_ROWS_H

#include "scenarios/read/services/wiring.h"

#define BIGQUERY_ROWS_FORMS 4u

static inline struct sink_option_table sink_options_of(const struct wiring_input *input)
{
    return (struct sink_option_table){
        input->sink->options, input->sink->option_count, input->sink_options};
}

static inline struct sink_option_table model_options_of(const struct wiring_input *input)
{
    return (struct sink_option_table){
        input->model->options, input->model->option_count, input->model_options};
}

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
