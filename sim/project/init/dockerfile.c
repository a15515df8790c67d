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
};

struct reading {
    struct text_pool *texts;
    struct buffer stages; /* struct stage */
    const struct project_variable *arguments;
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
    return words != NULL ? words : argv_join(texts, ARGV("sh", "-c", text), ARGV_NONE);
}

static struct dockerfile *image_of(struct reading *reading)
{
    const uint32_t count = BUFFER_COUNT(&reading->stages, struct stage);
    return &BUFFER_AT(&reading->stages, struct stage, count - 1)->image;
}

static const struct project_variable *known_variables(struct reading *reading)
{
    return variables_join(reading->texts, reading->arguments, image_of(reading)->variables);
}

/* Without the flags that come first, such as --from=build. */
static const char *const *operands_of(struct reading *reading, const char *text)
{
    const char *const *words = exec_form(reading->texts, text);
    if (words == NULL) {
        words = shell_next(&(struct shell){reading->texts, text, known_variables(reading), NULL});
    }
    while (words != NULL && words[0] != NULL && strncmp(words[0], "--", 2) == 0) {
        words++;
    }
    return words != NULL ? words : argv_join(reading->texts, ARGV_NONE, ARGV_NONE);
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

static void set_variables(struct reading *reading, const char *const *words)
{
    const struct project_variable **variables = &image_of(reading)->variables;
    if (words[0] != NULL && strchr(words[0], '=') == NULL) {
        const char *value = "";
        for (const char *const *word = words + 1; *word != NULL; word++) {
            value =
                text_format(reading->texts, "%s%s%s", value, word == words + 1 ? "" : " ", *word);
        }
        (void)shell_assign(
            reading->texts, text_format(reading->texts, "%s=%s", words[0], value), variables);
        return;
    }
    for (; *words != NULL; words++) {
        (void)shell_assign(reading->texts, *words, variables);
    }
}

static void obey(struct reading *reading, const char *name, const char *text)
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
    } else if (strcasecmp(name, "ENTRYPOINT") == 0) {
        image_of(reading)->entry_point = command_of(texts, text);
    } else if (strcasecmp(name, "RUN") == 0) {
        reading->runs = text_format(
            texts, "%s%s\n", reading->runs, shell_expand(texts, known_variables(reading), text));
    } else if ((strcasecmp(name, "COPY") == 0 || strcasecmp(name, "ADD") == 0) &&
               strstr(text, "--from") == NULL && argv_count(words) >= 2) {
        reading->copied = argv_join(texts, ARGV(words[0]), reading->copied);
    }
}

struct dockerfile dockerfile_parse(struct text_pool *texts, const char *text)
{
    const char *const *none = argv_join(texts, ARGV_NONE, ARGV_NONE);
    struct reading reading = {.texts = texts, .copied = none, .runs = ""};
    begin_stage(&reading, none);
    struct bytes rest = bytes_of_text(text);
    for (uint32_t i = 0; i < INSTRUCTIONS_MAX && rest.size > 0; i++) {
        const char *instruction = take_instruction(texts, &rest);
        const size_t size = strcspn(instruction, " \t");
        obey(&reading,
             text_format(texts, "%.*s", (int)size, instruction),
             instruction + size + strspn(instruction + size, " \t"));
    }
    struct dockerfile image = *image_of(&reading);
    for (uint32_t i = BUFFER_COUNT(&reading.stages, struct stage);
         i > 0 && image.command[0] == NULL && image.entry_point[0] == NULL;
         i--) {
        image = BUFFER_AT(&reading.stages, struct stage, i - 1)->image;
    }
    image.copied = reading.copied;
    image.runs = reading.runs;
    buffer_fini(&reading.stages);
    return image;
}
