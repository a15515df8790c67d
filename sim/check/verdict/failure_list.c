#include "sim/check/verdict/failure_list.h"

#include "models/failures/catalogue.h"
#include "models/failures/gaps.h"
#include "models/wire/served.h"
#include "scenarios/read/contracts/descriptor.h"
#include "scenarios/read/contracts/destinations.h"
#include "scenarios/read/contracts/type.h"
#include "scenarios/read/services/server/hosted.h"

#include <string.h>

static void print_table(FILE *file, const struct failure_table *table)
{
    static const char *const effects[] = {[APPLIED_NO] = "not applied",
                                          [APPLIED_YES] = "applied",
                                          [APPLIED_PARTLY] = "partly applied",
                                          [APPLIED_LATER] = "applied later"};
    const char *sources[CHOICE_MENU_MAX];
    unsigned source_count = 0;
    (void)fprintf(file, "%s: %s\n", table->sites[0].name, table->destinations);
    for (uint32_t i = 0; i < table->count; i++) {
        const struct failure *failure = &table->failures[i];
        unsigned source = 0;
        while (source < source_count && strcmp(sources[source], failure->source) != 0) {
            source++;
        }
        sources[source] = failure->source;
        source_count += source == source_count;
        (void)fprintf(file,
                      "  %-28s %-15s %s%s%s%s%s%s [%u]\n",
                      failure->name,
                      effects[failure->effect],
                      failure->seen,
                      failure->calls == NULL ? "" : "; only ",
                      failure->calls == NULL ? "" : failure->calls,
                      (failure->traits & FAILURE_BLAMES_ROWS) != 0 ? "; blames the rows" : "",
                      (failure->traits & FAILURE_ASSUMED) != 0 ? "; assumed" : "",
                      (failure->traits & FAILURE_ON_REQUEST) != 0 ? "; only on request" : "",
                      source + 1);
    }
    for (unsigned i = 0; i < source_count; i++) {
        (void)fprintf(file, "  [%u] %s\n", i + 1, sources[i]);
    }
    (void)fputc('\n', file);
}

void failure_list_print(FILE *file)
{
    for (uint32_t i = 0; i < failure_catalogue.count; i++) {
        print_table(file, &failure_catalogue.tables[i]);
    }
    (void)fputs("Not injected:\n", file);
    for (size_t i = 0; i < failure_gap_count; i++) {
        const struct failure_gap *gap = &failure_gaps[i];
        (void)fprintf(file, "  %s: %s (%s)\n", gap->destination, gap->failures, gap->reason);
    }
}

static const char *destination_of(const struct hosted_type *type)
{
    const char *server = hosted_server_name(type);
    return server != NULL ? server : type->served->model->service->name;
}

const char *failure_list_untested(struct text_pool *pool, const struct hosted_type *type)
{
    const char *lines =
        engine_descriptor_of(&type->sink)->has_client_faults
            ? ""
            : "failed connections, lasting silence, and tokens that fail or expire\n";
    for (size_t i = 0; i < failure_gap_count; i++) {
        if (strcmp(failure_gaps[i].destination, destination_of(type)) == 0 ||
            strcmp(failure_gaps[i].destination, "all") == 0) {
            lines = text_format(pool, "%s%s\n", lines, failure_gaps[i].failures);
        }
    }
    return lines;
}

/* Of the protocols of a custom destination, HTTP is the usual one. */
static const char *protocol_of(const struct hosted_type *type)
{
    const char *name = destination_of(type);
    return strcmp(name, "custom") == 0 || strcmp(name, "api") == 0 ? "http" : name;
}

uint32_t failure_list_codes(const struct hosted_type *type)
{
    const unsigned spared =
        FAILURE_ON_REQUEST | (hosted_keeps_rejected_rows(type) ? 0 : FAILURE_BLAMES_ROWS);
    uint32_t codes = 0;
    for (uint32_t i = 0; i < failure_catalogue.count; i++) {
        const struct failure_table *table = &failure_catalogue.tables[i];
        for (uint32_t k = 0; k < table->count && failure_table_serves(table, protocol_of(type));
             k++) {
            codes |= (table->failures[k].traits & spared) == 0
                         ? PORT_CODE_BIT(table->failures[k].code)
                         : 0;
        }
    }
    return codes;
}

const char *failure_list_spared(struct text_pool *pool, const struct hosted_type *type)
{
    const char *name = protocol_of(type);
    const char *list = "";
    for (uint32_t i = 0; !hosted_keeps_rejected_rows(type) && i < failure_catalogue.count; i++) {
        const struct failure_table *table = &failure_catalogue.tables[i];
        for (uint32_t k = 0; k < table->count && failure_table_serves(table, name); k++) {
            if ((table->failures[k].traits & FAILURE_BLAMES_ROWS) != 0) {
                list = text_format(
                    pool, "%s%s%s", list, list[0] == '\0' ? "" : " or ", table->failures[k].seen);
            }
        }
    }
    return list[0] == '\0'
               ? ""
               : text_format(pool, "%s for valid rows (needs the failure policy \"fail\")\n", list);
}
