/* Workers for the bench of judge_testkit.h, each written as one line of text.
 *
 *   put a/{n}; !fails? put b/{n} +'at':$clock
 *
 * This stores each message in the bucket "a", and with a time in "b" unless its delivery fails. Semicolons separate
 * statements, and one that begins with "TEST? " runs only if the test holds. (TEST?A|B) stands for A or B.
 *
 * Statements
 *   put NAME [BODY]       The body is the message, or with "+" the message and more members. ' stands for ".
 *   also, hide, given     These are like put, but in the previous request, hidden from readers, or in the setup.
 *   del NAME              So does a put with the body "-".
 *   cell, increment ROW COLUMN TIMESTAMP VALUE
 *   ack [ID], hold        Acknowledge a message now, or not at all.
 *   dispose, filter       The source gives the message up, or has never delivered it.
 *   fetch ID, redeliver   A later message arrives already, or the present one again.
 *   fail                  A request fails.
 *   set, add REGISTER N   a and b are stored, k for each account and o for each message. A restart clears m.
 *
 * Values
 *   $NAME                 account, setup, attribute, random, uid (random for each delivery), row, or a number
 *   ${N} or ${N:FORM}     The forms are hash, marker, date and time. The last two take milliseconds.
 *   N                     numbers and names with + - * / % between them, from left to right
 *   TEST                  N, !N, N=LIST, N<N or N>N, with & between them
 *
 * script_testkit.c lists the names of numbers. The name of a run is 1 in that run. */
#ifndef SIM_JUDGE_SCRIPT_TESTKIT_H
#define SIM_JUDGE_SCRIPT_TESTKIT_H

#include "sim/judge/judge_testkit.h"

/* The options are words such as "keys", or "compare=cents", for the members of the result and its flags. */
struct bench_worker script_worker(struct text_pool *pool, const char *options, const char *script);

#endif
