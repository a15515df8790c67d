#include "sim/core/ledger/finding.h"

#include "sinks/base/format.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

_Static_assert(ORACLE_MESSAGE_SIZE <= UINT8_MAX, "a mention's place fits a byte");

const char *finding_class_heading(uint32_t class)
{
    static const char *const headings[FINDING_CLASS_COUNT] = {
        "",
#define X(constant, heading) heading,
#include "sim/core/ledger/finding_classes.def"
#undef X
    };
    CHECK(class < FINDING_CLASS_COUNT);
    return headings[class];
}

static const char *const placeholders[] = {
    [FINDING_ROLE_RECORD] = "{record}",
    [FINDING_ROLE_OTHER] = "{other}",
    [FINDING_ROLE_RESOURCE] = "{resource}",
};

static enum finding_role role_at(const char *text)
{
    for (uint32_t role = FINDING_ROLE_RECORD; role < ARRAY_COUNT(placeholders); role++) {
        if (text[0] == '{' && strncmp(text, placeholders[role], strlen(placeholders[role])) == 0) {
            return (enum finding_role)role;
        }
    }
    return FINDING_ROLE_NONE;
}

static uint32_t id_of(const struct finding *finding, enum finding_role role)
{
    if (role == FINDING_ROLE_RESOURCE) {
        return finding->resource;
    }
    return role == FINDING_ROLE_RECORD ? finding->record : finding->other;
}

static void
write_number(const struct finding *finding, enum finding_role role, struct byte_writer *writer)
{
    const char *noun = role == FINDING_ROLE_RESOURCE ? "resource" : "record";
    if (id_of(finding, role) == 0) {
        format_append(writer, "an unknown %s", noun);
    } else {
        format_append(writer, "%s %" PRIu32, noun, id_of(finding, role));
    }
}

void finding_format(struct finding *finding, const char *format, va_list arguments)
{
    char text[ORACLE_MESSAGE_SIZE];
    const int size = vsnprintf(text, sizeof(text), format, arguments);
    CHECK(size >= 0);
    uint32_t wanted = 0;
    for (const char *at = format; *at != '\0'; at++) {
        wanted += role_at(at) != FINDING_ROLE_NONE ? 1 : 0;
    }
    CHECK(wanted <= FINDING_MENTION_MAX);

    struct byte_writer writer;
    byte_writer_init(&writer, (uint8_t *)finding->message, sizeof(finding->message) - 1);
    if (finding->class != FINDING_NONE) {
        format_append(&writer, "%s: ", finding_class_heading(finding->class));
    }
    uint32_t count = 0;
    for (const char *at = text; *at != '\0';) {
        const enum finding_role role = count < wanted ? role_at(at) : FINDING_ROLE_NONE;
        if (role == FINDING_ROLE_NONE) {
            byte_writer_u8(&writer, (uint8_t)*at++);
            continue;
        }
        struct finding_mention *mention = &finding->mentions[count++];
        mention->role = (uint8_t)role;
        mention->start = (uint8_t)byte_writer_view(&writer).size;
        write_number(finding, role, &writer);
        mention->end = (uint8_t)byte_writer_view(&writer).size;
        at += strlen(placeholders[role]);
    }
    finding->message[byte_writer_view(&writer).size] = '\0';
}

void finding_render(const struct finding *finding,
                    struct byte_writer *writer,
                    const void *context,
                    finding_namer *name)
{
    const uint8_t *message = (const uint8_t *)finding->message;
    size_t done = 0;
    for (uint32_t i = 0; i < FINDING_MENTION_MAX; i++) {
        const struct finding_mention *mention = &finding->mentions[i];
        const enum finding_role role = (enum finding_role)mention->role;
        if (role == FINDING_ROLE_NONE || id_of(finding, role) == 0) {
            continue;
        }
        byte_writer_bytes(writer, (struct bytes){message + done, mention->start - done});
        const size_t before = writer->size;
        name(context, role, id_of(finding, role), writer);
        done = writer->size == before ? mention->start : mention->end;
    }
    byte_writer_text(writer, finding->message + done);
}
