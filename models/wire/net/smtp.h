/* The server's side of SMTP (RFC 5321), with STARTTLS (RFC 3207) and AUTH (RFC 4954). It accepts every
 * login. It asks the responder about each sender and recipient, and gives it each message as the request
 * "MAIL /mail". */
#ifndef MODELS_WIRE_NET_SMTP_H
#define MODELS_WIRE_NET_SMTP_H

#include "models/wire/net/edge.h"

struct smtp;

/* The edge must have a responder. The greeting is queued. */
struct smtp *smtp_create(struct edge *edge, bool is_encrypted);
void smtp_destroy(struct smtp *smtp);

/* Both return false if the connection must be closed. */
bool smtp_receive(struct smtp *smtp, struct bytes data);
bool smtp_send(struct smtp *smtp, struct buffer *output);

/* Once all output has been sent: whether TLS begins now. */
bool smtp_take_upgrade(struct smtp *smtp);

#endif
