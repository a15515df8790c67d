/* What varies for every sink. Most features are off in most scenarios and are drawn independently,
 * so that runs stay short and every pair of features still meets many times. */
#include "sim/check/generator/general.h"

#include "sim/check/generator/shared_rules.h"

#define CHECKPOINT_FAULTS "checkpoint_aborted,notice_lost,notice_late"

const struct wiring_rule general_rules_first[] = {
    {.set = "$plan=absorb*2|recover*3|exhaust*3 $bad=no*2|yes $tuned=no|yes*7"},
    {CONDITION_KNOWN_BEHAVIOUR},

    /* Workload. */
    {.set = "workload.records=1..12*10|8..40*12|40..400 workload.seed=-|2..1000*15 "
            "workload.payload_bytes_max=-*2|33..400 workload.skipped=-*12|1/5*2|1/2|9/10 "
            "workload.repeats=-*9|1/3 workload.empty=-*15|1/4 workload.equal_payloads=-*31|true "
            "workload.keys=-*2|shared*2|none"},
    {.when = "workload.keys=shared",
     .set = "workload.key_count=1..6 workload.key_skew=-*2|2/3 "
            "workload.changes=-|updates|upserts|retractions"},
    {.set = "policy=-|drop|dead_letter"},
    {.when = "$bad=yes",
     .set = "policy=drop*3|dead_letter*4|fail workload.poison.serializer=-*4|1/7*2|1/2|9/10"},

    /* Topology and pace. */
    {.set = "engine.sources=-*3|2*2|3 engine.subtasks=-*6|2*6|3*2|4..7 workload.splits=-|1..8 "
            "workload.split_skew=-*3|3/4|1/8 engine.routing=-|round_robin|hash "
            "engine.chained=-*2|false engine.burst=-*2|2..12*2 "
            "engine.record_interval=-*2|1ms..50ms|50ms..1s engine.channel_capacity=-*4|1..4 "
            "link.latency=-*2|5ms..100ms race_window=-*3|2ms"},
    {.when = "workload.records>40",
     .set = "engine.burst=1..20|20..400 engine.record_interval=1ms..100ms "
            "engine.channel_capacity=-|400"},
    {.when = "workload.records<41", .set = "engine.idle=-*3|1s..5s"},
    /* Numbers that gain a digit or a byte during the run, as those of a job that has been up for long. */
    {.set = "workload.first_position=-*8|5..9|90..99|245..255|65525..65535|2147483640|4294967290 "
            "engine.checkpoint.first_id=-*10|7..9*2|97..99|253..255|65534|2147483646"},
    {.when = "workload.records>24", .set = "$wide_job=no*3|splits*2|subtasks"},
    {.when = "$wide_job=splits",
     .set = "workload.splits=11..24 workload.split_skew=- "
            "workload.first_position=-*2|5..9*2|@workload.first_position"},
    {.when = "$wide_job=subtasks",
     .set = "engine.subtasks=11..12|17 workload.splits=@engine.subtasks workload.split_skew=-"},
    /* Only the end of input obliges a writer to send what it keeps in its state. */
    {.when = "committer!=none", .set = "engine.bounded=-*3|false"},
    {.when = "engine.idle>0", .set = "engine.idle_every=-|1..8"},

    /* Checkpoints. The timeout is beyond every retry budget, so that it only ends a real stall. */
    {.set = "engine.checkpoint.interval=-*3|200ms..1s*2|2s..20s engine.checkpoint.timeout=1d "
            "engine.checkpoint.duration=-*2|50ms..2s engine.checkpoint.concurrent=-*3|2..3 "
            "engine.checkpoint.retained=-*2|3 engine.barriers=-*7|unaligned"},

    /* Faults. A slow request may also time out, so slowness needs a cap for a run to end. */
    {.set = "faults.kinds=order,latency,service,reading," REQUEST_FAULTS "," CHECKPOINT_FAULTS
            " faults.cap_total=1..4|4..12 faults.caps.latency=16 faults.random_start=false|true "
            "engine.downtimes=short,request engine.restart.after_declared_stop=false "
            "budgets.choices=60000"},
    {.when = "workload.records>40", .set = "faults.random_start=false|true*5"},
    {.when = "$plan=absorb",
     .set = "faults.cap_total=1..4 faults.outage_calls=-|2..4 absorbs+=" REQUEST_FAULTS
            ",UNAVAILABLE,DEADLINE_EXCEEDED"},
    /* Without a deadline of its own, a lost request outlasts the checkpoint timeout. */
    {.when = "$plan=absorb has=request_timeout workload.records<13",
     .set = "link.deadline_default=-|1h"},
    {.when = "link.deadline_default=1h", .set = "engine.checkpoint.timeout=50m"},
    {.when = "$plan!=absorb",
     .set = "faults.kinds+=crash,restore,zombie,pause,clock,resource,duplicated "
            "faults.caps.crash=-|1..4 faults.caps.restore=3 faults.caps.zombie=1 "
            "engine.rescale_to=-*2|1,3*2|1,2,4|2,5 engine.zombies=-*2|true "
            "engine.clock_offset=-*3|1s..1m engine.clock_jump=-*5|1s..1m "
            "engine.restart.delay=-*3|1ms..5s engine.detection=-*5|1ms..5s "
            "engine.savepoint.at=-*9|middle|first|last $redeploy=no*4|yes $regions=no*9|yes"},
    {.when = "$plan!=absorb",
     .set = "engine.reversed_restores=-|true engine.fixed_job_id=-*2|true "
            "engine.repeats_numbers=-|true*3"},
    /* Few other faults use up the cap, so that most runs rescale, with work pending in every subtask. */
    {.when = "$plan=recover workload.records>7", .set = "$rescaling=no*2|yes"},
    {.when = "$rescaling=yes",
     .set = "faults.kinds=order,crash,restore*2|order,latency,service,crash,restore,notice_lost "
            "faults.caps.crash=2..3 faults.cap_total=8 faults.random_start=true "
            "engine.subtasks=2..4 engine.rescale_to=1*3|1,2|1,3,5 engine.sources=1*2|2..3 "
            "engine.routing=hash*3|round_robin workload.keys=unique*3|@workload.keys "
            "workload.records=12..30 workload.skipped=-*2|1/4 engine.burst=- "
            "engine.record_interval=-|100ms..300ms engine.checkpoint.interval=- "
            "engine.savepoint.at=- $regions=no"},
    {.when = "$plan=recover", .set = "faults.planned_crashes=-*3|true"},
    {.when = "$rescaling=yes", .set = "faults.planned_crashes=-|true*3"},
    {.when = "faults.planned_crashes=true", .set = "faults.random_start=false"},
    {.when = "engine.zombies=true", .set = "engine.zombie_input=-|true"},
    {.when = "engine.savepoint.at!=never", .set = "engine.savepoint.kind=-|stop*3"},
    {.when = "$plan=exhaust",
     .set = "faults.outage_calls=2..12*3|12..64 faults.terminal_errors=-|true"},
    {.when = "$plan=exhaust", .set = "faults.failed_allocation=-*3|1..40|1..300"},
    /* A crash would replay the records that a give-up path has just lost. */
    {.when = "$plan=exhaust", .set = "faults.kinds-=crash,zombie,pause|pause"},

    {.when = "$plan!=exhaust workload.records<41", .set = "$extreme=no*14|waits|deadlines"},

    {CONDITION_RESTARTS(""),
     .set = "engine.restart.attempts=500 engine.restart.strategy=fixed_delay*7|exponential"},
    {.scope = "checkpointing",
     .condition = "checkpointing is on",
     .set = "engine.checkpoint.enabled=-",
     .without = "engine.checkpoint.enabled=false"},
    {CONDITION_LATEST_STATE,
     .set = "engine.older_restores=- engine.stateless_restores=- engine.allow_non_restored=- "
            "engine.source.keeps=- engine.source.retention=- engine.source.renumbers=-"},
    {CONDITION_TIMELY_REQUESTS,
     .without = "link.late_effect_max=3s..12s*2|12s..2m option.request_timeout=2s"},
    {.scope = "stable-serializer",
     .condition = "the serializer gives the same result when a record is replayed",
     .when = "$plan!=absorb",
     .set = "workload.poison.serializer_again=-",
     .without = "workload.poison.serializer_again=1/3"},
    {.scope = "split-state",
     .condition = "each piece of writer state is restored to one subtask, as in Flink's Sink API",
     .when = "committer!=none",
     .set = "engine.pieces_to_all=false",
     .without = "engine.pieces_to_all=true"},
    {CONDITION_SAVEPOINT_RESUMED},
    {CONDITION_EXACTLY_ONCE_BARRIERS, .set = "engine.barriers=exactly_once*7|unaligned"},
    {.when = "guarantee=at-least-once", .set = "engine.barriers=-*7|unaligned|at_least_once"},
    {0},
};

const struct wiring_rule general_rules_last[] = {
    {.when = "$bad=yes sink.extractor=true", .set = "workload.poison.extractor=-*2|1/5"},
    {.when = "$bad=yes sink.destination=by_split", .set = "workload.poison.resolver=-*11|1/9"},
    /* Under this policy the first poison record ends the run, so it should be rare and late. */
    {.when = "$bad=yes policy=fail", .set = "workload.poison.serializer=-*7|1/9"},
    {.scope = "bad-records",
     .condition = "a record that cannot be written stops the job under the policy fail, and one "
                  "whose resolver fails does so under any policy",
     .when = "$bad=yes"},
    {.scope = "stopped-job",
     .condition =
         "after an allowed stop, records that are still in a checkpoint do not count as lost",
     .set = "excuses=final_stop"},
    /* A plugin need not use the failure policy, and stopping loses nothing. */
    {.scope = "serializable",
     .condition = "a record that cannot be serialized may stop the job under any policy",
     .when = "origin=plugin workload.poison.serializer>0",
     .set = "stop_reasons+=serializer"},
    {.when = "engine.runtime=batch",
     .set = "engine.checkpoint.enabled=false engine.bounded=true engine.rescale_to=- $redeploy=no"},
    {.when = "engine.checkpoint.enabled=false", .set = "engine.bounded=- engine.savepoint.at=-"},
    /* Only a true clock reads a deadline to the nanosecond. */
    {.when = "engine.downtimes=after_window", .set = "$punctual=no|yes"},
    {.when = "$punctual=yes",
     .set = "engine.restart.at_deadline=true faults.kinds-=clock faults.planned_crashes=true "
            "faults.random_start=false"},
    /* Nobody can wait for such a deadline, so every request must be answered. */
    {.when = "$extreme=deadlines",
     .set = "faults.kinds-=latency,request_lost,answer_lost,applied_later,stream_cut,duplicated,"
            "outage,zombie,pause"},
    {.set = "budgets.arena_bytes=268435456"},
    {.when = "$plan=absorb", .set = "oracles+=no-needless-restart"},

    {.when = "$redeploy=yes", .set = "engine.next_sink.type=@sink.type"},
    /* These oracles know the limits of the first deployment only. */
    {.scope = "redeployed-limits",
     .condition = "limits on concurrency, retries and batch delay are not judged in a run that may "
                  "redeploy with others",
     .when = "$redeploy=yes",
     .set = "oracles-=bounded-concurrency,retry-budget,timely-send"},
    {.when = "$regions=yes $redeploy=no committer!=global engine.runtime=streaming "
             "engine.routing=forward engine.sources=@engine.subtasks engine.savepoint.at=never "
             "engine.older_restores=false engine.pieces_to_all=false",
     /* The other regions keep running, and days of their timers would use up the events. */
     .set = "engine.restart.region=subtask engine.rescale_to==- engine.downtimes=short,request"},
    /* The other downtimes would last as long as such a deadline. */
    {.when = "$extreme=deadlines", .set = "engine.downtimes=short"},
    /* A sink that hardly retries would use up all restarts within one window of a rate limit. */
    {.when = "$plan=exhaust engine.restart.delay<100ms", .set = "engine.restart.delay=100ms"},
    /* When faults end, each region may still wait for a lost request, and restart over it. */
    {.scope = "region-restarts",
     .condition = "with region failover, each region may restart once more after faults have ended",
     .when = "engine.restart.region=subtask budgets.restarts_after_heal<@engine.subtasks",
     .set = "budgets.restarts_after_heal=@engine.subtasks"},
    /* Each call of an outage may cost a restart, and they must not run out. */
    {.when = "faults.outage_calls>24", .set = "faults.caps.outage=4"},
    {0},
};
