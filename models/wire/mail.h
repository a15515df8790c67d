/* What the recipients of an e-mail get to read (RFC 5322, and MIME: RFC 2045 to 2047). */
#ifndef MODELS_WIRE_MAIL_H
#define MODELS_WIRE_MAIL_H

#include "sim/os/text.h"

/* SMTP, submission, and submission over TLS. */
#define MAIL_PORTS    25, 587, MAIL_TLS_PORT
#define MAIL_TLS_PORT 465

/* The method of the request that stands for an e-mail. */
#define MAIL_METHOD "MAIL"

/* The method of one that stands for a command before the data, and its targets. Its status is SMTP's reply. */
#define MAIL_COMMAND_METHOD "SMTP"
#define MAIL_SENDER         "sender"
#define MAIL_RECIPIENT      "recipient"
#define MAIL_ACCEPTED       250u
#define MAIL_CLOSING        421u

/* A JSON object with "to", "from", "subject", and "parts", the list of its decoded bodies. The date, the id
 * and the boundaries are left out, because they differ each time. Lines of `content` end with a newline. */
struct bytes mail_as_json(struct text_pool *texts, struct bytes recipients, struct bytes content);

#endif
