#include "sim/worker/debugging.h"

#include "sim/worker/instance.h"

void worker_debugging_update(const struct instance *instance)
{
    const struct worker *worker = instance->worker;
    struct debugger *debugger = worker->hosted->launch.debugger_or_null;
    if (debugger == nullptr || worker->twins.is_running) {
        return;
    }
    const struct feed_reader process = feed_reader_of(instance->run.env_or_null);
    worker_program_debug(instance->program_or_null,
                         debugger,
                         process.lane == debugger->stop.lane &&
                             process.attempt == debugger->stop.attempt,
                         worker->hosted->run.world->journal->count);
}
