#include "sim/hosted/observers/senders.h"

struct opened {
    uint16_t port;
    const char *sender_or_null;
};

const char *senders_keep(struct hosted *hosted, struct bytes name)
{
    return name.size == 0 || hosted->run.world->observer_or_null == NULL
               ? NULL
               : text_copy(&hosted->run.texts, name);
}

void senders_hear(struct hosted *hosted, json_t *reply)
{
    *BUFFER_ADD(&hosted->run.connections, struct opened) =
        (struct opened){(uint16_t)json_integer_value(json_object_get(reply, "port")),
                        senders_keep(hosted, json_string_bytes(json_object_get(reply, "sender")))};
}

const char *senders_at_port(const struct hosted *hosted, uint16_t port)
{
    for (uint32_t i = BUFFER_COUNT(&hosted->run.connections, struct opened); i > 0; i--) {
        const struct opened *opened = BUFFER_AT(&hosted->run.connections, struct opened, i - 1);
        if (opened->port == port) {
            return opened->sender_or_null;
        }
    }
    return NULL;
}

void senders_name_call(struct hosted *hosted, const char *sender_or_null)
{
    if (hosted->run.world->observer_or_null != NULL) {
        hosted->run.world->observer_or_null->sender_or_null = sender_or_null;
    }
}

void senders_name_request(struct hosted *hosted, uint64_t request, const char *sender_or_null)
{
    struct world_observer *observer = hosted->run.world->observer_or_null;
    if (observer != NULL && sender_or_null != NULL) {
        *BUFFER_ADD(&hosted->run.senders, struct world_sender) =
            (struct world_sender){request, sender_or_null};
        observer->senders = BUFFER_AT(&hosted->run.senders, struct world_sender, 0);
        observer->sender_count = BUFFER_COUNT(&hosted->run.senders, struct world_sender);
    }
}

void senders_begin_step(struct hosted *hosted)
{
    hosted->run.senders.size = 0;
    if (hosted->run.world->observer_or_null != NULL) {
        hosted->run.world->observer_or_null->sender_count = 0;
    }
}

void senders_end_run(struct hosted *hosted)
{
    senders_begin_step(hosted);
    buffer_fini(&hosted->run.senders);
    buffer_fini(&hosted->run.connections);
}
