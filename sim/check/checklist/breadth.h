/* Every call meets one final and one ambiguous failure before any call meets all. A check that ends
 * before then has no verdict. */
#ifndef SIM_CHECK_CHECKLIST_BREADTH_H
#define SIM_CHECK_CHECKLIST_BREADTH_H

#include "sim/check/checklist/cells.h"

/* Put those cells ahead of all others, and so within any budget. */
void breadth_hurry(struct cells *cells);

/* The same for each failure that one of a worker's writes has not met. Its budget counts cells, and a worker with
 * many writes may ignore one error at only one of them. */
void breadth_hurry_writes(struct cells *cells);

/* For --quick, which has room for so many more cells: return how many of these cells are still to run. The calls
 * that write keep theirs in any case. Other calls of a sink keep theirs while there is room. */
uint32_t breadth_reserve(struct cells *cells, uint32_t room);

/* After such a cell has missed its failure, let another of the same kind take its place. */
void breadth_replace(struct cells *cells, const struct cell *missed);

/* The calls that still lack one, in words; NULL if there are none. */
const char *breadth_lack_or_null(const struct cells *cells);

#endif
