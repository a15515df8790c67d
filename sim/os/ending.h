/* Ending the process from a signal handler, with all that it has started. */
#ifndef SIM_OS_ENDING_H
#define SIM_OS_ENDING_H

/* Call before the first child is started. Those that exist, such as a shell's `tee`, are spared. */
void ending_prepare(void);

/* Have this folder removed at the end. */
void ending_add_folder(const char *path);

/* From now on, the descendants of a child that dies become children. Safe in a handler. */
void ending_adopt_orphans(void);

/* Kill the descendants, remove the folders, and end by the signal. Safe in a handler. In a fork of
 * the process that has prepared, only the last is done. */
void ending_by_signal(int number);

#endif
