#include "reports/story/cause/causes.h"

#include "reports/story/cause/rules/rules.h"
#include "sim/os/rule_log.h"

const struct cause_row cause_rows[] = {
#define SECTION(condition, frame)
#define CAUSE(name, step, condition, explain, reason) {#name, (reason), (explain)},
#include "reports/story/cause/causes.def"
#undef CAUSE
#undef SECTION
};
const size_t cause_row_count = ARRAY_COUNT(cause_rows);

struct match {
    const struct cause_row *row_or_null;
    enum step_kind step;
    framer *frame;
};

#define TOPIC  (facts->topic)
#define CLASS  (facts->diagnosis.class)
#define PLACE  (facts->location.place)
#define ENDING (facts->loss.ending)

static struct match first_match(const struct analysis *facts)
{
    const struct cause_row *row = cause_rows;
    bool applies = false;
    framer *frame = NULL;
#define SECTION(condition, its_frame)                                                              \
    applies = (condition);                                                                         \
    frame = (its_frame);
#define CAUSE(name, step, condition, explain, reason)                                              \
    if (applies && (condition)) {                                                                  \
        return (struct match){row, (step), frame};                                                 \
    }                                                                                              \
    row++;
#include "reports/story/cause/causes.def"
#undef CAUSE
#undef SECTION
    CHECK(row == cause_rows + cause_row_count);
    return (struct match){0};
}

void causes_decide(struct analysis *analysis)
{
    const struct match match = first_match(analysis);
    if (match.row_or_null != NULL) {
        RULE_DECIDES("cause", cause_rows, match.row_or_null);
        analysis->diagnosis.step = match.step;
        analysis->diagnosis.cause_or_null = match.row_or_null->name;
        match.frame(analysis, match.row_or_null->explain);
        CHECK(analysis->diagnosis.step == match.step);
    }
}
