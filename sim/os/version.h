/* The release's number. The build reads it from this file. */
#ifndef SIM_OS_VERSION_H
#define SIM_OS_VERSION_H

#define SINKPROOF_VERSION "0.11.0"

#endif
