/* The user's scripts of SQL, and the database's own client, which runs them.
 *
 * Most scripts are plain statements. The server takes those whole, without the cost of a process in each run.
 * Once it has refused that, the client runs them.
 *
 * An error ends the check with status 2 and the line of its statement, unless it leaves the tables
 * as the script means them:
 *
 * - PostgreSQL: dropping what does not exist; a schema or role that exists; grants, owners and
 *   comments; settings, statistics and `\restrict` of a newer release
 * - MySQL, MariaDB: a database that exists; unknown variables; accounts and grants; `GTID_PURGED`
 *
 * PostgreSQL has one database, so `CREATE DATABASE`, `DROP DATABASE` and `\connect` are skipped.
 * Roles that a script names are created. On MariaDB, the collations `utf8mb4_0900_*` become its own
 * equivalents. */
#ifndef SIM_SERVERS_SCRIPTS_H
#define SIM_SERVERS_SCRIPTS_H

#include "sim/servers/server.h"

/* The schema, if there is one, and then the scripts. */
uint32_t scripts_count(const struct server_contents *contents);
struct server_script scripts_at(const struct server_contents *contents, uint32_t index);

bool scripts_need_client(const struct server_pool *server);
void scripts_leave_to_client(struct server_pool *server);

/* The first of these programs, with spaces between, that is beside the server's or on the PATH; or NULL. */
const char *
scripts_find_tool(const struct server_pool *server, struct text_pool *pool, const char *names);

struct tool_output {
    struct bytes output;
    struct bytes errors;
    bool has_failed;
};

/* Run such a program, with a script as its standard input. */
struct tool_output scripts_run_tool(struct server_pool *server,
                                    struct text_pool *pool,
                                    const char *const *words,
                                    struct server_script script);

/* The output of a tool that dumps the database. */
const char *
scripts_dump(struct server_pool *server, struct text_pool *pool, const char *const *words);

/* Fail because of the user's script. `line` may be empty. */
void scripts_refuse(struct server_pool *server,
                    struct server_script script,
                    struct bytes line,
                    struct bytes why);

#endif
