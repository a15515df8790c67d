/* A database's schema is its DDL, with semicolons between the statements. */
#include "scenarios/read/services/creations.h"
#include "sim/os/words.h"
#include "sinks/port/spanner.h"

/* A semicolon in a literal or a comment ends nothing. *has_code says whether there is more than
 * comments and white space. */
static size_t statement_size(struct bytes ddl, bool *has_code)
{
    uint8_t closer = 0;
    size_t at = 0;
    for (; at < ddl.size && (closer != 0 || ddl.data[at] != ';'); at++) {
        const uint8_t byte = ddl.data[at];
        if (closer != 0) {
            at += byte == '\\' && closer != '\n' && at + 1 < ddl.size;
            closer = byte == closer ? 0 : closer;
        } else if (byte == '#' || (byte == '-' && at + 1 < ddl.size && ddl.data[at + 1] == '-')) {
            closer = '\n';
        } else {
            *has_code |= byte > ' ';
            closer = byte == '\'' || byte == '"' || byte == '`' ? byte : 0;
        }
    }
    return at;
}

static struct port_texts split_statements(struct text_pool *scratch, struct bytes ddl)
{
    struct bytes *statements = text_memory(scratch, ddl.size / 2 + 1, sizeof(*statements));
    uint32_t count = 0;
    while (ddl.size > 0) {
        bool has_code = false;
        const size_t size = statement_size(ddl, &has_code);
        if (has_code) {
            statements[count++] = words_trim((struct bytes){ddl.data, size});
        }
        ddl = (struct bytes){ddl.data + size, ddl.size - size};
        (void)words_skip(&ddl, ";");
    }
    return (struct port_texts){statements, count};
}

struct creation spanner_creation(struct text_pool *scratch, struct bytes name, struct bytes schema)
{
    struct bytes ids[3];
    if (!service_match(name, "projects/*/instances/*/databases/*", ids)) {
        return (struct creation){0};
    }
    const struct bytes project = service_parent(service_parent(name));
    const char *config =
        text_format(scratch, "%s/instanceConfigs/emulator-config", text_copy(scratch, project));
    const struct spanner_instance *settings =
        POOL_NEW(scratch, struct spanner_instance, .config = bytes_of_text(config));
    const void *create_instance = POOL_NEW(scratch,
                                           struct spanner_create_instance_request,
                                           .parent = project,
                                           .instance_id = ids[1],
                                           .instance = settings);
    const char *statement =
        text_format(scratch, "CREATE DATABASE `%s`", text_copy(scratch, ids[2]));
    const void *create_database = POOL_NEW(scratch,
                                           struct spanner_create_database_request,
                                           .parent = service_parent(name),
                                           .create_statement = bytes_of_text(statement),
                                           .extra_statements = split_statements(scratch, schema));
    return (struct creation){
        .steps = {{&spanner_create_instance_method, create_instance},
                  {&spanner_create_database_method, create_database}},
        .step_count = 2,
    };
}
