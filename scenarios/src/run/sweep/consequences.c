/* Oracles are grouped by the harm that they see. One that is not listed is taken to see, and to
 * explain, loss and duplicates. */
#include "scenarios/src/run/sweep/consequences.h"

#include "scenarios/src/run/session.h"
#include "scenarios/src/run/sweep/summary.h"

#include <string.h>

enum harm {
    HARM_NONE = 0,      /* a defect of the sink that no hazard of a protocol brings about */
    HARM_LOSS = 1,      /* records are missing, or the job does not finish */
    HARM_DUPLICATE = 2, /* records are written twice, too early or out of order */
    HARM_ANY = 3,
};

static const struct {
    const char *oracle;
    uint8_t harm;
    uint8_t guarantee; /* the weakest that includes it; NONE: only if the scenario lists it */
} table[] = {
    {"checkpoint-durable", HARM_LOSS, SINK_AT_LEAST_ONCE},
    {"at-least-once", HARM_LOSS, SINK_AT_LEAST_ONCE},
    {"no-silent-loss", HARM_LOSS, SINK_AT_LEAST_ONCE},
    {"value-intact", HARM_LOSS, SINK_AT_LEAST_ONCE},
    {"liveness", HARM_LOSS, SINK_GUARANTEE_NONE},
    {"progress", HARM_LOSS, SINK_GUARANTEE_NONE},
    {"effectively-once", HARM_DUPLICATE, SINK_EFFECTIVELY_ONCE},
    {"idempotent-commit", HARM_DUPLICATE, SINK_GUARANTEE_NONE},
    {"no-early-visibility", HARM_DUPLICATE, SINK_GUARANTEE_NONE},
    {"atomic-visibility", HARM_DUPLICATE, SINK_GUARANTEE_NONE},
    {"order-per-key", HARM_DUPLICATE, SINK_GUARANTEE_NONE},
    {"contract", HARM_NONE, SINK_AT_LEAST_ONCE},
    {"no-leak", HARM_NONE, SINK_AT_LEAST_ONCE},
    {"retry-budget", HARM_NONE, SINK_AT_LEAST_ONCE},
    {"bounded-concurrency", HARM_NONE, SINK_AT_LEAST_ONCE},
    {"dead-letter-complete", HARM_NONE, SINK_AT_LEAST_ONCE},
    {"scope", HARM_NONE, SINK_GUARANTEE_NONE},
    {"crash", HARM_NONE, SINK_GUARANTEE_NONE},
    {"hang", HARM_NONE, SINK_GUARANTEE_NONE},
};

static uint64_t bit_of(const char *name)
{
    uint8_t oracle = 0;
    return summary_oracle_parse(name, &oracle) == ERR_OK ? UINT64_C(1) << oracle : 0;
}

uint64_t consequences_unrelated(const char *expected)
{
    uint8_t harm = HARM_ANY;
    uint64_t unrelated = 0;
    for (size_t i = 0; i < ARRAY_COUNT(table); i++) {
        harm = strcmp(table[i].oracle, expected) == 0 ? table[i].harm : harm;
    }
    for (size_t i = 0; i < ARRAY_COUNT(table); i++) {
        unrelated |= (table[i].harm & harm) == 0 ? bit_of(table[i].oracle) : 0;
    }
    /* Both report leaked memory and connections. */
    const uint64_t leaks = bit_of("contract") | bit_of("no-leak");
    return unrelated & ~((bit_of(expected) & leaks) != 0 ? leaks : bit_of(expected));
}

void consequences_switch_on(struct scenario *scenario, uint64_t unrelated)
{
    const struct job_config *job = &scenario->config.job;
    const struct sink_type *next = job->next_sink_or_null;
    const struct sink_type *weakest =
        next != NULL && next->guarantee < job->sink->guarantee ? next : job->sink;
    for (size_t i = 0; i < ARRAY_COUNT(table); i++) {
        if ((unrelated & bit_of(table[i].oracle)) != 0 &&
            table[i].guarantee != SINK_GUARANTEE_NONE && weakest->guarantee >= table[i].guarantee) {
            session_switch_on(scenario, table[i].oracle);
        }
    }
}
