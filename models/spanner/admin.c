/* Instances, databases and sessions. Long-running operations are done when they are returned. */
#include "models/spanner/state.h"
#include "models/spanner/tokens.h"

#include <inttypes.h>

#define STATE_READY       2u
#define DIALECT_GOOGLESQL 1u
#define DATABASE_ID_MAX   30u
#define SESSION_IDLE_MAX  HOURS(1)
#define SESSION_BATCH_MAX 100u /* a client asks again for the rest */

/* Without a response, the operation has failed with model->error. */
static struct spanner_operation *respond_with_operation(struct spanner *model,
                                                        struct bytes resource,
                                                        const char *metadata_type,
                                                        const struct proto_any *response_or_null)
{
    struct spanner_operation *operation = SP_NEW(model, struct spanner_operation, 1);
    model->last_id++;
    operation->name = scratch_format(
        &model->scratch, "%.*s/operations/_auto%" PRIu64, FORMAT_BYTES(resource), model->last_id);
    operation->metadata = details_any(&model->scratch, metadata_type, (struct bytes){0});
    operation->done = true;
    operation->response = response_or_null;
    operation->error = response_or_null == NULL ? &model->error : NULL;
    model->response = operation;
    return operation;
}

/* --- instances --------------------------------------------------------------------------------- */

struct instance {
    struct tree_node node;
    const struct spanner_instance *settings;
};

/* The first node below a parent, or the one after another; NULL at the end. */
static void *next_below(struct spanner *model,
                        const struct tree *tree,
                        struct bytes parent,
                        const struct tree_node *node_or_null)
{
    const struct key_span span =
        sp_span_of_prefix(model, scratch_join(&model->scratch, parent, BYTES_LITERAL("/")));
    struct tree_node *node =
        node_or_null == NULL ? tree_from(tree, span.start) : tree_after(tree, node_or_null->key);
    return node != NULL && bytes_compare(node->key, span.end) < 0 ? node : NULL;
}

/* The one that Google's emulator has. */
bool sp_handle_list_instance_configs(struct spanner *model, const void *payload)
{
    const struct spanner_list_instance_configs_request *request = payload;
    struct spanner_instance_config *config = SP_NEW(model, struct spanner_instance_config, 1);
    config->name = scratch_join(
        &model->scratch, request->parent, BYTES_LITERAL("/instanceConfigs/emulator-config"));
    config->display_name = BYTES_LITERAL("Emulator Instance Config");
    const void **items = SP_NEW(model, const void *, 1);
    items[0] = config;
    struct spanner_list_instance_configs_response *response =
        scratch_take(&model->scratch, sizeof(*response));
    response->instance_configs = (struct port_list){items, 1};
    model->response = response;
    return true;
}

bool sp_handle_get_instance(struct spanner *model, const void *payload)
{
    const struct spanner_instance_request *request = payload;
    const struct instance *instance = tree_find(&model->instances, request->name);
    if (instance == NULL) {
        return SP_FAIL(
            model, PORT_NOT_FOUND, "Instance not found: %.*s", FORMAT_BYTES(request->name));
    }
    model->response = instance->settings;
    return true;
}

/* Lists have one page. */
bool sp_handle_list_instances(struct spanner *model, const void *payload)
{
    const struct spanner_list_request *request = payload;
    struct spanner_list_instances_response *response =
        scratch_take(&model->scratch, sizeof(*response));
    const void **items = NULL;
    for (const struct tree_node *node = NULL;
         (node = next_below(model, &model->instances, request->parent, node)) != NULL;) {
        items = scratch_grow(&model->scratch, items, response->instances.count);
        items[response->instances.count++] = ((const struct instance *)node)->settings;
    }
    response->instances.items = items;
    model->response = response;
    return true;
}

bool sp_handle_create_instance(struct spanner *model, const void *payload)
{
    const struct spanner_create_instance_request *request = payload;
    if (request->instance_id.size == 0 || request->instance == NULL) {
        return SP_FAIL(model, PORT_INVALID_ARGUMENT, "instance_id and instance are required");
    }
    struct spanner_instance instance = *request->instance;
    instance.name = scratch_format(&model->scratch,
                                   "%.*s/instances/%.*s",
                                   FORMAT_BYTES(request->parent),
                                   FORMAT_BYTES(request->instance_id));
    instance.state = STATE_READY;
    if (tree_find(&model->instances, instance.name) != NULL) {
        return SP_FAIL(model,
                       PORT_ALREADY_EXISTS,
                       "Instance already exists: %.*s",
                       FORMAT_BYTES(instance.name));
    }
    struct instance *made = SP_KEEP(model, struct instance);
    made->settings = scratch_keep_message(&model->scratch, &spanner_instance_message, &instance);
    made->node.key = made->settings->name;
    tree_insert(&model->instances, &made->node);
    const struct bytes encoded =
        scratch_encode(&model->scratch, &spanner_instance_message, &instance);
    (void)respond_with_operation(
        model,
        instance.name,
        "google.spanner.admin.instance.v1.CreateInstanceMetadata",
        details_any(&model->scratch, "google.spanner.admin.instance.v1.Instance", encoded));
    return true;
}

/* --- databases --------------------------------------------------------------------------------- */

struct database *sp_add_database(struct spanner *model, struct bytes name)
{
    struct database *database = SP_KEEP(model, struct database);
    database->memory.arena = model->scratch.arena;
    database->node.key = scratch_keep(&model->scratch, name);
    tree_insert(&model->databases, &database->node);
    return database;
}

static struct database *find_database(struct spanner *model, struct bytes name)
{
    struct database *database = tree_find(&model->databases, name);
    if (database == NULL) {
        SP_FAIL(model, PORT_NOT_FOUND, "Database not found: %.*s", FORMAT_BYTES(name));
        model->error.details = details_resource_info(
            &model->scratch, "google.spanner.admin.database.v1.Database", name);
    }
    return database;
}

static const struct spanner_database *describe_database(struct spanner *model, struct bytes name)
{
    struct spanner_database *description = SP_NEW(model, struct spanner_database, 1);
    *description = (struct spanner_database){name, STATE_READY, DIALECT_GOOGLESQL};
    return description;
}

static bool
run_statements(struct spanner *model, struct database *database, struct port_texts statements)
{
    for (uint32_t i = 0; i < statements.count; i++) {
        if (!sp_run_ddl(model, database, statements.items[i])) {
            return false;
        }
    }
    return true;
}

/* A lower-case letter, then lower-case letters, digits and some other characters. */
static bool is_id(struct bytes id, const char *others)
{
    for (size_t i = 0; i < id.size; i++) {
        const uint8_t c = id.data[i];
        if ((c < 'a' || c > 'z') &&
            (i == 0 || c == 0 || ((c < '0' || c > '9') && strchr(others, c) == NULL))) {
            return false;
        }
    }
    return id.size > 0;
}

/* The instance need not have been created. */
bool sp_handle_create_database(struct spanner *model, const void *payload)
{
    const struct spanner_create_database_request *request = payload;
    if (request->database_dialect > DIALECT_GOOGLESQL) {
        return SP_FAIL(model, PORT_UNIMPLEMENTED, "the PostgreSQL dialect is not modelled");
    }
    struct sql_tokens tokens = sql_tokens_of(request->create_statement);
    const struct bytes id =
        sql_accept(&tokens, "create database") ? sql_take_name(&tokens) : (struct bytes){0};
    if (id.size == 0 || tokens.current.size > 0) {
        return SP_FAIL(
            model, PORT_INVALID_ARGUMENT, "create_statement must be CREATE DATABASE name");
    }
    if (!is_id(id, "_-") || id.size < 2 || id.size > DATABASE_ID_MAX ||
        id.data[id.size - 1] == '_' || id.data[id.size - 1] == '-') {
        return SP_FAIL(model,
                       PORT_INVALID_ARGUMENT,
                       "A database name must match [a-z][a-z0-9_-]{0,28}[a-z0-9]: %.*s",
                       FORMAT_BYTES(id));
    }
    const struct bytes name = scratch_format(
        &model->scratch, "%.*s/databases/%.*s", FORMAT_BYTES(request->parent), FORMAT_BYTES(id));
    if (tree_find(&model->databases, name) != NULL) {
        return SP_FAIL(
            model, PORT_ALREADY_EXISTS, "Database already exists: %.*s", FORMAT_BYTES(name));
    }
    struct database *database = sp_add_database(model, name);
    if (!run_statements(model, database, request->extra_statements)) {
        tree_remove(&model->databases, &database->node);
        return false;
    }
    const struct bytes encoded =
        scratch_encode(&model->scratch, &spanner_database_message, describe_database(model, name));
    (void)respond_with_operation(
        model,
        name,
        "google.spanner.admin.database.v1.CreateDatabaseMetadata",
        details_any(&model->scratch, "google.spanner.admin.database.v1.Database", encoded));
    return true;
}

/* SP-42. */
static struct bytes claim_operation(struct spanner *model,
                                    const struct spanner_update_database_ddl_request *request)
{
    const struct bytes name = scratch_format(&model->scratch,
                                             "%.*s/operations/%.*s",
                                             FORMAT_BYTES(request->database),
                                             FORMAT_BYTES(request->operation_id));
    if (!is_id(request->operation_id, "_")) {
        SP_FAIL(model, PORT_INVALID_ARGUMENT, "operation_id must match [a-z][a-z0-9_]*");
        return (struct bytes){0};
    }
    if (tree_find(&model->operations, name) != NULL) {
        CLAUSE_APPLIES("SP-42");
        SP_FAIL(model, PORT_ALREADY_EXISTS, "Operation already exists: %.*s", FORMAT_BYTES(name));
        return (struct bytes){0};
    }
    struct tree_node *node = SP_KEEP(model, struct tree_node);
    node->key = scratch_keep(&model->scratch, name);
    tree_insert(&model->operations, node);
    return name;
}

bool sp_handle_update_database_ddl(struct spanner *model, const void *payload)
{
    const struct spanner_update_database_ddl_request *request = payload;
    struct database *database = find_database(model, request->database);
    if (database == NULL) {
        return false;
    }
    const bool is_named = request->operation_id.size > 0;
    const struct bytes name = is_named ? claim_operation(model, request) : (struct bytes){0};
    if (is_named && name.size == 0) {
        return false;
    }
    const bool applied = run_statements(model, database, request->statements);
    if (!applied && model->error.code == PORT_UNIMPLEMENTED) {
        return false;
    }
    struct spanner_operation *operation = respond_with_operation(
        model,
        request->database,
        "google.spanner.admin.database.v1.UpdateDatabaseDdlMetadata",
        applied ? details_any(&model->scratch, "google.protobuf.Empty", (struct bytes){0}) : NULL);
    operation->name = is_named ? name : operation->name;
    return true;
}

bool sp_handle_get_database(struct spanner *model, const void *payload)
{
    const struct spanner_get_database_request *request = payload;
    model->response = describe_database(model, request->name);
    return find_database(model, request->name) != NULL;
}

bool sp_handle_get_database_ddl(struct spanner *model, const void *payload)
{
    const struct spanner_drop_database_request *request = payload;
    const struct database *database = find_database(model, request->database);
    if (database == NULL) {
        return false;
    }
    struct bytes *statements = SP_NEW(model, struct bytes, database->statement_count);
    for (uint32_t i = 0; i < database->statement_count; i++) {
        statements[i] = *(const struct bytes *)database->statements[i];
    }
    struct spanner_get_database_ddl_response *response =
        scratch_take(&model->scratch, sizeof(*response));
    response->statements = (struct port_texts){statements, database->statement_count};
    model->response = response;
    return true;
}

bool sp_handle_list_databases(struct spanner *model, const void *payload)
{
    const struct spanner_list_request *request = payload;
    struct spanner_list_databases_response *response =
        scratch_take(&model->scratch, sizeof(*response));
    const void **items = NULL;
    for (const struct tree_node *node = NULL;
         (node = next_below(model, &model->databases, request->parent, node)) != NULL;) {
        items = scratch_grow(&model->scratch, items, response->databases.count);
        items[response->databases.count++] = describe_database(model, node->key);
    }
    response->databases.items = items;
    model->response = response;
    return true;
}

static void drop_database(struct spanner *model, struct database *database)
{
    for (const struct table *table = tree_from(&database->tables, (struct bytes){0}); table != NULL;
         table = tree_after(&database->tables, table->node.key)) {
        sp_journal_drop(model, table);
    }
    database->dropped = true;
    tree_remove(&model->databases, &database->node);
    const struct model_effect effect = {
        .kind = WORLD_CONFIGURED,
        .code = CONFIGURED_REMOVED,
        .resource = world_resource(model->env.world, database->node.key),
        .request_or_null = model->request,
    };
    model_note(&model->env, &effect);
}

bool sp_handle_drop_database(struct spanner *model, const void *payload)
{
    const struct spanner_drop_database_request *request = payload;
    struct database *database = tree_find(&model->databases, request->database);
    if (database != NULL) {
        drop_database(model, database);
    }
    return true;
}

bool sp_handle_delete_instance(struct spanner *model, const void *payload)
{
    const struct spanner_instance_request *request = payload;
    for (struct database *database;
         (database = next_below(model, &model->databases, request->name, NULL)) != NULL;) {
        drop_database(model, database);
    }
    struct tree_node *instance = tree_find(&model->instances, request->name);
    if (instance != NULL) {
        tree_remove(&model->instances, instance);
    }
    return true;
}

/* --- sessions ---------------------------------------------------------------------------------- */

static const struct spanner_session *describe_session(struct spanner *model,
                                                      const struct session *session)
{
    const nanos age = world_now(model->env.world) - session->created_at;
    struct spanner_session *description = SP_NEW(model, struct spanner_session, 1);
    description->name = session->node.key;
    description->create_time = sp_timestamp(model, sp_clock(model) - (int64_t)(age / NANOS_PER_US));
    description->multiplexed = session->multiplexed;
    return description;
}

static const struct spanner_session *
add_session(struct spanner *model, struct database *database, bool multiplexed)
{
    struct session *session = SP_KEEP(model, struct session);
    model->last_id++;
    const struct bytes name = scratch_format(&model->scratch,
                                             "%.*s/sessions/s%" PRIu64,
                                             FORMAT_BYTES(database->node.key),
                                             model->last_id);
    session->node.key = scratch_keep(&model->scratch, name);
    session->database = database;
    session->multiplexed = multiplexed;
    session->created_at = world_now(model->env.world);
    session->used_at = session->created_at;
    tree_insert(&model->sessions, &session->node);
    return describe_session(model, session);
}

static bool is_deleted_now(struct spanner *model, const struct session *session)
{
    const uint32_t offered = session->multiplexed ? SESSION_MULTIPLEXED_LOST : SESSION_DELETED;
    return sp_pick(model, SITE_SESSION, 1u << offered) != SESSION_KEPT;
}

/* SP-25, SP-33. Some clients recognise the error by its text, Java's only by its details. */
struct session *sp_session(struct spanner *model, struct bytes name)
{
    const nanos now = world_now(model->env.world);
    struct session *session = tree_find(&model->sessions, name);
    if (session != NULL && sp_option(model, OPTION_SESSIONS_DELETED) &&
        is_deleted_now(model, session)) {
        tree_remove(&model->sessions, &session->node);
        session = NULL;
    }
    if (session == NULL || session->database->dropped ||
        now - session->created_at > sp_option(model, OPTION_SESSION_LIFETIME) ||
        (!session->multiplexed && now - session->used_at > SESSION_IDLE_MAX)) {
        CLAUSE_APPLIES("SP-25");
        SOMETIMES(model->env.world, SPANNER_SESSION_EXPIRED, session != NULL);
        SP_FAIL(model, PORT_NOT_FOUND, "Session not found: %.*s", FORMAT_BYTES(name));
        model->error.details =
            details_resource_info(&model->scratch, "google.spanner.v1.Session", name);
        return NULL;
    }
    struct time_limits *limits = &model->env.world->limits;
    time_limits_note(limits, TIME_LIMIT_SESSION, sp_option(model, OPTION_SESSION_LIFETIME));
    time_limits_note(limits, TIME_LIMIT_IDLE_SESSION, session->multiplexed ? 0 : SESSION_IDLE_MAX);
    session->used_at = now;
    return session;
}

bool sp_handle_create_session(struct spanner *model, const void *payload)
{
    const struct spanner_create_session_request *request = payload;
    struct database *database = find_database(model, request->database);
    if (database != NULL) {
        model->response =
            add_session(model, database, request->session != NULL && request->session->multiplexed);
    }
    return database != NULL;
}

bool sp_handle_batch_create_sessions(struct spanner *model, const void *payload)
{
    const struct spanner_batch_create_sessions_request *request = payload;
    struct database *database = find_database(model, request->database);
    if (database == NULL) {
        return false;
    }
    if (request->session_count <= 0) {
        return SP_FAIL(model, PORT_INVALID_ARGUMENT, "session_count must be positive");
    }
    if (request->session_template != NULL && request->session_template->multiplexed) {
        return SP_FAIL(
            model, PORT_INVALID_ARGUMENT, "Multiplexed sessions cannot be created in a batch.");
    }
    const void **sessions = SP_NEW(model, const void *, SESSION_BATCH_MAX);
    uint32_t count = 0;
    for (; count < SESSION_BATCH_MAX && count < (uint32_t)request->session_count; count++) {
        sessions[count] = add_session(model, database, false);
    }
    struct spanner_batch_create_sessions_response *response =
        scratch_take(&model->scratch, sizeof(*response));
    response->session = (struct port_list){sessions, count};
    model->response = response;
    return true;
}

bool sp_handle_get_session(struct spanner *model, const void *payload)
{
    const struct spanner_get_session_request *request = payload;
    const struct session *session = sp_session(model, request->name);
    if (session != NULL) {
        model->response = describe_session(model, session);
    }
    return session != NULL;
}

bool sp_handle_delete_session(struct spanner *model, const void *payload)
{
    const struct spanner_delete_session_request *request = payload;
    struct session *session = sp_session(model, request->name);
    if (session == NULL) {
        return false;
    }
    if (session->multiplexed) {
        return SP_FAIL(model, PORT_INVALID_ARGUMENT, "A multiplexed session cannot be deleted.");
    }
    tree_remove(&model->sessions, &session->node);
    return true;
}
