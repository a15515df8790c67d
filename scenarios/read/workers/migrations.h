/* A folder of SQL migrations, as Flyway, golang-migrate, goose, dbmate, sqlx, Diesel and Prisma lay it out. */
#ifndef SCENARIOS_READ_WORKERS_MIGRATIONS_H
#define SCENARIOS_READ_WORKERS_MIGRATIONS_H

#include "sim/os/text.h"

struct migration {
    const char *path;
    struct bytes sql; /* without the part that undoes it */
};

struct migrations {
    const struct migration *items; /* in the order in which they run */
    uint32_t count;
    const char *problem_or_null;
};

/* The .sql files of a folder and of those directly in it, except those that undo a migration. They are
 * ordered by their names, with numbers compared by value. Flyway's repeatable ones come last. */
struct migrations migrations_read(struct text_pool *pool, const char *folder);

/* The order of two names, as strcmp gives it. */
int migration_compare(const char *left, const char *right);

/* The text before the first mark of a part that undoes it. */
struct bytes migration_without_undoing(struct bytes sql);

#endif
