/* What a diagnosis is called. */
#ifndef REPORTS_STORY_CAUSE_CAUSE_NAME_H
#define REPORTS_STORY_CAUSE_CAUSE_NAME_H

#include "reports/story/cause/cause.h"
#include "reports/story/cause/diagnosis.h"

/* Fill in the id, title and severity of a cause that has its violation. */
void cause_name(const struct traced_run *run,
                const struct diagnosis *diagnosis,
                struct cause *cause);

#endif
