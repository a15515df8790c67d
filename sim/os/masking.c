#define _GNU_SOURCE /* NOLINT(bugprone-reserved-identifier,readability-identifier-naming): fopencookie */
#include "sim/os/masking.h"

#include "sim/os/buffer.h"
#include "sim/os/credentials.h"
#include "sim/os/words.h"
#include "sinks/base/base64.h"

#include <ctype.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define MASK          "***"
#define MASK_SIZE     (sizeof MASK - 1)
#define PART_SIZE_MIN 6u  /* less of a secret could be any text */
#define WORD_SIZE_MAX 15u /* of a secret that could be an ordinary word or number */
#define LINE_SIZE     ((size_t)1 << 20)
#define NO_SECRETS    "true false none null yes off True False None"
/* A commit or a resource may look as random as a key. */
#define PUBLIC_ENDINGS "ID SHA COMMIT HASH REF VERSION NAME PATH DIR TABLE BUCKET TOPIC DATASET"

struct secret {
    struct bytes text;
    bool is_word;
};

struct known_secrets {
    struct text_pool texts;
    struct buffer secrets; /* of struct secret */
    bool is_first[UCHAR_MAX + 1];
};

/* NOLINTNEXTLINE(cppcoreguidelines-avoid-non-const-global-variables): a fact about the process */
static struct known_secrets known;

/* --- learning ------------------------------------------------------------------------------------ */

static void keep(struct bytes text, bool is_word)
{
    for (uint32_t i = 0; i < BUFFER_COUNT(&known.secrets, struct secret); i++) {
        if (bytes_equal(BUFFER_AT(&known.secrets, struct secret, i)->text, text)) {
            return;
        }
    }
    *BUFFER_ADD(&known.secrets, struct secret) =
        (struct secret){{(const uint8_t *)text_copy(&known.texts, text), text.size}, is_word};
    known.is_first[text.data[0]] = true;
}

/* Replacing the name of the current folder would break each path. */
static bool could_be_ordinary(struct bytes text)
{
    char folder[PATH_MAX] = "";
    bool is_word = true;
    bool is_number = true;
    for (size_t i = 0; i < text.size; i++) {
        is_word &= islower(text.data[i]) || text.data[i] == '_' || text.data[i] == '-';
        is_number &= isdigit(text.data[i]) != 0;
    }
    return text.size < PART_SIZE_MIN || (text.size <= WORD_SIZE_MAX && (is_word || is_number)) ||
           (getcwd(folder, sizeof folder) != NULL &&
            memmem(folder, strlen(folder), text.data, text.size) != NULL);
}

/* Inside a longer text, a secret may begin at each of the three bytes of a group of Base64. Only the digits
 * that depend on nothing else are kept. */
static void keep_encoded(struct bytes text)
{
    uint8_t *shifted = memory_take(text.size + 2);
    uint8_t *encoded = memory_take(2 * text.size + base64_size(2) + 1);
    for (size_t shift = 0; shift < 3; shift++) {
        memcpy(shifted + shift, text.data, text.size);
        (void)base64_encode((struct bytes){shifted, shift + text.size}, encoded);
        const size_t first = (shift * 8 + 5) / 6;
        keep((struct bytes){encoded + first, (shift + text.size) * 8 / 6 - first}, false);
    }
    for (size_t i = 0; i < text.size; i++) {
        (void)snprintf((char *)encoded + 2 * i, 3, "%02x", text.data[i]);
    }
    keep((struct bytes){encoded, 2 * text.size}, false);
    free(encoded);
    free(shifted);
}

static void add_whole(struct bytes text)
{
    text = words_trim(text);
    if (text.size < MASK_SIZE || words_contain(NO_SECRETS " " MASK, text)) {
        return;
    }
    const bool is_word = could_be_ordinary(text);
    keep(text, is_word);
    if (!is_word) {
        keep_encoded(text);
    }
}

/* The byte that an escape of `digits` hexadecimal digits at the start of a text stands for, or -1. */
static int escaped_byte(struct bytes text, const char *prefix, size_t digits)
{
    char number[sizeof "ffff"] = "";
    if (!words_skip(&text, prefix) || text.size < digits) {
        return -1;
    }
    memcpy(number, text.data, digits);
    return strspn(number, "0123456789abcdefABCDEF") == digits ? (int)strtol(number, NULL, 16) : -1;
}

/* A program decodes the password of a URL before it uses it. */
static void add_decoded(struct bytes text)
{
    uint8_t *decoded = memory_take(text.size + 1);
    size_t size = 0;
    for (size_t at = 0; at < text.size; at++) {
        const int byte = escaped_byte((struct bytes){text.data + at, text.size - at}, "%", 2);
        decoded[size++] = byte < 0 ? text.data[at] : (uint8_t)byte;
        at += byte < 0 ? 0 : 2;
    }
    add_whole((struct bytes){decoded, size});
    free(decoded);
}

/* Logs break and join lines, so each long line of a key counts by itself. JSON has them as \n. */
static void add_lines(struct bytes text)
{
    add_whole(text);
    size_t start = 0;
    for (size_t at = 0; at <= text.size; at++) {
        const bool is_escape = at + 1 < text.size && memcmp(text.data + at, "\\n", 2) == 0;
        if (at == text.size || text.data[at] == '\n' || is_escape) {
            const struct bytes line = words_trim((struct bytes){text.data + start, at - start});
            if (line.size > WORD_SIZE_MAX) {
                add_whole(line);
            }
            at += is_escape;
            start = at + 1;
        }
    }
}

static struct bytes credential_at(struct bytes text, size_t at)
{
    const struct bytes marked = credential_marked_at(text, at);
    return marked.size > 0 ? marked : credential_assigned_at(text, at);
}

void masking_add_within(struct bytes text)
{
    for (size_t at = 0; at < text.size; at++) {
        const struct bytes found = credential_at(text, at);
        if (found.size > 0) {
            add_lines(found);
            add_decoded(found);
        }
    }
}

void masking_add(struct bytes secret)
{
    add_lines(secret);
    masking_add_within(secret);
}

static bool is_public(struct bytes name)
{
    struct bytes last = name;
    while (name.size > 0) {
        last = words_split(&name, '_');
    }
    return words_contain(PUBLIC_ENDINGS, last);
}

/* The path of a file with secrets is none itself. */
static void add_setting(struct bytes name, const char *value)
{
    const struct bytes text = bytes_of_text(value);
    if (access(value, F_OK) == 0) {
        return;
    }
    if (credential_is_named(name, text)) {
        masking_add(text);
    }
    masking_add_within(text);
    for (size_t at = 0; at < text.size && value[0] != '/' && !is_public(name); at++) {
        add_whole(credential_random_at(text, at));
    }
}

void masking_add_environment(void)
{
    for (char **setting = environ; *setting != NULL; setting++) {
        const size_t size = strcspn(*setting, "=");
        add_setting((struct bytes){(const uint8_t *)*setting, size},
                    *setting + size + ((*setting)[size] == '='));
    }
}

/* The name of the argument words[index], as in NAME=VALUE or -NAME VALUE, and its value. */
static const char *split_argument(const char *const *words, size_t index, struct bytes *name)
{
    const char *word = words[index];
    const bool follows_flag =
        index > 0 && words[index - 1][0] == '-' && strchr(words[index - 1], '=') == NULL;
    *name = bytes_of_text(follows_flag && word[0] != '-' ? words[index - 1] : "");
    const size_t size = strcspn(word, "=:/ ");
    if (word[size] != '=' || credential_is_named(*name, bytes_of_text(word))) {
        return word;
    }
    *name = (struct bytes){(const uint8_t *)word, size};
    return word + size + 1;
}

void masking_add_arguments(const char *const *words, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        struct bytes name;
        const char *value = split_argument(words, i, &name);
        add_setting(name, value);
    }
}

/* --- finding ------------------------------------------------------------------------------------- */

/* How many bytes at the start of a text stand for the byte; 0 if none do. Only a byte that is no letter or
 * digit is ever escaped: for a URL, JSON, Python, HTML, Markdown or a shell. */
static size_t spelling_size(struct bytes text, uint8_t byte)
{
    static const struct {
        uint8_t byte;
        const char *spelling;
    } others[] = {{'&', "&amp;"},
                  {'<', "&lt;"},
                  {'>', "&gt;"},
                  {'"', "&quot;"},
                  {'\'', "&apos;"},
                  {'\'', "&#39;"},
                  {'\'', "'\\''"},
                  {'\\', "\\\\"},
                  {'%', "%25"},
                  {'\n', "\\n"},
                  {' ', "+"},
                  {'+', "-"},
                  {'/', "_"}};
    if (text.size == 0 || isalnum(byte)) {
        return text.size > 0 && text.data[0] == byte;
    }
    for (size_t i = 0; i < ARRAY_COUNT(others); i++) {
        struct bytes rest = text;
        if (others[i].byte == byte && words_skip(&rest, others[i].spelling)) {
            return text.size - rest.size;
        }
    }
    size_t slashes = 0;
    while (byte != '\\' && slashes + 1 < text.size && text.data[slashes] == '\\') {
        slashes++;
    }
    return text.data[slashes] == byte             ? slashes + 1
           : escaped_byte(text, "%", 2) == byte   ? strlen("%ff")
           : escaped_byte(text, "\\x", 2) == byte ? strlen("\\xff")
           : escaped_byte(text, "\\u", 4) == byte ? strlen("\\uffff")
                                                  : 0;
}

/* Whether the byte joins a word to a longer name or a path. `beyond` is the next one on that side. */
static bool joins(struct bytes text, size_t at, size_t beyond)
{
    return at < text.size &&
           (isalnum(text.data[at]) || text.data[at] == '_' || text.data[at] == '/' ||
            (text.data[at] == '.' && beyond < text.size && isalnum(text.data[beyond])));
}

/* The size of the secret at text.data[at], without its first `skipped` bytes; or 0. */
static size_t match_size(struct bytes text, size_t at, const struct secret *secret, size_t skipped)
{
    struct bytes rest = {text.data + at, text.size - at};
    size_t next = skipped;
    for (; next < secret->text.size; next++) {
        const size_t size = spelling_size(rest, secret->text.data[next]);
        if (size == 0) {
            break;
        }
        rest = (struct bytes){rest.data + size, rest.size - size};
    }
    const size_t end = text.size - rest.size;
    if (secret->is_word) {
        const bool stands_alone = !joins(text, at - 1, at - 2) && !joins(text, end, end + 1);
        return next == secret->text.size && skipped == 0 && stands_alone ? end - at : 0;
    }
    const bool ends =
        next == secret->text.size || words_skip(&rest, "...") || words_skip(&rest, " ...");
    return ends && next - skipped >= PART_SIZE_MIN ? end - at : 0;
}

enum reach {
    REACH_KNOWN = 0, /* the secrets that were learned, without ordinary words */
    REACH_REPORT,    /* also the passwords of all URLs, and tokens in headers */
    REACH_OUTPUT,    /* also ordinary words, and values after a name such as "password" */
};

/* A message such as "invalid token: expired" has no secret. */
static bool looks_generated(struct bytes value)
{
    bool has_digit = false;
    for (size_t i = 0; i < value.size; i++) {
        has_digit |= isdigit(value.data[i]) != 0;
    }
    return has_digit && !could_be_ordinary(value);
}

/* The size of the longest secret that begins there, or 0. */
static size_t secret_size_at(struct bytes text, size_t at, enum reach reach)
{
    size_t size = reach >= REACH_REPORT ? credential_marked_at(text, at).size : 0;
    if (reach == REACH_OUTPUT && size == 0) {
        const struct bytes value = credential_assigned_at(text, at);
        size = looks_generated(value) ? value.size : 0;
    }
    /* The start of a text may have been cut off, and that of a secret with it. */
    const bool follows_cut =
        at >= 3 ? memcmp(text.data + at - 3, "...", 3) == 0 : at == 0 && reach == REACH_OUTPUT;
    const bool may_begin = follows_cut || known.is_first[text.data[at]] || ispunct(text.data[at]);
    for (uint32_t i = 0; may_begin && i < BUFFER_COUNT(&known.secrets, struct secret); i++) {
        const struct secret *secret = BUFFER_AT(&known.secrets, struct secret, i);
        const size_t starts = secret->is_word && reach != REACH_OUTPUT ? 0
                              : follows_cut                            ? secret->text.size
                                                                       : 1;
        for (size_t skipped = 0; skipped < starts; skipped++) {
            const size_t matched = match_size(text, at, secret, skipped);
            size = matched > size ? matched : size;
        }
    }
    return size;
}

/* --- replacing ----------------------------------------------------------------------------------- */

/* Returns the size of the result, which is never larger: a very short password gets fewer stars. */
static size_t replace(struct bytes text, enum reach reach, uint8_t *result)
{
    size_t size = 0;
    for (size_t at = 0; at < text.size;) {
        const size_t secret = secret_size_at(text, at, reach);
        const size_t stars = secret < MASK_SIZE ? secret : MASK_SIZE;
        result[size] = text.data[at];
        memcpy(result + size, MASK, stars);
        size += secret == 0 ? 1 : stars;
        at += secret == 0 ? 1 : secret;
    }
    return size;
}

size_t masking_output(uint8_t *text, size_t size)
{
    uint8_t *masked = memory_take(size + 1);
    const size_t left = replace((struct bytes){text, size}, REACH_OUTPUT, masked);
    memcpy(text, masked, left);
    free(masked);
    return left;
}

const char *masking_text(struct text_pool *pool, const char *text)
{
    uint8_t *masked = text_memory(pool, strlen(text) + 1, 1);
    (void)replace(bytes_of_text(text), REACH_REPORT, masked);
    return (const char *)masked;
}

bool masking_overwrite(uint8_t *data, size_t size)
{
    bool has_secret = false;
    for (size_t at = 0; at < size; at++) {
        const size_t secret = secret_size_at((struct bytes){data, size}, at, REACH_KNOWN);
        memset(data + at, 'x', secret);
        has_secret |= secret > 0;
    }
    return has_secret;
}

/* A variable with this value, as a shell takes it, or NULL. */
static const char *variable_or_null(struct text_pool *pool, const char *value)
{
    static const char plain[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZ_abcdefghijklmnopqrstuvwxyz0123456789";
    for (char **setting = environ; *setting != NULL; setting++) {
        const size_t size = strspn(*setting, plain);
        if ((*setting)[size] == '=' && strcmp(*setting + size + 1, value) == 0) {
            return text_format(pool, "\"${%.*s}\"", (int)size, *setting);
        }
    }
    return NULL;
}

/* An ordinary word goes only after a secret's name, so --password shop leaves --table shop alone. */
static const char *masked_value(struct text_pool *pool, struct bytes name, const char *value)
{
    const struct bytes text = bytes_of_text(value);
    if (text.size > 0 && credential_is_named(name, text) && access(value, F_OK) != 0 &&
        !words_contain(NO_SECRETS, text)) {
        return MASK;
    }
    const char *masked = masking_text(pool, value);
    for (size_t at = 0; masked[at] != '\0'; at++) {
        const size_t size = credential_assigned_at(bytes_of_text(masked), at).size;
        if (size > 0) {
            masked = text_format(pool, "%.*s" MASK "%s", (int)at, masked, masked + at + size);
        }
    }
    return masked;
}

const char *masking_arguments(struct text_pool *pool, const char *const *words, size_t count)
{
    const char *text = "";
    for (size_t i = 0; i < count; i++) {
        struct bytes name;
        const char *value = split_argument(words, i, &name);
        const char *start = text_format(pool, "%.*s", (int)(value - words[i]), words[i]);
        const char *masked = masked_value(pool, name, value);
        const char *variable = strcmp(masked, value) == 0 ? NULL : variable_or_null(pool, value);
        const char *quoted = text_format(pool, "%s%s", start, variable == NULL ? masked : "");
        text =
            text_format(pool,
                        "%s %s%s",
                        text,
                        variable != NULL && start[0] == '\0' ? "" : text_shell_word(pool, quoted),
                        variable == NULL ? "" : variable);
    }
    return text;
}

/* --- streams ------------------------------------------------------------------------------------- */

struct filter {
    FILE *target;
    bool is_eager; /* it passes each line on at once */
    char line[LINE_SIZE];
};

static ssize_t write_masked(void *context, const char *text, size_t size)
{
    const struct filter *filter = context;
    uint8_t *masked = memory_take(size + 1);
    const size_t left = replace((struct bytes){(const uint8_t *)text, size}, REACH_REPORT, masked);
    const bool is_written = fwrite(masked, 1, left, filter->target) == left &&
                            (!filter->is_eager || fflush(filter->target) == 0);
    free(masked);
    return is_written ? (ssize_t)size : 0;
}

static int close_masked(void *context)
{
    struct filter *filter = context;
    const int result = fclose(filter->target);
    free(filter);
    return result;
}

static FILE *open_filter(FILE *target, bool is_eager)
{
    struct filter *filter = memory_resize(NULL, sizeof *filter);
    filter->target = target;
    filter->is_eager = is_eager;
    FILE *stream = fopencookie(
        filter, "w", (cookie_io_functions_t){.write = write_masked, .close = close_masked});
    CHECK(stream != NULL);
    CHECK(setvbuf(stream, filter->line, _IOLBF, sizeof filter->line) == 0);
    return stream;
}

FILE *masking_stream(FILE *target_or_null)
{
    return target_or_null == NULL ? NULL : open_filter(target_or_null, false);
}

/* The GNU C Library documents these two as variables that may be assigned. */
void masking_cover_standard_streams(void)
{
    stdout = open_filter(stdout, true);
    stderr = open_filter(stderr, true);
}
