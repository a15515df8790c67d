#include "sim/sweep/accepted.h"

#include "scenarios/read/text_file.h"
#include "sim/os/duration.h"
#include "sim/os/words.h"
#include "sim/sweep/session.h"

#include <ctype.h>
#include <inttypes.h>
#include <string.h>

#define FILE_MAX ((size_t)1 << 20)
#define WINDOW   "after="

uint32_t accepted_find(const struct accepted *accepted, const char *cause)
{
    uint32_t index = 0;
    while (index < accepted->count && strcmp(accepted->entries[index].cause, cause) != 0) {
        index++;
    }
    return index;
}

/* A loss without triggers also stands for each ignored error that a report lists under its id. */
static bool covers_as_written(const struct accepted_entry *entry, struct cause_key finding)
{
    struct bytes id = bytes_of_text(finding.id);
    const bool is_known_loss = words_skip(&id, "loss/") && !words_skip(&id, "undetermined");
    return cause_covers((struct cause_key){entry->cause, entry->triggers}, finding) ||
           (entry->triggers[0] == '\0' && is_known_loss && cause_includes(entry->cause, finding));
}

static bool covers(const struct accepted_entry *entry, struct cause_key finding)
{
    return covers_as_written(entry, finding) ||
           successors_heir_or_null(entry->successors, finding) != NULL;
}

void accepted_add_triggers(struct triggers *triggers,
                           const struct accepted_entry *entry,
                           struct cause_key finding)
{
    if (covers_as_written(entry, finding)) {
        cause_add_triggers(triggers, entry->cause, finding);
        return;
    }
    const struct successor *heir = successors_heir_or_null(entry->successors, finding);
    CHECK(heir != NULL);
    triggers_add(triggers,
                 heir->former_trigger[0] != '\0' ? heir->former_trigger : finding.triggers);
}

uint32_t accepted_match(const struct accepted *accepted, struct cause_key finding, nanos delay)
{
    uint32_t index = accepted->count;
    for (uint32_t i = 0; i < accepted->count; i++) {
        const struct accepted_entry *entry = &accepted->entries[i];
        if ((index == accepted->count || strcmp(entry->cause, finding.id) == 0) &&
            (entry->window == 0 || delay > entry->window) && covers(entry, finding)) {
            index = i;
        }
    }
    return index;
}

/* What may happen without any fault may also happen after one. */
static bool answers(const struct accepted_entry *entry, const char *trigger, nanos delay)
{
    const bool has_trigger = entry->triggers[0] == '\0' ||
                             triggers_cover(entry->triggers, TRIGGER_NONE) ||
                             triggers_cover(entry->triggers, trigger);
    return has_trigger && (entry->window == 0 || delay > entry->window);
}

uint32_t accepted_answer(const struct accepted *accepted,
                         const struct kept_question *question,
                         const char *trigger,
                         nanos delay)
{
    const char *const ids[] = {question->id, question->former_id};
    for (size_t i = 0; i < ARRAY_COUNT(ids); i++) {
        const uint32_t index = accepted_find(accepted, ids[i]);
        if (index < accepted->count && answers(&accepted->entries[index], trigger, delay)) {
            return index;
        }
    }
    return accepted->count;
}

/* The parts of a line that a report offers. */
struct offer {
    const char *id;
    struct triggers triggers;
    const char *window; /* empty, or with its comma */
    const char *rest;
};

static struct offer offer_of(struct text_pool *texts, const char *line)
{
    struct bytes word = {(const uint8_t *)line, strcspn(line, " ")};
    struct offer offer = {.window = "", .rest = line + word.size};
    offer.id = text_copy(texts, words_split(&word, '['));
    for (struct bytes list = words_split(&word, ']'); list.size > 0;) {
        struct bytes item = words_split(&list, ',');
        if (words_skip(&item, WINDOW)) {
            offer.window = text_format(texts, "," WINDOW "%s", text_copy(texts, item));
        } else {
            triggers_add(&offer.triggers, text_copy(texts, item));
        }
    }
    return offer;
}

static const char *line_of(struct text_pool *texts, const struct offer *offer)
{
    const struct triggers triggers = triggers_reduce(offer->triggers.text);
    const char *list = text_format(texts, "%s%s", triggers.text, offer->window);
    return list[0] == '\0'
               ? text_format(texts, "%s%s", offer->id, offer->rest)
               : text_format(texts, "%s[%s]%s", offer->id, list + (list[0] == ','), offer->rest);
}

const char *accepted_widen(struct text_pool *texts, const char *line, const char *triggers)
{
    struct offer offer = offer_of(texts, line);
    triggers_add(&offer.triggers, triggers);
    return line_of(texts, &offer);
}

const char *accepted_with_window(struct text_pool *texts, const char *line, const char *length)
{
    struct offer offer = offer_of(texts, line);
    offer.window = "," WINDOW;
    for (struct bytes rest = bytes_of_text(length); rest.size > 0;) {
        offer.window =
            text_format(texts, "%s%s", offer.window, text_copy(texts, words_split(&rest, ' ')));
    }
    return line_of(texts, &offer);
}

void accepted_offer(struct text_pool *texts,
                    const struct accepted *accepted,
                    const struct report_accepted *outcomes_or_null,
                    struct report_violation *violation)
{
    const struct cause_key finding = {violation->cause_or_null, violation->triggers_or_null};
    const uint32_t own = accepted_find(accepted, finding.id);
    for (uint32_t i = 0; i < accepted->count; i++) {
        const struct accepted_entry *entry = &accepted->entries[i];
        const bool is_narrow = entry->triggers[0] != '\0';
        if (i == own ||
            (own == accepted->count && is_narrow && cause_includes(entry->cause, finding))) {
            violation->accept_or_null =
                text_format(texts, "%s[%s]  %s", entry->cause, entry->triggers, entry->reason);
            violation->replaces_or_null =
                text_format(texts,
                            "line %" PRIu32 ", which accepts it only %s,",
                            entry->line,
                            entry->window == 0 ? "with other triggers"
                                               : "after a longer delay or with other triggers");
            break;
        }
        if (successors_include(entry->successors, finding.id) &&
            (outcomes_or_null == NULL || outcomes_or_null[i].runs == 0)) {
            violation->replaces_or_null = text_format(
                texts,
                "line %" PRIu32 " (%s), if that is what an earlier release called this bug,",
                entry->line,
                entry->cause);
        }
    }
    violation->accept_or_null = accepted_widen(texts, violation->accept_or_null, finding.triggers);
}

static bool is_id(struct bytes word)
{
    for (size_t i = 0; i < word.size; i++) {
        const uint8_t c = word.data[i];
        if (!isalnum(c) && c != '.' && c != '_' && c != '/' && c != '-') {
            return false;
        }
    }
    return word.size < CAUSE_ID_SIZE && memchr(word.data, '/', word.size) != NULL;
}

static bool is_one_line(struct bytes text)
{
    for (size_t i = 0; i < text.size; i++) {
        if ((text.data[i] < ' ' && text.data[i] != '\t') || text.data[i] == 0x7f) {
            return false;
        }
    }
    return bytes_is_utf8(text);
}

/* After a space, brackets may also begin the reason, as in "[ORDERS-17] why" or "[see below]". */
static bool begins_with_triggers(struct bytes text)
{
    if (!words_skip(&text, "[")) {
        return false;
    }
    struct bytes list = words_split(&text, ']');
    struct bytes first = words_trim(words_split(&list, ','));
    bool is_status = false;
    for (enum port_code code = PORT_OK; code <= PORT_UNAUTHENTICATED; code++) {
        is_status |= words_equal(first, port_code_name(code));
    }
    return !words_skip(&text, "(") && (is_status || words_skip(&first, WINDOW) ||
                                       (triggers_are_valid(first) && islower(first.data[0])));
}

static bool read_triggers(struct text_pool *texts, struct bytes list, struct accepted_entry *entry)
{
    bool is_valid = list.size > 0 && list.data[list.size - 1] != ',' && is_one_line(list);
    while (is_valid && list.size > 0) {
        struct bytes item = words_trim(words_split(&list, ','));
        const char *comma = entry->triggers[0] == '\0' ? "" : ",";
        if (words_skip(&item, WINDOW)) {
            is_valid = entry->window == 0 &&
                       duration_parse(text_copy(texts, item), &entry->window) == ERR_OK;
        } else {
            entry->triggers =
                text_format(texts, "%s%s%s", entry->triggers, comma, text_copy(texts, item));
            is_valid = triggers_are_valid(bytes_of_text(entry->triggers));
        }
    }
    return is_valid;
}

/* The line is trimmed and not empty. Returns what is wrong with it, or NULL. */
static const char *
add_entry(struct text_pool *texts, struct bytes line, uint32_t number, struct accepted *accepted)
{
    struct accepted_entry entry = {.line = number, .triggers = ""};
    struct bytes id = {line.data, 0};
    while (id.size < line.size && !isblank(line.data[id.size]) && line.data[id.size] != '[') {
        id.size++;
    }
    if (!is_id(id)) {
        return text_format(texts,
                           "\"%s\" is not the id of a finding; allowed: a whole id as a report "
                           "prints it, without wildcards, and then a reason",
                           words_printable(texts, id.size > 0 ? id : line));
    }
    struct bytes reason = {line.data + id.size, line.size - id.size};
    reason = begins_with_triggers(words_trim(reason)) ? words_trim(reason) : reason;
    if (words_skip(&reason, "[")) {
        const bool is_closed = memchr(reason.data, ']', reason.size) != NULL;
        if (!read_triggers(texts, words_split(&reason, ']'), &entry) || !is_closed ||
            (reason.size > 0 && !isblank(reason.data[0]))) {
            return text_format(texts,
                               "\"%s\" has no valid list of triggers; allowed: ID[NAME,NAME] or "
                               "ID[NAME," WINDOW "DURATION], and then a reason",
                               words_printable(texts, line));
        }
    }
    reason = words_trim(reason);
    if (words_skip(&reason, "#")) {
        reason = words_trim(reason);
    }
    const char *cause = text_copy(texts, id);
    const uint32_t earlier = accepted_find(accepted, cause);
    if (reason.size == 0 || words_equal(reason, ACCEPTED_NO_REASON) ||
        words_equal(reason, "REASON")) {
        return text_format(texts, "%s has no reason; write after the id why you accept it", cause);
    }
    if (!is_one_line(reason)) {
        return "the reason has a control character";
    }
    if (earlier < accepted->count) {
        return text_format(
            texts, "%s is already on line %" PRIu32, cause, accepted->entries[earlier].line);
    }
    if (accepted->count == ACCEPTED_MAX) {
        return text_format(texts, "too many findings; allowed: %u", ACCEPTED_MAX);
    }
    entry.cause = cause;
    entry.reason = text_copy(texts, reason);
    entry.successors = successors_of(texts, (struct cause_key){cause, entry.triggers});
    accepted->entries[accepted->count++] = entry;
    return NULL;
}

const char *accepted_parse(struct text_pool *texts, struct bytes text, struct accepted *accepted)
{
    accepted->count = 0;
    for (uint32_t number = 1; text.size > 0; number++) {
        const struct bytes line = words_trim(words_split(&text, '\n'));
        const char *problem =
            line.size == 0 || line.data[0] == '#' ? NULL : add_entry(texts, line, number, accepted);
        if (problem != NULL) {
            accepted->count = 0;
            return text_format(texts, "line %" PRIu32 ": %s", number, problem);
        }
    }
    return NULL;
}

enum status accepted_read(struct text_pool *texts, const char *path, struct accepted *accepted)
{
    struct text_file file;
    const char *problem = text_file_read(path, FILE_MAX, &file) != ERR_OK
                              ? file.problem
                              : accepted_parse(texts, text_file_bytes(&file), accepted);
    if (problem != NULL) {
        complain("--accept %s: %s", path, problem);
    }
    text_file_fini(&file);
    return problem == NULL ? STATUS_OK : STATUS_USAGE;
}
