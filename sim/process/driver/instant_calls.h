/* Some of Kafka's requests need no model, and take no time. Clients repeat FindCoordinator without a
 * pause while they wait to reconnect to the coordinator, so time would stand still. After so many such
 * calls at one instant, a process gets no response for a while. */
#ifndef SIM_PROCESS_DRIVER_INSTANT_CALLS_H
#define SIM_PROCESS_DRIVER_INSTANT_CALLS_H

#define INSTANT_CALLS_MAX   32u
#define INSTANT_CALLS_PAUSE MS(100)

#endif
