/* The file that stands for what is checked, where a result has no line of code. */
#ifndef SIM_CHECK_VERDICT_SUBJECT_FILE_H
#define SIM_CHECK_VERDICT_SUBJECT_FILE_H

#include "sim/sweep/session.h"

/* The subject's own file; for a worker, the first file of its command or else its samples. Only files
 * below the working directory count. Empty if there is none. */
const char *subject_file_of(struct session *session);

#endif
