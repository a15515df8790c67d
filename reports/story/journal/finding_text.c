#include "reports/story/journal/finding_text.h"

#include "reports/story/journal/phrase.h"

#include <inttypes.h>
#include <string.h>

static void
name(const void *context, enum finding_role role, uint32_t id, struct byte_writer *writer)
{
    byte_writer_text(writer,
                     role == FINDING_ROLE_RESOURCE ? trace_resource(context, id)
                                                   : phrase(context, "{record} %" PRIu32, id));
}

const char *finding_text_heading(const struct traced_run *run, enum finding_class class)
{
    return class == FINDING_JOB_FAILED ? terms_of(run->world)->job_failed
                                       : finding_class_heading(class);
}

const char *finding_text(const struct traced_run *run, const struct finding *finding)
{
    struct byte_writer writer;
    byte_writer_init(&writer, NULL, 0);
    finding_render(finding, &writer, run, name); /* measures */
    const size_t size = writer.size;
    char *text = text_memory(run->texts, size + 1, 1);
    byte_writer_init(&writer, (uint8_t *)text, size);
    finding_render(finding, &writer, run, name);
    const size_t heading = finding->class == FINDING_NONE
                               ? 0
                               : strlen(finding_class_heading(finding->class)) + strlen(": ");
    return text + (heading < size ? heading : size);
}
