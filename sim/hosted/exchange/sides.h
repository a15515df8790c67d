/* The two sides of an upgrade (docs/advanced/upgrades.md). Each has a child of its own. One of them is the hosted
 * sink's child, and the other waits here; between runs, that is the old one.
 *
 * The engine decides when the job changes over (sim/core/engine/upgrade.h). State that the host keeps is then
 * exported by one child and imported by the other. Without --upgrade-from or --upgrade-classpath, the
 * functions do nothing. */
#ifndef SIM_HOSTED_EXCHANGE_SIDES_H
#define SIM_HOSTED_EXCHANGE_SIDES_H

#include "sim/core/world.h"
#include "sim/hosted/attempts/driver.h"

#include <jansson.h>

/* What a run starts with, and what it changes to. */
enum sides_course {
    SIDES_OLD_TO_NEW = 0,
    SIDES_OLD_TO_OLD,
    SIDES_NEW_TO_NEW,
};

/* The subjects of the board's `upgrades`. Each counts runs. */
#define SIDES_UPGRADED     "upgraded"
#define SIDES_STATE        "state"
#define SIDES_COMMITTABLES "committables"
#define SIDES_PENDING      "pending"
#define SIDES_STATE_BACK   "state back"
#define SIDES_SAVEPOINT    "savepoint"
#define SIDES_ROLLED_BACK  "rolled back"

bool sides_exist(const struct hosted *hosted_or_null);

/* For the later runs of this process. */
void sides_set_course(struct hosted *hosted, enum sides_course course);

/* Whether the old side's guarantee rests on committables that sinkproof sees. */
bool sides_must_stage(const struct hosted *hosted);

/* Whether the last run of this process reached the upgrade. */
bool sides_have_changed(const struct hosted *hosted);

/* The flags for a command that repeats a run, each after a space. */
const char *sides_selection(struct text_pool *pool, const struct options *options);

/* --- for the rest of this folder --- */

/* After the launch is prepared, and after the new side's type is read. The second weakens that type to
 * what both sides promise. Both return NULL, or what is wrong. */
const char *sides_prepare(struct hosted *hosted, const struct options *options);
const char *sides_join_types(struct hosted *hosted);

/* With the new side's child. */
void sides_start(struct hosted *hosted);
void sides_stock(const struct hosted *hosted, bool is_reserved);
void sides_give_back(struct hosted *hosted);
bool sides_were_kept(const struct hosted *hosted);
void sides_stop(struct hosted *hosted);
void sides_close(struct hosted *hosted);
bool sides_need_start(const struct hosted *hosted);

void sides_begin_run(struct hosted *hosted, struct world *world);

/* Before the command that opens an operator is sent: change over if the job was upgraded. */
void sides_prepare_open(struct hosted *hosted, const struct sink_env *env, json_t *command);

/* The row without the columns that the running side lacks. */
struct bytes sides_row(struct hosted *hosted, struct bytes row);

/* After the operators have closed. False if the children must be started again. */
bool sides_end_run(struct hosted *hosted);

#endif
