/* The packets of MySQL's client/server protocol, version 4.1 and later.
 * https://mariadb.com/kb/en/clientserver-protocol/ */
#ifndef MODELS_WIRE_FRAMES_MYSQL_H
#define MODELS_WIRE_FRAMES_MYSQL_H

#include "models/wire/frames/protocol.h"

#define MYSQL_HEADER_SIZE 4u
#define MYSQL_PACKET_MAX  0xffffffu /* a payload of this size goes on in the next packet */

enum {
    MYSQL_COMMAND_QUERY = 0x03,
    MYSQL_OK = 0x00,
    MYSQL_NULL = 0xfb,
    MYSQL_END = 0xfe,
    MYSQL_ERROR = 0xff,
};

/* Add a payload as one or more packets. */
void mysql_add_packets(struct buffer *packets, uint8_t sequence, struct bytes payload);

/* The database that a client's login names; empty if it names none, or the request is no login. */
struct bytes mysql_login_database(const struct dialogue *dialogue, struct bytes request);

/* Whether the request runs a statement, so that the session may get another one first. */
bool mysql_runs_statement(const struct dialogue *dialogue, struct bytes request);

#endif
