/* The syntax is that of https://docs.docker.com/reference/dockerfile/. */
#include "sim/project/init/dockerfile.h"

#include "sim/os/buffer.h"
#include "sim/os/words.h"
#include "sim/project/init/shell.h"

#include <jansson.h>

#include <string.h>
#include <strings.h>

#define INSTRUCTIONS_MAX 1000u

struct stage {
    const char *name;
    struct dockerfile image;
    bool has_own_command;
};

struct reading {
    struct text_pool *texts;
    struct buffer stages; /* struct stage */
    const struct project_variable *arguments;
    const struct project_variable *given; /* arguments of the build */
    const char *const *copied;
    const char *runs;
};

/* Joins continued lines, and drops comments. Empty at the end. */
static const char *take_instruction(struct text_pool *texts, struct bytes *rest)
{
    struct buffer joined = {0};
    for (bool goes_on = true; goes_on && rest->size > 0;) {
        struct bytes line = words_trim(words_split(rest, '\n'));
        if (line.size > 0 && line.data[0] != '#') {
            goes_on = line.data[line.size - 1] == '\\';
            line.size -= goes_on ? 1 : 0;
            buffer_append(&joined, line);
            buffer_append(&joined, BYTES_LITERAL(" "));
        }
    }
    const char *instruction = text_copy(texts, buffer_bytes(&joined));
    buffer_fini(&joined);
    return instruction;
}

/* Takes the here-documents of an instruction off the lines that follow it, which are no instructions. */
static const char *
take_documents(struct text_pool *texts, const char *instruction, struct bytes *rest)
{
    struct source marks = {texts, "", instruction};
    const struct bytes start = *rest;
    const char *end = source_has(&marks, "^(RUN|COPY|ADD|run|copy|add) ") ? "" : NULL;
    while (end != NULL && (end = source_take(&marks, "[^<]<<-?[\"']?(" IDENTIFIER ")")) != NULL) {
        while (rest->size > 0 && !words_equal(words_trim(words_split(rest, '\n')), end)) {
        }
    }
    return text_copy(texts, (struct bytes){start.data, start.size - rest->size});
}

/* NULL unless the text is a JSON array of strings. */
static const char *const *exec_form(struct text_pool *texts, const char *text)
{
    json_t *json = json_loads(text, JSON_DISABLE_EOF_CHECK, NULL);
    const char **words = text_memory(texts, json_array_size(json) + 1, sizeof(*words));
    bool is_list = json_is_array(json);
    for (size_t i = 0; is_list && i < json_array_size(json); i++) {
        const char *word = json_string_value(json_array_get(json, i));
        is_list = word != NULL;
        words[i] = is_list ? text_format(texts, "%s", word) : NULL;
    }
    json_decref(json);
    return is_list ? words : NULL;
}

static const char *const *command_of(struct text_pool *texts, const char *text)
{
    const char *const *words = exec_form(texts, text);
    return words != NULL ? words : argv_copy(texts, ARGV("sh", "-c", text));
}

static struct stage *stage_of(struct reading *reading)
{
    return BUFFER_AT(
        &reading->stages, struct stage, BUFFER_COUNT(&reading->stages, struct stage) - 1);
}

static struct dockerfile *image_of(struct reading *reading)
{
    return &stage_of(reading)->image;
}

static const struct project_variable *known_variables(struct reading *reading)
{
    return variables_join(reading->texts,
                          variables_join(reading->texts, reading->arguments, reading->given),
                          image_of(reading)->variables);
}

/* Without the flags that come first, such as --from=build. */
static const char *const *operands_of(struct reading *reading, const char *text)
{
    const char *const *words = exec_form(reading->texts, text);
    if (words == NULL) {
        words = shell_next(&(struct shell){
            .texts = reading->texts, .text = text, .variables = known_variables(reading)});
    }
    while (words != NULL && words[0] != NULL && strncmp(words[0], "--", 2) == 0) {
        words++;
    }
    return words != NULL ? words : argv_copy(reading->texts, ARGV_NONE);
}

static void begin_stage(struct reading *reading, const char *const *words)
{
    const char *const *none = words + argv_count(words);
    struct stage stage = {.name = argv_count(words) == 3 ? words[2] : "",
                          .image = {.entry_point = none, .command = none}};
    for (uint32_t i = 0; words[0] != NULL && i < BUFFER_COUNT(&reading->stages, struct stage);
         i++) {
        const struct stage *earlier = BUFFER_AT(&reading->stages, struct stage, i);
        stage.image = strcasecmp(earlier->name, words[0]) == 0 ? earlier->image : stage.image;
    }
    *BUFFER_ADD(&reading->stages, struct stage) = stage;
}

/* In the older form, all that follows the name is its value. */
static void set_variables(struct reading *reading, const char *const *words)
{
    const struct project_variable **variables = &image_of(reading)->variables;
    const char *older = words[0] != NULL && strchr(words[0], '=') == NULL ? "" : NULL;
    for (const char *const *word = words; *word != NULL; word++) {
        const char *gap = word == words ? "" : word == words + 1 ? "=" : " ";
        older = older == NULL ? NULL : text_format(reading->texts, "%s%s%s", older, gap, *word);
        (void)shell_assign(reading->texts, older != NULL ? older : *word, variables);
    }
}

static void obey(struct reading *reading, const char *name, const char *text, const char *documents)
{
    struct text_pool *texts = reading->texts;
    const char *const *words = operands_of(reading, text);
    if (strcasecmp(name, "FROM") == 0) {
        begin_stage(reading, words);
    } else if (strcasecmp(name, "ENV") == 0) {
        set_variables(reading, words);
    } else if (strcasecmp(name, "ARG") == 0 && words[0] != NULL) {
        (void)shell_assign(texts, words[0], &reading->arguments);
    } else if (strcasecmp(name, "CMD") == 0) {
        image_of(reading)->command = command_of(texts, text);
        stage_of(reading)->has_own_command = true;
    } else if (strcasecmp(name, "ENTRYPOINT") == 0) {
        struct dockerfile *image = image_of(reading);
        image->entry_point = command_of(texts, text);
        /* It removes an inherited CMD. */
        image->command += stage_of(reading)->has_own_command ? 0 : argv_count(image->command);
    } else if (strcasecmp(name, "RUN") == 0) {
        reading->runs = text_format(texts,
                                    "%s%s\n%s",
                                    reading->runs,
                                    shell_expand(texts, known_variables(reading), text),
                                    documents);
    } else if ((strcasecmp(name, "COPY") == 0 || strcasecmp(name, "ADD") == 0) &&
               strstr(text, "--from") == NULL && argv_count(words) >= 2) {
        reading->copied = argv_join(texts, ARGV(words[0]), reading->copied);
    }
}

struct dockerfile dockerfile_parse(struct text_pool *texts,
                                   const char *text,
                                   const char *target,
                                   const struct project_variable *arguments)
{
    const char *const *none = argv_copy(texts, ARGV_NONE);
    struct reading reading = {.texts = texts, .given = arguments, .copied = none, .runs = ""};
    begin_stage(&reading, none);
    struct bytes rest = bytes_of_text(text);
    for (uint32_t i = 0; i < INSTRUCTIONS_MAX && rest.size > 0; i++) {
        const char *instruction = take_instruction(texts, &rest);
        const size_t size = strcspn(instruction, " \t");
        obey(&reading,
             text_format(texts, "%.*s", (int)size, instruction),
             instruction + size + strspn(instruction + size, " \t"),
             take_documents(texts, instruction, &rest));
    }
    struct dockerfile image = *image_of(&reading);
    bool has_target = target[0] == '\0';
    for (uint32_t i = 0; i < BUFFER_COUNT(&reading.stages, struct stage) && !has_target; i++) {
        const struct stage *stage = BUFFER_AT(&reading.stages, struct stage, i);
        has_target = strcasecmp(stage->name, target) == 0;
        image = has_target ? stage->image : image;
    }
    if (!has_target) {
        image.doubt_or_null = text_format(texts, "its Dockerfile has no stage %s", target);
    } else if (rest.size > 0 || text_has(texts, text, "^# *escape *= *`")) {
        image.doubt_or_null = "its Dockerfile is too long, or has another escape character";
    }
    image.copied = reading.copied;
    image.runs = reading.runs;
    buffer_fini(&reading.stages);
    return image;
}
