/* Learns what the values of a field have in common, although they vary without faults.
 *
 * No twin has the same time or random id as the run, so equality cannot judge them. But if `created` always has 13
 * digits and lies within two minutes of the clock, a 0 there is a difference. A few rows may agree by chance, so
 * further twins must confirm the form before a value that breaks it is a finding.
 *
 * A masked field, such as a random id or the time of the write, must keep what the runs without
 * faults have in common: its type, its digits and words, and the format of a time and its distance
 * from the clock or from the message's time. A random id must keep its length, and stay unique. Any
 * other wrong value of the usual form passes, such as the wrong size of a batch. If two effects of
 * a message share a new id, they `must agree`: what is written later must refer to something that
 * is stored.
 *
 * Secrets and side programs are not varied, so a value that comes from them is a constant. A text
 * such as a line of CSV is compared word by word. */
#ifndef SIM_JUDGE_LEARN_FORMS_H
#define SIM_JUDGE_LEARN_FORMS_H

#include "sim/judge/learn/trials.h"

/* Give an expected write the forms of its fields and of its cell's timestamp. The reference must have its twin. */
void forms_learn(struct trials *trials, struct expected_write *write);

/* Whether a field is a time that follows its message, and not the clock. */
bool forms_follows_message(const struct field_form *form);

/* Whether a row has a field of its write in the form that it always has without faults. */
bool forms_fit(const struct stored_row *row, uint64_t field_id);

/* Whether the timestamp of a cell has its usual distance from the clock. */
bool forms_fit_timestamp(const struct stored_row *row);

/* Whether the date in its table's name follows the clock as usual. An object's date is in a field. */
bool forms_fit_location(const struct stored_row *row);

/* Whether two messages have the same value in a field of an expected write. */
bool forms_is_shared(const struct final_state *state,
                     const struct expected_write *write,
                     uint64_t field_id);

#endif
