/* Whether a check has seen two records meet in one Bigtable row. */
#ifndef SIM_HOSTED_OBSERVERS_ROW_SHARING_H
#define SIM_HOSTED_OBSERVERS_ROW_SHARING_H

struct hosted;
struct text_pool;

void row_sharing_see_run(struct hosted *hosted);

/* A line with its newline if the sink's writes depend on a row's content, and no row got two
 * records. Otherwise it is empty. */
const char *row_sharing_limit(struct text_pool *texts, const struct hosted *hosted);

#endif
