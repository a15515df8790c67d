/* What makes the forks of a JVM cheaper, and cannot be asked for in Java. On a JVM that lacks the entries in
 * hotspot_tables.h these do nothing, and its forks are only slower. */
#ifndef SIM_GUEST_SHIM_HOTSPOT_TUNING_H
#define SIM_GUEST_SHIM_HOTSPOT_TUNING_H

/* A fork server gains from all that it compiles, and a fork from little. */
enum compile_policy {
    COMPILE_LATE = 0, /* as the command's flags say */
    /* A method reports its calls as often as the flags said at its first call. With this policy it reports
     * often, so that it can be compiled early later on. */
    COMPILE_LATE_BUT_COUNT,
    COMPILE_EARLY,
};

void hotspot_compile(enum compile_policy policy);

/* While all other threads stand still: drop the pages in which the serial collector will put new objects.
 * A fork would otherwise copy each of them before it overwrites it. */
void hotspot_drop_free_pages(void);

#endif
