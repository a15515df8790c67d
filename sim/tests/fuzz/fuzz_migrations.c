/* The first two lines are names of migrations, which have one order. Any text has a part before what
 * undoes it, and that part has no such mark. */
#include "scenarios/read/workers/migrations.h"
#include "sim/os/words.h"
#include "sim/tests/fuzz/target.h"

#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct text_pool texts = {0};
    struct bytes sql = {data, size};
    const char *first = text_copy(&texts, words_split(&sql, '\n'));
    const char *second = text_copy(&texts, words_split(&sql, '\n'));
    const int order = migration_compare(first, second);
    CHECK((order == 0) == (strcmp(first, second) == 0));
    CHECK((order < 0) == (migration_compare(second, first) > 0));
    const struct bytes kept = migration_without_undoing(sql);
    CHECK(kept.data == sql.data && kept.size <= sql.size);
    CHECK(migration_without_undoing(kept).size == kept.size);
    text_pool_fini(&texts);
    return 0;
}
