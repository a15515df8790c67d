/* Tells sinkproof which files the process opens; see read_list.h and opened_list.h. */
#ifndef SIM_GUEST_SHIM_READ_FILES_H
#define SIM_GUEST_SHIM_READ_FILES_H

/* Call before a file is opened, with the first two arguments of openat. Preserves errno. */
void read_files_note(int folder, const char *path);

#endif
