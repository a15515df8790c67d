#include "sim/serve/faults/late_writes.h"

#define RESTART_PAUSE SECONDS(1)

struct late_write {
    const char *destination; /* interned, so its address identifies it */
    uint32_t number;
    uint32_t payload_digest;
    uint8_t service;
    bool awaits_restart;
    bool awaits_end;
};

void late_writes_hold(struct late_writes *writes,
                      const struct served_request *request,
                      uint32_t number,
                      uint8_t traits)
{

    *BUFFER_ADD(&writes->held, struct late_write) =
        (struct late_write){request->destination,
                            number,
                            request->payload_digest,
                            request->service,
                            (traits & TRAIT_AFTER_RESTART) != 0,
                            (traits & TRAIT_AT_END) != 0};
}

void late_writes_see_request(struct late_writes *writes,
                             const struct served_request *request,
                             nanos now)
{
    const bool has_restarted = !request->is_write || now - writes->last_request_at >= RESTART_PAUSE;
    writes->last_request_at = now;
    for (uint32_t i = 0; has_restarted && i < BUFFER_COUNT(&writes->held, struct late_write); i++) {
        BUFFER_AT(&writes->held, struct late_write, i)->awaits_restart = false;
    }
}

void late_writes_see_effect(struct late_writes *writes,
                            const struct served_request *request,
                            uint32_t number,
                            struct link *link)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < BUFFER_COUNT(&writes->held, struct late_write); i++) {
        const struct late_write write = *BUFFER_AT(&writes->held, struct late_write, i);
        if (!write.awaits_restart && !write.awaits_end && number > write.number &&
            request->destination == write.destination &&
            request->payload_digest != write.payload_digest) {
            link_land(link, write.number);
        } else {
            *BUFFER_AT(&writes->held, struct late_write, kept++) = write;
        }
    }
    writes->held.size = kept * sizeof(struct late_write);
}

void late_writes_see_lock_wait(struct late_writes *writes, uint32_t service, struct link *link)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < BUFFER_COUNT(&writes->held, struct late_write); i++) {
        const struct late_write write = *BUFFER_AT(&writes->held, struct late_write, i);
        if (write.service == service) {
            link_land(link, write.number);
        } else {
            *BUFFER_AT(&writes->held, struct late_write, kept++) = write;
        }
    }
    writes->held.size = kept * sizeof(struct late_write);
}

void late_writes_fini(struct late_writes *writes)
{
    buffer_fini(&writes->held);
}
