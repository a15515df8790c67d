/* The folder in which a check saves its failures. */
#ifndef SIM_OS_OUT_FOLDER_H
#define SIM_OS_OUT_FOLDER_H

#include "sinks/base/check.h"
#include "sinks/base/err.h"

#define OUT_FOLDER_DEFAULT "sinkproof-failures" /* unless --out names another */

/* Make it, tell git to ignore all in it that a replay does not need, and remove the half-written files of
 * killed checks. ERR_OK or ERR_SYSTEM. */
MUST_USE enum err out_folder_make(const char *path);

#endif
