/* What identifies a Java or Python stack trace, whatever its messages and line numbers. */
#ifndef SCENARIOS_SRC_RUN_STORY_STACK_TRACE_H
#define SCENARIOS_SRC_RUN_STORY_STACK_TRACE_H

#include "scenarios/src/base/text.h"

/* Each is empty if the text does not have it. */
struct stack_trace {
    const char *type;   /* without its package; in Java, that of the root cause */
    const char *method; /* the sink's innermost: "JdbcWriter.commit"; in Python, "commit" */
};

/* The sink's frames are those from the same project or folder as the outermost frame that is neither
 * the platform's nor the host's. So the result does not depend on whether coverage is measured. */
struct stack_trace stack_trace_read(struct text_pool *texts, struct bytes text);

#endif
