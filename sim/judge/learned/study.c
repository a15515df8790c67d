#include "sim/judge/learned/study.h"

struct done {
    struct variation variation;
    struct holdings *run_or_null;
};

struct holdings *study_run(struct study *study, struct variation variation)
{
    CHECK(variation.kind != EXPERIMENT_NONE);
    for (uint32_t i = 0; i < BUFFER_COUNT(&study->done, struct done); i++) {
        const struct done *done = BUFFER_AT(&study->done, struct done, i);
        if (done->variation.kind == variation.kind &&
            done->variation.argument == variation.argument) {
            return done->run_or_null;
        }
    }
    struct holdings *run = study->laboratory->run_or_null(study->laboratory->context, variation);
    *BUFFER_ADD(&study->done, struct done) = (struct done){variation, run};
    return run;
}

void study_give_away(struct study *study, const struct holdings *run)
{
    for (uint32_t i = 0; i < BUFFER_COUNT(&study->done, struct done); i++) {
        struct done *done = BUFFER_AT(&study->done, struct done, i);
        done->run_or_null = done->run_or_null == run ? NULL : done->run_or_null;
    }
}

void study_fini(struct study *study)
{
    for (uint32_t i = 0; i < BUFFER_COUNT(&study->done, struct done); i++) {
        holdings_destroy(BUFFER_AT(&study->done, struct done, i)->run_or_null);
    }
    buffer_fini(&study->done);
}
