/* The premises that one entry of the journal settles: whether such an event occurs in a stretch of the run. */
#ifndef REPORTS_STORY_FACTS_EVENTS_H
#define REPORTS_STORY_FACTS_EVENTS_H

#include "reports/story/facts/premise.h"

bool events_settle(enum premise premise);

/* The premise must be one that they settle. */
bool events_show(const struct premise_subject *subject, enum premise premise);

#endif
