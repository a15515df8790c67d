/* Error messages for the user. */
#ifndef SIM_OS_COMPLAIN_H
#define SIM_OS_COMPLAIN_H

#include "sinks/base/check.h"

/* Say one line on standard error: "sinkproof: ...". */
void complain(const char *format, ...) PRINTF_LIKE(1, 2);

#endif
