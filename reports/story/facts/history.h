/* The history of a worker's message has its deliveries, the reads and writes of each, and its
 * release. A run without faults has one delivery, whose writes all take effect and whose reads are
 * current. These functions find the step at which a history departs from that.
 *
 * For example, a worker takes a lock for a message and is killed. At the next delivery, its request
 * for that lock gets ALREADY_EXISTS, and history_own_write finds both requests. */
#ifndef REPORTS_STORY_FACTS_HISTORY_H
#define REPORTS_STORY_FACTS_HISTORY_H

#include "reports/story/facts/chain.h"
#include "reports/story/journal/search.h"

/* Numbers are positions in the journal, and 0 means none: the first entry is the start of the run. */

/* The last delivery of a record to the process of an entry, before that entry. */
uint32_t history_delivery_before(const struct traced_run *run, record_id record, uint32_t position);

/* The last delivery before `end` of a record that had one before. With record 0, any counts. */
uint32_t history_redelivery(const struct traced_run *run, record_id record, uint32_t end);

/* Whether an entry is a fault that holds up a worker's write before it is sent. */
bool history_holds_write(const struct traced_run *run, uint32_t at);

/* Add the steps that do not name the record of a chain: the request that released it, such as an OffsetCommit, and
 * the writes that were held up since its delivery. */
void history_add_release(const struct traced_run *run, struct chain *chain);

/* The first delivery of a record that an earlier attempt had released; 0 if there is none before `end`. */
uint32_t history_released_redelivery(const struct traced_run *run, uint32_t end);

/* The last write that was begun before a record's release, if that never arrived, and an earlier process had the record
 * at the time. */
uint32_t history_abandoned_write(const struct traced_run *run, record_id record, uint32_t released);

/* The deliveries for which two requests wrote the record of a chain. Zero unless they are different ones. */
struct history_deliveries {
    uint32_t first;
    uint32_t second;
};
struct history_deliveries history_deliveries_of(const struct traced_run *run,
                                                const struct chain *chain,
                                                uint32_t first,
                                                uint32_t second);

/* The last request for a message before a position changed nothing, because an earlier one for the same message had
 * left something there: a lock, a marker or a row. */
struct history_own_write {
    uint32_t left; /* the effect */
    uint32_t met;  /* the response */
};
struct history_own_write
history_own_write(const struct traced_run *run, const struct chain *chain, uint32_t end);

/* The same for a message that is still waiting: its later deliveries led only to reads of the service in which it had
 * left something. That read need not name the message. */
struct history_own_write
history_blocking_write(const struct traced_run *run, const struct chain *chain, uint32_t end);

/* A process read a row, another request changed it, and then the process replaced it. */
struct history_stale_read {
    uint32_t read;  /* the response */
    uint32_t other; /* these two are effects */
    uint32_t write;
};

/* The first before a position, of one resource or with 0 of any. */
struct history_stale_read
history_stale_read(const struct traced_run *run, uint32_t resource, uint32_t end);

/* Whether a request only reads. Unlike trace_is_read, this also knows the statements and commands of servers. */
bool history_is_read(const struct traced_run *run, uint32_t issued);

/* Where a process made the call for a request. That is earlier than the request if a fault held it up. */
uint32_t history_call_of(const struct traced_run *run, uint32_t issued);

#endif
