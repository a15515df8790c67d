/* The description of its own data that libjvm exports for debuggers (vmStructs.hpp in HotSpot's source).
 * Each function returns NULL if this JVM has no such thing, or if it is given NULL. */
#ifndef SIM_GUEST_SHIM_HOTSPOT_TABLES_H
#define SIM_GUEST_SHIM_HOTSPOT_TABLES_H

/* The value of a static field that is a pointer. */
char *hotspot_static(const char *type, const char *field);

/* The same for a field of an object. */
char *hotspot_field(const char *object_or_null, const char *type, const char *field);

/* The place of the value of a flag such as -XX:+UseSerialGC. */
void *hotspot_flag(const char *name);

#endif
