/* Calls the `prepare` and `read` methods of the user's class, and journals the rows that `read`
 * returns in place of those of files or objects. Without these methods, nothing here has an effect.
 *
 * sinkproof does not know what a commit is in the user's format. It repeats the requests of the last
 * `read` after each change, and calls it again when one of them gets another response.
 *
 * For an exactly-once committer, a `read` of over 100 requests is called only every 20 s to 2 min.
 * If `read` throws, the rows stay as they were. An exception at the end of a run counts as data
 * loss if `read` has returned rows before, or if a file that it has read is missing. Any other
 * exception at the end gives no verdict. */
#ifndef SIM_HOSTED_DESTINATIONS_USER_READER_H
#define SIM_HOSTED_DESTINATIONS_USER_READER_H

#include "sim/hosted/attempts/driver.h"

void user_reader_attach(struct hosted *hosted);
void user_reader_detach(struct hosted *hosted);

/* Before a command goes to the host. The first one with options prepares the destinations. */
void user_reader_see_command(struct hosted *hosted, json_t *command);

/* After each event. */
void user_reader_follow(struct hosted *hosted);

/* After the verdict. */
void user_reader_end_run(struct hosted *hosted);

#endif
