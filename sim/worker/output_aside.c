#include "sim/worker/output_aside.h"

#include "reports/story/journal/transcript.h"
#include "sim/os/masking.h"

#include <sys/stat.h>
#include <unistd.h>

#define NEWS_MAX 12288u /* bytes at one moment; a stack trace has its exception at the end */

void output_aside_add(const struct world *world, struct feed_reader process, int log, size_t *taken)
{
    struct stat status;
    if (!transcript_takes_asides(world) || fstat(log, &status) != 0 ||
        (size_t)status.st_size <= *taken) {
        return;
    }
    uint8_t text[NEWS_MAX];
    const size_t from =
        (size_t)status.st_size - *taken > NEWS_MAX ? (size_t)status.st_size - NEWS_MAX : *taken;
    ssize_t size = pread(log, text, sizeof text, (off_t)from);
    while (size > 0 && text[size - 1] != '\n') {
        size--;
    }
    if (size > 0) {
        *taken = from + (size_t)size;
        transcript_add_aside(world,
                             (struct aside){.kind = ASIDE_OUTPUT,
                                            .lane = process.lane,
                                            .attempt = process.attempt,
                                            .text = {text, masking_output(text, (size_t)size)}});
    }
}
