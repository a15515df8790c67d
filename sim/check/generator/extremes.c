#include "sim/check/generator/extremes.h"

#include "sim/check/generator/rule_terms.h"
#include "sim/hosted/observers/leaks.h"

#include <assert.h>
#include <inttypes.h>
#include <string.h>

#define ROWS_MAX         4200
#define CHECKPOINTS_MAX  300
#define FAILOVERS        46
#define SUBTASKS_MAX     17
#define OUTAGE_CALLS_MAX 3000
#define OUTAGE_HOURS_MAX 20 /* less than the longest checkpoint timeout */
#define IDLE_MAX         HOURS(6)
#define IDLE_EVERY_MAX   1000000u /* the limit of engine.idle_every */
#define IDLE_CHECKPOINTS 100u     /* at most, in one idle period */

#define TEXT(number)    TEXT_OF(number)
#define TEXT_OF(number) #number

/* Put before the alternatives of a size. No seed draws these values, but shrinking tries them. */
#define OR_UP_TO(number) "1.." TEXT(number) "*0|"

/* A kind takes one seed in SHARE * cost, so each adds the same to the cost of the ordinary runs. */
#define SHARE 37u

/* A restart would reset the counters and buffers that a large run is meant to fill. */
#define NO_FAULTS "faults.kinds=service,reading "
#define SMALL_ROWS_QUICKLY                                                                         \
    "engine.channel_capacity=- workload.padding_bytes=- link.latency=- "                           \
    "engine.checkpoint.timeout=1d engine.runtime=- "
#define ONE_WRITER "engine.sources=- engine.subtasks=- workload.splits=- "
#define ENDLESS_OUTAGE                                                                             \
    "faults.outage_calls=" TEXT(OUTAGE_CALLS_MAX) " budgets.safety=" TEXT(                         \
        OUTAGE_HOURS_MAX) "h "                                                                     \
                          "engine.checkpoint.timeout=1d faults.random_start=false "                \
                          "workload.records=24 faults.error_methods=- "                            \
                          "engine.checkpoint.interval=500ms engine.record_interval=- "             \
                          "engine.burst=- "
/* Four subtasks fill a static pool of 128 before the last count of threads. Idle threads and
 * connections expire while the job is down. */
#define MANY_RESTARTS                                                                              \
    SMALL_ROWS_QUICKLY                                                                             \
    "workload.records=188 workload.splits=4 workload.split_skew=- "                                \
    "engine.sources=4 engine.subtasks=4 engine.routing=- engine.burst=- "                          \
    "engine.record_interval=2s "                                                                   \
    "engine.checkpoint.interval=- engine.checkpoint.duration=- engine.restart.delay=5m "           \
    "engine.restart.attempts=60 budgets.safety=20h engine.failovers=" TEXT(FAILOVERS)

#define CANCELLATIONS "failovers"

#define FEW_ROWS(count)                                                                            \
    SMALL_ROWS_QUICKLY ONE_WRITER "workload.records=" #count " engine.checkpoint.interval=2s "

/* Small runs find most bugs, so they come first. Every kind follows before seed 100, cheapest first. */
/* clang-format off */
static const struct extreme {
    const char *name;
    uint32_t first_seed; /* those that recur differ modulo SHARE */
    uint32_t cost;       /* in ordinary runs, as measured on the Java examples */
    const char *plan;
    const char *set;
} extremes[] = {
    /* Only once: a short run that no bad row stops, so that even one seed gives a verdict. */
    {"first", 1, UINT32_MAX, "recover", "workload.records=16"},
    /* More rows between two checkpoints than a request or a buffer holds. */
    {"flood",
     66,
     12,
     "requests",
     NO_FAULTS SMALL_ROWS_QUICKLY ONE_WRITER
     "workload.records=" OR_UP_TO(2100) "2100..2600|" TEXT(ROWS_MAX) "*2 "
     "engine.burst=@workload.records engine.checkpoint.interval=30s"},
    /* Hundreds of rows in the state and committables that a crash restores. */
    {"surge",
     41,
     3,
     "recover",
     SMALL_ROWS_QUICKLY
     "workload.records=" OR_UP_TO(150) "150..600 engine.burst=130..300 engine.record_interval=- "
     "engine.subtasks=-*2|2 engine.sources=- faults.caps.crash=1"},
    {"checkpoints",
     82,
     20,
     "requests",
     NO_FAULTS SMALL_ROWS_QUICKLY ONE_WRITER
     "workload.records=" TEXT(CHECKPOINTS_MAX) " "
                                               "engine.burst=- engine.checkpoint.interval=2s "
                                               "engine.checkpoint.duration=- "
                                               "engine.record_interval=2s"},
    {"wide",
     46,
     4,
     "recover*2|requests",
     SMALL_ROWS_QUICKLY
     "workload.records=" OR_UP_TO(220) "220..260 "
     "engine.subtasks=" OR_UP_TO(12) "12..13|" TEXT(SUBTASKS_MAX) " "
     "engine.sources=- engine.routing=round_robin engine.burst=60..260 engine.record_interval=- "
     "engine.rescale_to=-|5,12 faults.kinds-=outage faults.cap_total=1..2"},
    /* Every subtask starts again beside the output of all the others. */
    {"wide_restart",
     74,
     16,
     "requests",
     NO_FAULTS SMALL_ROWS_QUICKLY
     "workload.records=" OR_UP_TO(136) "136 engine.sources=- engine.routing=round_robin "
     "engine.burst=34 engine.record_interval=1s engine.checkpoint.interval=- engine.failovers=2 "
     "engine.subtasks=" OR_UP_TO(SUBTASKS_MAX) TEXT(SUBTASKS_MAX)},
    {"idle",
     36,
     2,
     "recover|requests*2",
     "workload.records=3..5 workload.splits=- engine.sources=- engine.burst=- "
     "engine.record_interval=- engine.checkpoint.interval=5m engine.checkpoint.timeout=1d "
     "engine.runtime=- faults.kinds-=outage faults.cap_total=1..2"},
    /* These last until the job has restarted six times, unless the sink retries all the while. */
    {"refusing", 51, 7, "outage", ENDLESS_OUTAGE "faults.error_code=UNAVAILABLE"},
    {"silent", 56, 7, "outage", ENDLESS_OUTAGE "faults.error_code=DEADLINE_EXCEEDED"},
    {"throttled",
     61,
     7,
     "outage",
     ENDLESS_OUTAGE "faults.error_code=RESOURCE_EXHAUSTED*2|INTERNAL"},
    /* Input and checkpoints go on during an outage, unless the sink stops them. */
    {"backlog",
     86,
     12,
     "outage",
     ENDLESS_OUTAGE FEW_ROWS(60) "engine.record_interval=2s faults.error_code=UNAVAILABLE"},
    /* What each attempt leaves behind: when a local step fails, when it is cancelled, and when a request
     * has failed. */
    {"local_failures",
     81,
     25,
     "requests",
     MANY_RESTARTS " " FEW_ROWS(100) "faults.kinds=service,reading,memory"},
    {CANCELLATIONS, 90, 25, "requests", NO_FAULTS MANY_RESTARTS},
    {"failures",
     99,
     25,
     "outage",
     ENDLESS_OUTAGE MANY_RESTARTS " faults.error_code=PERMISSION_DENIED"},
};
/* clang-format on */
static_assert(CHECKPOINTS_MAX > (LEAKS_RISES + 1) * LEAKS_CHECKPOINT_INTERVAL, "a leak shows");
static_assert(FAILOVERS > (LEAKS_RISES + 1) * LEAKS_FAILOVER_INTERVAL, "a leak shows");

static void add_for(struct ruleset *rules, const char *name, const char *set)
{
    const char *when = text_format(rules->settings->texts, "$scale=%s", name);
    ruleset_add(rules, &(struct wiring_rule){.when = when, .set = set});
}

/* The weight matters only where rules are sampled, to weigh the user's settings. */
void extremes_add_plans(struct ruleset *rules)
{
    struct text_pool *texts = rules->settings->texts;
    const char *set = "$scale=no*200";
    for (size_t i = 0; i < ARRAY_COUNT(extremes); i++) {
        set = text_format(texts, "%s|%s", set, extremes[i].name);
    }
    ruleset_add(rules, &(struct wiring_rule){.set = set});
    for (size_t i = 0; i < ARRAY_COUNT(extremes); i++) {
        add_for(rules, extremes[i].name, text_format(texts, "$plan=%s", extremes[i].plan));
    }
}

/* An idle job costs as much as its checkpoints, whose interval the user may have fixed. */
static nanos longest_idle(const struct settings *settings)
{
    const struct setting *interval = settings_at(settings, "engine.checkpoint.interval");
    const nanos affordable = nanos_mul(interval->initial.number, IDLE_CHECKPOINTS);
    return interval->pinned && affordable < IDLE_MAX ? affordable : IDLE_MAX;
}

static uint64_t fixed_or_one(const struct settings *settings, const char *path)
{
    const struct setting *setting = settings_at(settings, path);
    return setting->pinned && setting->initial.number > 0 ? setting->initial.number : 1;
}

/* A source pauses at most twice, however many rows the user has fixed. */
static uint64_t bursts_between_pauses(const struct settings *settings)
{
    const uint64_t bursts = fixed_or_one(settings, "workload.records") /
                            fixed_or_one(settings, "engine.sources") /
                            fixed_or_one(settings, "engine.burst");
    const uint64_t third = bursts / 3 + 1;
    return third < 2 ? 2 : third < IDLE_EVERY_MAX ? third : IDLE_EVERY_MAX;
}

void extremes_add_sizes(struct ruleset *rules)
{
    for (size_t i = 0; i < ARRAY_COUNT(extremes); i++) {
        add_for(rules, extremes[i].name, extremes[i].set);
    }
    const nanos idle = longest_idle(rules->settings);
    add_for(rules,
            "idle",
            text_format(rules->settings->texts,
                        "engine.idle_every=%" PRIu64 " engine.idle=%" PRIu64 "ns*2|%" PRIu64 "ns",
                        bursts_between_pauses(rules->settings),
                        idle / 5,
                        idle));
}

/* An interval of zero usually means that the sink starts no timer, which then cannot leak. */
static void switch_timers_on(const struct ruleset *rules, struct pick *recipe)
{
    for (uint32_t pick = 0; pick < rules->pick_count; pick++) {
        const struct term *term = rules->draws[pick];
        if (term->setting == SETTING_NONE) {
            continue;
        }
        const struct setting *setting = &rules->settings->items[term->setting];
        const uint64_t low = term->alternatives[recipe[pick].alternative].value.number;
        if (setting->place == SETTING_OPTION && setting->type == FIELD_TYPE_DURATION && low == 0 &&
            recipe[pick].steps == 0) {
            const uint32_t widest = term->alternative_count - 1;
            recipe[pick] = (struct pick){widest, ruleset_step_count(rules, pick, widest)};
        }
    }
}

void extremes_schedule(const struct ruleset *rules, uint64_t seed, struct pick *recipe)
{
    uint32_t alternative = 0;
    for (uint32_t i = 0; i < ARRAY_COUNT(extremes); i++) {
        const struct extreme *kind = &extremes[i];
        if (seed >= kind->first_seed &&
            (seed - kind->first_seed) % ((uint64_t)SHARE * kind->cost) == 0) {
            alternative = i + 1;
        }
    }
    const uint32_t variable = settings_find(rules->settings, "$scale");
    for (uint32_t pick = 0; variable != SETTING_NONE && pick < rules->pick_count; pick++) {
        if (rules->draws[pick]->setting == variable) {
            recipe[pick] = (struct pick){.alternative = alternative};
        }
    }
    if (alternative > 0 && strcmp(extremes[alternative - 1].name, CANCELLATIONS) == 0) {
        switch_timers_on(rules, recipe);
    }
}

const char *extremes_limits(const struct settings *settings, uint32_t rows_max_or_zero)
{
    const struct setting *idle = settings_at(settings, "engine.idle");
    const struct setting_value longest = {.number = longest_idle(settings)};
    return text_format(settings->texts,
                       "more than %" PRIu32 " rows, %d checkpoints with rows, %d subtasks or %s "
                       "without input\noutages beyond %d calls or %dh",
                       rows_max_or_zero > 0 ? rows_max_or_zero : ROWS_MAX,
                       CHECKPOINTS_MAX,
                       SUBTASKS_MAX,
                       setting_format(settings->texts, idle, &longest),
                       OUTAGE_CALLS_MAX,
                       OUTAGE_HOURS_MAX);
}
