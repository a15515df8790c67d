/* The names of the metadata server. In a worker, the shim leads them to sinkproof's stand-in on loopback. */
#ifndef SIM_GUEST_SHIM_METADATA_HOSTS_H
#define SIM_GUEST_SHIM_METADATA_HOSTS_H

/* Each is followed by a space. */
#define METADATA_HOSTS "metadata.google.internal metadata.google.internal. metadata "

#endif
