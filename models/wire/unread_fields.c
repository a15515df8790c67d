#include "models/wire/unread_fields.h"

#include "models/wire/rest/proto_json.h"
#include "sim/os/words.h"
#include "sinks/port/wire.h"

#include <inttypes.h>

enum treatment {
    TREATMENT_UNSERVED = 0,
    TREATMENT_HARMLESS,
    TREATMENT_NOTED,
};

static const struct row {
    const char *table;
    const char *fields;
    enum treatment treatment;
    const char *text;
} rows[] = {
#define HARMLESS(table, fields, why) {#table, fields, TREATMENT_HARMLESS, why},
#define NOTED(table, fields, note)   {#table, fields, TREATMENT_NOTED, note},
#define UNSERVED(table, fields)      {#table, fields, TREATMENT_UNSERVED, ""},
#include "models/wire/unread_fields.def"
#undef HARMLESS
#undef NOTED
#undef UNSERVED
};

/* A field as a request names it: by its number in protobuf, or else by its name in JSON. */
struct sent_field {
    const struct port_message *message;
    struct bytes label;
    bool is_number;
};

/* The name under which a row lists the field; NULL if it does not. */
static const char *
name_or_null(struct text_pool *texts, const struct row *row, struct sent_field sent)
{
    if (strcmp(row->table, sent.message->name) != 0) {
        return NULL;
    }
    for (struct bytes rest = bytes_of_text(row->fields); rest.size > 0;) {
        struct bytes name = words_split(&rest, ' ');
        const struct bytes number = words_split(&name, ':');
        if (words_equal(number, "*") ||
            (sent.is_number ? bytes_equal(number, sent.label)
                            : proto_json_is_spelling(text_copy(texts, name), sent.label))) {
            return text_copy(texts, name);
        }
    }
    return NULL;
}

static void add(struct unread_fields *unread, struct text_pool *texts, struct sent_field sent)
{
    const char *name = NULL;
    const struct row *row = rows;
    while (row < rows + ARRAY_COUNT(rows) && (name = name_or_null(texts, row, sent)) == NULL) {
        row++;
    }
    const enum treatment treatment = name == NULL ? TREATMENT_UNSERVED : row->treatment;
    if (treatment == TREATMENT_NOTED) {
        unread->note_or_null = row->text;
    } else if (treatment == TREATMENT_UNSERVED && unread->unserved_or_null == NULL) {
        unread->unserved_or_null =
            text_format(texts,
                        "the field %s of %s",
                        name != NULL ? name : words_printable(texts, sent.label),
                        sent.message->name);
    }
}

void unread_fields_add_member(struct unread_fields *unread,
                              struct text_pool *texts,
                              const struct port_message *message,
                              struct bytes name)
{
    add(unread, texts, (struct sent_field){message, name, false});
}

static const struct port_field *field_or_null(const struct port_message *message, uint32_t number)
{
    for (uint16_t i = 0; i < message->field_count; i++) {
        if (message->fields[i].number == number) {
            return &message->fields[i];
        }
    }
    return NULL;
}

struct unread_fields unread_fields_find(struct text_pool *texts,
                                        const struct port_message *message,
                                        struct bytes encoded)
{
    struct level {
        const struct port_message *message;
        struct reading rest;
    } levels[PORT_NESTING_MAX + 1];
    struct unread_fields unread = {0};
    uint32_t depth = 0;
    if (encoded.size > 0) {
        levels[depth++] = (struct level){message, {encoded.data, encoded.data + encoded.size}};
    }
    while (depth > 0) {
        struct level *level = &levels[depth - 1];
        struct wire_field sent = {0};
        if (level->rest.position == level->rest.end || wire_read(&level->rest, &sent) != ERR_OK) {
            depth--;
            continue;
        }
        const struct port_field *field = field_or_null(level->message, sent.number);
        if (field == NULL) {
            const struct bytes number = bytes_of_text(text_format(texts, "%" PRIu32, sent.number));
            add(&unread, texts, (struct sent_field){level->message, number, true});
        } else if (field->message != NULL && sent.content.size > 0) {
            CHECK(depth < ARRAY_COUNT(levels));
            levels[depth++] = (struct level){
                field->message, {sent.content.data, sent.content.data + sent.content.size}};
        }
    }
    return unread;
}
