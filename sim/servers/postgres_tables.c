/* One prepared query reads all tables under one snapshot. It gives the key and the place of every row, but
 * the JSON only of those that the last snapshot may not have seen. It is prepared again when the catalog
 * has changed. */
#include "sim/servers/postgres_tables.h"

#include "sim/os/words.h"
#include "sim/servers/mirror.h"
#include "sim/servers/postgres_client.h"
#include "sinks/base/digest.h"

#include <inttypes.h>
#include <stdio.h>

#define SCAN_ATTEMPTS_MAX 4u

#define OWN_RELATIONS "c.oid >= 16384 AND c.relpersistence <> 't'"
#define NOT_OF_EXTENSION                                                                           \
    "NOT EXISTS (SELECT FROM pg_depend WHERE classid = 'pg_class'::regclass AND objid = c.oid "    \
    "AND deptype = 'e')"
#define LAYOUT                                                                                     \
    "(SELECT coalesce(sum(c.oid::int8 * (relnatts + 1) + hashname(relname)), 0)::text FROM "       \
    "pg_class c WHERE " OWN_RELATIONS ")"

struct table {
    struct bytes name; /* as the judge knows it */
    const char *quoted;
    const char *stored_columns; /* without generated ones */
    bool has_primary_key;
    bool is_locked;
    uint32_t number; /* in the mirror, during a scan */
};

enum table_cell {
    TABLE_NAME = 0,
    TABLE_QUOTED,
    TABLE_ONLY, /* "ONLY", or rows of inheriting tables would count twice; empty with partitions */
    TABLE_KEY,
    TABLE_READ,      /* the columns, with `bytea` in base64 */
    TABLE_STORED,    /* those that can be inserted */
    TABLE_IS_LOCKED, /* another session keeps readers out */
};

static const char tables_query[] =
    "SELECT CASE nspname WHEN 'public' THEN relname::text ELSE nspname || '.' || relname END, "
    "format('%I.%I', nspname, relname), CASE relkind WHEN 'r' THEN 'ONLY' END, "
    "(SELECT CASE count(*) WHEN 0 THEN NULL WHEN 1 THEN min(format('t.%I::text', attname)) ELSE "
    "format('left(substr(ROW(%s)::text, 2), -1)', string_agg(format('t.%I', attname), ',' ORDER BY "
    "array_position(conkey, attnum))) END FROM pg_constraint JOIN pg_attribute ON attrelid = "
    "conrelid AND attnum = ANY(conkey) WHERE conrelid = c.oid AND contype = 'p'), a.*, "
    "c.oid = ANY(ARRAY(SELECT relation FROM pg_locks WHERE mode = 'AccessExclusiveLock' UNION "
    "SELECT pg_partition_root(relation)::oid FROM pg_locks WHERE mode = 'AccessExclusiveLock')) "
    "FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace, LATERAL (SELECT "
    "string_agg(format(CASE atttypid WHEN 17 THEN 'replace(encode(t.%1$I, ''base64''), chr(10), "
    "'''') AS %1$I' ELSE 't.%I' END, attname), ',' ORDER BY attnum), "
    "string_agg(quote_ident(attname), ',' ORDER BY attnum) FILTER (WHERE attgenerated = '') FROM "
    "pg_attribute WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped) a "
    "WHERE " OWN_RELATIONS " AND relkind IN ('r', 'p') AND NOT relispartition AND " NOT_OF_EXTENSION
    " ORDER BY c.oid";

static uint32_t table_count(const struct server_pool *server)
{
    return BUFFER_COUNT(&server->tables.list, struct table);
}

static struct table *table_at(const struct server_pool *server, uint32_t index)
{
    return BUFFER_AT(&server->tables.list, struct table, index);
}

static const char *cell_of(struct text_pool *pool, const struct postgres_rows *row, int index)
{
    return text_copy(pool, postgres_cell(row, index));
}

/* --- scans --------------------------------------------------------------------------------------- */

static const char *
select_of(struct text_pool *pool, uint32_t index, const struct postgres_rows *row)
{
    const char *key = cell_of(pool, row, TABLE_KEY);
    return text_format(pool,
                       " UNION ALL SELECT %" PRIu32 ", %s, t.tableoid::text || t.ctid, CASE WHEN "
                       "$1 IS NULL OR age(t.xmin) <= age(pg_snapshot_xmin($1)::xid) THEN (SELECT "
                       "to_json(\"sinkproof row\") FROM (SELECT %s) \"sinkproof row\") END FROM "
                       "%s %s t",
                       index,
                       key[0] != '\0' ? key : "t.tableoid::text || t.ctid",
                       cell_of(pool, row, TABLE_READ),
                       cell_of(pool, row, TABLE_ONLY),
                       cell_of(pool, row, TABLE_QUOTED));
}

/* The first row of a scan has its snapshot and the layout. There is none if nothing was committed. */
static void list_tables(struct server_pool *server)
{
    server_forget_tables(server);
    struct server_tables *tables = &server->tables;
    struct text_pool *pool = &tables->texts;
    (void)snprintf(tables->layout,
                   sizeof(tables->layout),
                   "%s",
                   postgres_first_cell(server, pool, "SELECT " LAYOUT));
    struct buffer selects = {0};
    const char *readable = "pg_class";
    for (struct postgres_rows row = postgres_run(server, tables_query); postgres_next(&row);) {
        const struct table table = {.name = bytes_of_text(cell_of(pool, &row, TABLE_NAME)),
                                    .quoted = cell_of(pool, &row, TABLE_QUOTED),
                                    .stored_columns = cell_of(pool, &row, TABLE_STORED),
                                    .has_primary_key = postgres_cell(&row, TABLE_KEY).size > 0,
                                    .is_locked =
                                        words_equal(postgres_cell(&row, TABLE_IS_LOCKED), "t")};
        if (!table.is_locked) {
            buffer_append(&selects, bytes_of_text(select_of(pool, table_count(server), &row)));
            readable = text_format(pool, "%s,%s", readable, table.quoted);
        }
        *BUFFER_ADD(&tables->list, struct table) = table;
    }
    tables->query = text_format(pool, "LOCK %s IN ACCESS SHARE MODE NOWAIT", readable);
    tables->is_listed = postgres_try(
        server,
        text_format(
            pool,
            "SET plan_cache_mode = force_generic_plan; DEALLOCATE ALL; %s; PREPARE "
            "scan(pg_snapshot) AS SELECT * FROM (SELECT 0, pg_current_snapshot()::text, " LAYOUT
            ", NULL::json%s) s WHERE $1::text IS DISTINCT FROM "
            "pg_current_snapshot()::text",
            tables->query,
            (const char *)frame_keep(pool, &selects).data));
    tables->snapshot[0] = '\0';
}

/* False if a row needs its JSON after all. */
static bool see_rows(struct server_pool *server, struct mirror *mirror, struct postgres_rows row)
{
    mirror_begin_scan(mirror);
    for (uint32_t i = 0; i < table_count(server); i++) {
        struct table *table = table_at(server, i);
        table->number = mirror_table(mirror, table->name);
        if (table->is_locked) {
            mirror_skip_table(mirror, table->number);
        }
    }
    bool is_whole = true;
    while (is_whole && postgres_next(&row)) {
        uint64_t index = 0;
        is_whole = frame_number(postgres_cell(&row, 0), 10, &index);
        const struct table *table = table_at(server, narrow_u32(index));
        is_whole &= mirror_see(mirror,
                               (struct mirror_row){.table = table->number,
                                                   .key = postgres_cell(&row, 1),
                                                   .has_primary_key = table->has_primary_key,
                                                   .version = digest_bytes(postgres_cell(&row, 2)),
                                                   .json = postgres_cell(&row, 3)});
    }
    return is_whole;
}

static bool has_locked_table(const struct server_pool *server)
{
    bool has = false;
    for (uint32_t i = 0; i < table_count(server); i++) {
        has |= table_at(server, i)->is_locked;
    }
    return has;
}

static bool run_scan(struct server_pool *server)
{
    struct text_pool pool = {0};
    const char *snapshot = server->tables.snapshot;
    const bool is_read = postgres_try(
        server,
        text_format(&pool,
                    "%s; EXECUTE scan(%s)",
                    server->tables.query,
                    snapshot[0] == '\0' ? "NULL" : text_format(&pool, "'%s'", snapshot)));
    text_pool_fini(&pool);
    return is_read;
}

/* An error means that a table has been dropped, changed or locked since it was listed. */
enum server_scan postgres_scan(struct server_pool *server, struct mirror *mirror, bool is_first)
{
    struct server_tables *tables = &server->tables;
    if (is_first) {
        tables->snapshot[0] = '\0';
    }
    for (uint32_t i = 0; i < SCAN_ATTEMPTS_MAX && !server_has_failed(server); i++) {
        if (!tables->is_listed || has_locked_table(server)) {
            list_tables(server);
        }
        const bool is_read = tables->is_listed && run_scan(server);
        struct postgres_rows head = postgres_rows_of(server);
        if (is_read && !postgres_next(&head)) {
            return SERVER_SCANNED_NOTHING;
        }
        if (is_read && words_equal(postgres_cell(&head, 2), tables->layout) &&
            see_rows(server, mirror, head)) {
            const struct bytes snapshot = postgres_cell(&head, 1);
            (void)snprintf(tables->snapshot,
                           sizeof(tables->snapshot),
                           "%.*s",
                           snapshot.size < sizeof(tables->snapshot) ? (int)snapshot.size : 0,
                           (const char *)snapshot.data);
            return has_locked_table(server) ? SERVER_SCANNED_SOME : SERVER_SCANNED_ALL;
        }
        tables->is_listed = false;
    }
    postgres_fail(server, "reading the worker's tables");
    return SERVER_SCANNED_NOTHING;
}

/* --- resets -------------------------------------------------------------------------------------- */

/* Changes with all that a worker may define or leave behind, but not when a table is truncated. */
#define VERSIONS(catalog, column)                                                                  \
    "SELECT xmin FROM " catalog " WHERE " column " >= 16384 UNION ALL "
/* clang-format off */
static const char catalog_query[] =
    "SELECT concat_ws(' ', " LAYOUT ", count(*), sum(xmin::text::int8)) FROM ("
    VERSIONS("pg_attribute", "attrelid") VERSIONS("pg_attrdef", "oid") VERSIONS("pg_constraint", "oid")
    VERSIONS("pg_trigger", "oid") VERSIONS("pg_proc", "oid") VERSIONS("pg_type", "oid")
    VERSIONS("pg_enum", "oid") VERSIONS("pg_namespace", "oid") VERSIONS("pg_rewrite", "oid")
    VERSIONS("pg_policy", "oid") VERSIONS("pg_sequence", "seqrelid") VERSIONS("pg_authid", "oid")
    VERSIONS("pg_database", "oid") VERSIONS("pg_largeobject_metadata", "oid")
    "SELECT xmin FROM pg_db_role_setting UNION ALL SELECT transaction FROM pg_prepared_xact()) s";
/* clang-format on */

static void add_text(struct buffer *text, const char *more)
{
    buffer_append(text, bytes_of_text(more));
}

/* Copies of the first rows are temporary tables of sinkproof's session, which no worker can see. A
 * materialized view cannot be restored like that. */
void postgres_keep_start(struct server_pool *server)
{
    struct server_tables *tables = &server->tables;
    struct text_pool *pool = &tables->start_texts;
    (void)postgres_run(server, "DISCARD TEMP");
    list_tables(server);
    struct buffer rewind = {0};
    for (uint32_t i = 0; i < table_count(server); i++) {
        const struct table *table = table_at(server, i);
        if (postgres_first_cell(
                server, pool, text_format(pool, "SELECT 1 FROM %s LIMIT 1", table->quoted))[0] ==
            '\0') {
            continue;
        }
        const char *copy = text_format(pool, "pg_temp.sinkproof_start_%" PRIu32, i);
        const char *columns = table->stored_columns;
        (void)postgres_run(
            server,
            text_format(
                pool, "CREATE TABLE %s AS SELECT %s FROM %s", copy, columns, table->quoted));
        add_text(&rewind,
                 text_format(pool,
                             "INSERT INTO %s (%s) OVERRIDING SYSTEM VALUE TABLE %s;",
                             table->quoted,
                             columns,
                             copy));
        tables->starts_with_rows = true;
    }
    struct buffer states = {0};
    struct postgres_rows row = postgres_run(
        server,
        "SELECT format('SELECT format(''SELECT setval(%s, %%s, %%L);'', last_value, is_called) "
        "FROM %s;', c.oid, c.oid::regclass) FROM pg_class c WHERE relkind = 'S' "
        "AND " OWN_RELATIONS);
    while (postgres_next(&row)) {
        buffer_append(&states, postgres_cell(&row, 0));
    }
    row = postgres_run(server, (const char *)frame_keep(pool, &states).data);
    while (postgres_next(&row)) {
        buffer_append(&rewind, postgres_cell(&row, 0));
    }
    const char *statements = (const char *)frame_keep(pool, &rewind).data;
    const bool is_plain = postgres_first_cell(server,
                                              pool,
                                              "SELECT 1 FROM pg_class c WHERE " OWN_RELATIONS
                                              " AND (relkind = 'm' OR "
                                              "(relkind = 'r' AND relhassubclass))")[0] == '\0';
    tables->rewind_or_null = is_plain ? statements : NULL;
    tables->start_catalog = postgres_first_cell(server, pool, catalog_query);
}

/* Truncated tables lay their rows out as new ones do, so a query without an order repeats. */
bool postgres_rewind(struct server_pool *server)
{
    struct server_tables *tables = &server->tables;
    struct text_pool pool = {0};
    bool is_same =
        tables->rewind_or_null != NULL &&
        strcmp(postgres_first_cell(server, &pool, catalog_query), tables->start_catalog) == 0;
    if (is_same) {
        const char *truncate = postgres_first_cell(
            server,
            &pool,
            "SELECT 'TRUNCATE ' || string_agg(c.oid::regclass::text, ',') || ' "
            "CASCADE;' FROM pg_class c WHERE " OWN_RELATIONS " AND relkind = 'r' AND "
            "pg_relation_size(c.oid) > 0 AND " NOT_OF_EXTENSION);
        const char *all = text_format(&pool,
                                      "SET LOCAL session_replication_role = replica;%s%s",
                                      truncate,
                                      tables->rewind_or_null);
        is_same = postgres_try(server, all);
    }
    text_pool_fini(&pool);
    return is_same;
}

/* "An unlogged table is automatically truncated after a crash", and is empty after a failover.
 * https://www.postgresql.org/docs/15/sql-createtable.html */
bool postgres_forget(struct server_pool *server)
{
    struct text_pool pool = {0};
    const char *tables =
        postgres_first_cell(server,
                            &pool,
                            "SELECT string_agg(oid::regclass::text, ',') FROM pg_class WHERE "
                            "relpersistence = 'u' AND relkind = 'r'");
    /* A prepared transaction may hold a lock. */
    const bool has_lost = tables[0] != '\0' &&
                          postgres_try(server,
                                       text_format(&pool,
                                                   "SET LOCAL session_replication_role = replica; "
                                                   "LOCK %s NOWAIT; TRUNCATE %s RESTART IDENTITY",
                                                   tables,
                                                   tables));
    text_pool_fini(&pool);
    return has_lost;
}

/* --- rejected rows ------------------------------------------------------------------------------- */

/* The function has a schema of its own, since Flyway refuses a database whose schema is not empty. */
bool postgres_reject_texts(struct server_pool *server, struct bytes name, struct port_texts texts)
{
    struct text_pool pool = {0};
    bool is_done = false;
    for (uint32_t i = 0; i < table_count(server); i++) {
        const struct table *table = table_at(server, i);
        if (!bytes_equal(table->name, name)) {
            continue;
        }
        const char *statements = text_format(
            &pool,
            "LOCK %s IN SHARE ROW EXCLUSIVE MODE NOWAIT; CREATE SCHEMA IF NOT "
            "EXISTS " SERVER_REJECTION "; CREATE OR REPLACE FUNCTION " SERVER_REJECTION
            ".refuse() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN IF NEW::text ~ TG_ARGV[0] THEN "
            "RAISE check_violation USING MESSAGE = format('new row for relation \"%%s\" violates "
            "check constraint \"" SERVER_REJECTION "\"', TG_TABLE_NAME); END IF; RETURN NEW; "
            "END$$; CREATE TRIGGER " SERVER_REJECTION " BEFORE INSERT OR UPDATE ON %s FOR EACH ROW "
            "EXECUTE FUNCTION " SERVER_REJECTION ".refuse('%s')",
            table->quoted,
            table->quoted,
            server_any_of(&pool, texts));
        is_done = postgres_try(server, statements);
    }
    text_pool_fini(&pool);
    return is_done;
}
