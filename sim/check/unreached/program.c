#include "sim/check/unreached/program.h"

#include "sim/os/words.h"

#include <ctype.h>
#include <string.h>

#define NAME_SIZE  128u
#define ROUNDS_MAX 8u /* of calls or assignments that lead to each other */

enum function_bit : uint8_t {
    FUNCTION_EXISTS = 1,
    FUNCTION_RAN = 2,
    FUNCTION_REQUESTS = 4,
    FUNCTION_WRITES = 8,
    FUNCTION_SCANS = 16,
};

/* Calls of clients, in lower case and without underscores. */
static const char client_calls[] =
    "appendrows applybulk bulkwrite createtask deletemany deleteobject deleteone exec execcontext "
    "execute executebatch executemany executeupdate fetch hincrby hset incr incrby insertall "
    "insertmany insertone insertorupdate insertrows insertrowsjson loadtablefromfile "
    "loadtablefromjson loadtablefromuri lpush mutate mutaterow mutaterows patch persist post "
    "postform produce producesync publish publishmessage putobject query replaceone request rpush "
    "sadd save send sendandwait sendasync sendbatch sendmail sendmessage sendmessages setex "
    "updatemany updateone upload uploadfile uploadfromfile uploadfromfilename uploadfromstring "
    "upsert urlopen writemessages xadd zadd";
/* Lists and maps have these too. */
static const char common_calls[] =
    "add apply collect create delete do insert merge output put set update write";
/* They answer a push, or print. */
static const char local_receivers[] =
    "console log logger logging reply res resp response stderr stdout w wfile";
static const char container_types[] =
    "ArrayList ConcurrentHashMap Counter HashMap HashSet LinkedHashMap Map ObjectNode Set "
    "StringBuilder TreeMap createObjectNode defaultdict deque dict list make set";
static const char decoding_calls[] =
    "Unmarshal decode fromJson json loads parse readTree readValue split";
static const char control_words[] =
    "case catch do elif else except finally for if match return switch synchronized try while with";

/* --- sets of names ----------------------------------------------------------------------------- */

struct name {
    char text[NAME_SIZE];
};

/* "order_id", "orderId" and "OrderID" are one name. Python's __name__ is not "name". */
static struct name plain_name(struct bytes word)
{
    struct name name = {""};
    struct bytes rest = word;
    if (words_skip(&rest, "__")) {
        return name;
    }
    for (size_t i = 0, size = 0; i < word.size && size + 1 < NAME_SIZE; i++) {
        name.text[size] = word.data[i] == '_' ? '\0' : (char)tolower(word.data[i]);
        size += word.data[i] != '_';
    }
    return name;
}

static json_int_t bits_of(const json_t *set, struct bytes name)
{
    return name.size == 0
               ? 0
               : json_integer_value(json_object_getn(set, (const char *)name.data, name.size));
}

/* Returns whether that is news. */
static bool add(json_t *set, struct bytes name, json_int_t bits)
{
    const json_int_t before = bits_of(set, name);
    return name.size > 0 && (before | bits) != before &&
           json_object_setn_new_nocheck(
               set, (const char *)name.data, name.size, json_integer(before | bits)) == 0;
}

void program_init(struct program *program)
{
    json_t **const sets[] = {&program->fields,
                             &program->values,
                             &program->functions,
                             &program->containers,
                             &program->messages,
                             &program->parts,
                             &program->results};
    for (size_t i = 0; i < ARRAY_COUNT(sets); i++) {
        *sets[i] = json_object();
    }
    program_add_field(program, "attributes", (struct bytes){0});
}

void program_fini(struct program *program)
{
    json_t *const sets[] = {program->fields,
                            program->values,
                            program->functions,
                            program->containers,
                            program->messages,
                            program->parts,
                            program->results};
    for (size_t i = 0; i < ARRAY_COUNT(sets); i++) {
        json_decref(sets[i]);
    }
}

void program_add_field(struct program *program, const char *name, struct bytes value)
{
    for (struct bytes rest = bytes_of_text(name); rest.size > 0;) {
        struct bytes step = words_split(&rest, '.');
        (void)add(program->fields, bytes_of_text(plain_name(words_split(&step, '[')).text), 1);
    }
    (void)add(program->values, value, 1);
}

/* --- functions --------------------------------------------------------------------------------- */

static bool is_word(const struct statement *statement, int64_t index)
{
    return statement_token(statement, index).kind == TOKEN_WORD;
}

static bool is_call(const struct statement *statement, int64_t index)
{
    return is_word(statement, index) && statement_has_at(statement, index + 1, "(");
}

/* The index of the first `=` outside brackets that is no comparison, or of `in`, `of` or `:` in a loop; or 0. */
static int64_t assignment_of(const struct statement *statement)
{
    const bool is_loop = statement_begins_with(statement, "for async");
    int64_t depth = 0;
    for (int64_t i = 0; i < statement->token_count; i++) {
        depth += statement_has_at(statement, i, "( [") - statement_has_at(statement, i, ") ]");
        const bool is_plain = statement_has_at(statement, i, "=") &&
                              !statement_has_at(statement, i + 1, "= >") &&
                              !statement_has_at(statement, i - 1, "= ! < >");
        if ((is_plain && (depth == 0 || statement_has_at(statement, i - 1, ":"))) ||
            (is_loop && i + 1 < statement->token_count &&
             !statement_has_at(statement, i + 1, "=") &&
             statement_has_at(statement, i, "in of :"))) {
            return i;
        }
    }
    return 0;
}

static bool has_arrow(const struct statement *statement)
{
    bool has = statement_has(statement, "func function");
    for (int64_t i = 0; i < statement->token_count; i++) {
        has |= statement_has_at(statement, i, "= -") && statement_has_at(statement, i + 1, ">");
    }
    return has;
}

struct bytes program_function_of(const struct statement *statement)
{
    if (statement_begins_with(statement, control_words)) {
        return (struct bytes){0};
    }
    const bool opens_block = statement_has_at(statement, statement->token_count - 1, "{");
    const int64_t sign = assignment_of(statement);
    if (sign > 0 && !statement_has(statement, "def")) {
        const bool is_function =
            has_arrow(statement) && statement_has_at(statement, sign + 1, "( async func function");
        const int64_t name = sign - (statement_has_at(statement, sign - 1, ":") ? 2 : 1);
        return is_function ? statement_token(statement, name).text : (struct bytes){0};
    }
    int64_t at = 0;
    while (at < statement->token_count &&
           (!is_call(statement, at) || statement_has_at(statement, at, "func function"))) {
        at++;
    }
    /* A call that takes a callback or an object has its bracket still open. */
    int64_t depth = 0;
    for (int64_t i = 0; i < statement->token_count; i++) {
        depth += statement_has_at(statement, i, "(") - statement_has_at(statement, i, ")");
    }
    const bool is_definition =
        statement_has_at(statement, at - 1, "def function") ||
        (opens_block && depth == 0 && !statement_has_at(statement, at - 1, ". new"));
    return is_definition ? statement_token(statement, at).text : (struct bytes){0};
}

/* A variable's name with that of the outermost function around it, which its callbacks share. */
static struct bytes
local_name(const struct program *program, const struct statement *statement, struct bytes name)
{
    struct bytes function = BYTES_LITERAL("");
    for (auto at = statement->parent_or_null; at != NULL; at = at->parent_or_null) {
        function = program_function_of(at).size > 0 ? program_function_of(at) : function;
    }
    return bytes_of_text(text_format(
        program->texts, "%.*s %.*s", (int)function.size, function.data, (int)name.size, name.data));
}

/* --- requests ---------------------------------------------------------------------------------- */

static bool has_string(const struct statement *statement, const char *first_words)
{
    bool has = false;
    for (uint32_t i = 0; i < statement->token_count; i++) {
        struct bytes text = words_trim(statement->tokens[i].text);
        struct bytes line = words_split(&text, '\n');
        has |= statement->tokens[i].kind == TOKEN_STRING &&
               words_contain(first_words, words_split(&line, ' '));
    }
    return has;
}

static bool is_read(const struct statement *statement)
{
    return has_string(statement, "GET HEAD SELECT select");
}

/* A query without variables gives work of its own, as to the relay of an outbox. */
static bool is_scan(const struct program *program, const struct statement *statement)
{
    bool is = false;
    for (int64_t i = 0; i < statement->token_count; i++) {
        struct statement alone = {.tokens = &statement->tokens[i], .token_count = 1};
        const struct bytes name = statement->tokens[i].text;
        if (has_string(&alone, "SELECT select")) {
            is = memchr(name.data, '{', name.size) == NULL;
        } else if (is_call(statement, i)) {
            is |= (bits_of(program->functions, name) & FUNCTION_SCANS) != 0;
        } else if (is_word(statement, i) && islower(name.data[0]) &&
                   !statement_has_at(statement, i - 1, ".")) {
            is = false;
        }
    }
    return is;
}

static bool
is_client_call(const struct program *program, const struct statement *statement, int64_t at)
{
    const struct name name = plain_name(statement->tokens[at].text);
    const bool is_method = statement_has_at(statement, at - 1, ".");
    const struct bytes receiver = statement_token(statement, at - 2).text;
    if (statement_has_at(statement, at - 1, "new") ||
        (is_method && statement_has_at(statement, at - 2, local_receivers))) {
        return false;
    }
    if (words_contain(client_calls, bytes_of_text(name.text))) {
        /* Request(...) only builds one. */
        return !words_equal(statement->tokens[at].text, "Request");
    }
    return is_method && words_contain(common_calls, bytes_of_text(name.text)) &&
           bits_of(program->containers, receiver) == 0 &&
           bits_of(program->messages, receiver) == 0 && !statement_has(statement, "Collectors");
}

/* The first call that makes a request, or with FUNCTION_WRITES one that writes. */
static struct bytes
call_of(const struct program *program, const struct statement *statement, enum function_bit kind)
{
    const struct bytes defined = program_function_of(statement);
    for (int64_t i = 0; i < statement->token_count; i++) {
        const struct bytes name = statement->tokens[i].text;
        if (!is_call(statement, i) || name.data == defined.data) {
            continue;
        }
        const json_int_t own = bits_of(program->functions, name);
        const bool may_be_foreign = own == 0 || statement_has_at(statement, i - 1, ".");
        if ((own & kind) != 0 || (may_be_foreign && is_client_call(program, statement, i))) {
            return kind == FUNCTION_WRITES && is_read(statement) ? (struct bytes){0} : name;
        }
    }
    return (struct bytes){0};
}

struct bytes program_write_of(const struct program *program, const struct statement *statement)
{
    return call_of(program, statement, FUNCTION_WRITES);
}

bool program_is_unrun_writer(const struct program *program, struct bytes name)
{
    return (bits_of(program->functions, name) & (FUNCTION_WRITES | FUNCTION_RAN)) ==
           FUNCTION_WRITES;
}

static bool study_function(struct program *program, const struct statement *header)
{
    const struct bytes name = program_function_of(header);
    json_int_t bits = FUNCTION_EXISTS;
    for (auto at = header; name.size > 0 && at < header->end; at++) {
        /* A function of one line cannot be told from its definition. */
        const bool is_body = at > header || header->end == header + 1;
        bits |= is_body && at->state == STATEMENT_RAN ? FUNCTION_RAN : 0;
        bits |= statement_begins_with(at, "return") && is_scan(program, at) ? FUNCTION_SCANS : 0;
        bits |= call_of(program, at, FUNCTION_REQUESTS).size > 0 ? FUNCTION_REQUESTS : 0;
        bits |= call_of(program, at, FUNCTION_WRITES).size > 0 ? FUNCTION_WRITES : 0;
    }
    return add(program->functions, name, bits);
}

/* --- variables --------------------------------------------------------------------------------- */

/* The index of the variable from which this token reads a field of the samples; -1 if it reads none. */
static int64_t
receiver_of(const struct program *program, const struct statement *statement, int64_t at)
{
    const struct token token = statement->tokens[at];
    const struct name plain = plain_name(token.text);
    struct bytes name = bytes_of_text(plain.text);
    int64_t receiver = -1;
    if (token.kind == TOKEN_WORD && statement_has_at(statement, at - 1, ".")) {
        if (is_call(statement, at) && bits_of(program->fields, name) == 0) {
            (void)(words_skip(&name, "get") || words_skip(&name, "is"));
        }
        receiver = at - (statement_has_at(statement, at - 2, "?") ? 3 : 2);
    } else if (token.kind == TOKEN_STRING && statement_has_at(statement, at - 1, "[")) {
        receiver = at - 2;
    } else if (token.kind == TOKEN_STRING && statement_has_at(statement, at - 1, "(") &&
               statement_has_at(statement, at - 3, ".")) {
        receiver = at - 4;
    }
    const bool is_setting = statement_has_at(
        statement, receiver, "System args config env environ os self settings this");
    return bits_of(program->fields, name) != 0 && !is_setting ? receiver : -1;
}

static bool is_variable(const struct statement *statement, int64_t at)
{
    return is_word(statement, at) && !is_call(statement, at) &&
           !statement_has_at(statement, at - 1, ".");
}

static bool has_local(const struct program *program,
                      const struct statement *statement,
                      int64_t from,
                      const json_t *set)
{
    bool has = false;
    for (int64_t i = from; i < statement->token_count && !has; i++) {
        has = is_variable(statement, i) &&
              bits_of(set, local_name(program, statement, statement->tokens[i].text)) != 0;
    }
    return has;
}

/* A message that is only tested for null is not looked into, and a malformed one decides that test. */
static bool
reads_message(const struct program *program, const struct statement *statement, int64_t from)
{
    bool does = has_local(program, statement, from, program->parts);
    for (int64_t i = from; i < statement->token_count && !does; i++) {
        const struct bytes name = statement->tokens[i].text;
        const bool is_message = bits_of(program->messages, name) != 0;
        const bool is_argument = statement_has_at(statement, i - 1, "( ,") &&
                                 !statement_has_at(statement, i - 2, control_words) &&
                                 !statement_has_at(statement, i - 2, "for len");
        const bool is_opened = statement_has_at(statement, i + 1, ". [ ? instanceof") ||
                               (i > from && statement_has_at(statement, i - 1, "in match")) ||
                               is_argument;
        const bool is_field = bits_of(program->fields, bytes_of_text(plain_name(name).text)) != 0;
        does = receiver_of(program, statement, i) >= 0 ||
               (is_variable(statement, i) && (is_message ? is_opened : is_field));
    }
    return does;
}

static bool
uses_response(const struct program *program, const struct statement *statement, int64_t from)
{
    return call_of(program, statement, FUNCTION_REQUESTS).size > 0 ||
           has_local(program, statement, from, program->results);
}

/* Such a loop goes over neither a list in memory nor a response. */
static bool fetches_work(const struct program *program, const struct statement *loop, int64_t start)
{
    bool has_call = false;
    bool has_list = false;
    for (int64_t i = start; i < loop->token_count; i++) {
        has_call |= is_call(loop, i) && !statement_has_at(loop, i - 1, ".") &&
                    !statement_has_at(loop, i, "enumerate len list range reversed sorted zip");
        has_list |= is_variable(loop, i) && bits_of(program->containers, loop->tokens[i].text) != 0;
    }
    return has_call && !has_list;
}

bool program_tests_message(const struct program *program, const struct statement *statement)
{
    /* The variables of a loop say nothing about why it has no round. */
    const int64_t start =
        statement_begins_with(statement, "for") ? assignment_of(statement) + 1 : 0;
    const bool is_decided_by_input = reads_message(program, statement, start) ||
                                     (start > 1 && fetches_work(program, statement, start));
    return is_scan(program, statement) ||
           (is_decided_by_input && !uses_response(program, statement, start));
}

static bool study_assignment(struct program *program, const struct statement *statement)
{
    const int64_t sign = program_function_of(statement).size > 0 ? 0 : assignment_of(statement);
    const bool is_container =
        statement_has_at(statement, sign + 1, "{ [") ||
        (statement_has_at(
            statement, sign + 1 + statement_has_at(statement, sign + 1, "new"), container_types));
    const bool is_work = sign > 0 && is_scan(program, statement);
    const bool is_result = sign > 0 && !is_work && uses_response(program, statement, sign + 1);
    const bool is_part =
        sign > 0 && !is_result && (is_work || reads_message(program, statement, sign + 1));
    const bool is_decoded =
        !is_result && statement->parent_or_null != NULL && statement_has(statement, decoding_calls);
    bool has_news = false;
    for (int64_t i = 0; i < sign; i++) {
        const struct bytes name = statement->tokens[i].text;
        const bool is_target = is_word(statement, i) &&
                               !statement_has_at(statement, i, "err error ok") &&
                               !statement_has_at(statement, i - 1, "[") &&
                               (i + 1 == sign || statement_has_at(statement, i + 1, ", : } )"));
        if (is_target) {
            has_news |= is_container && add(program->containers, name, 1);
            has_news |= is_result && add(program->results, local_name(program, statement, name), 1);
            has_news |= is_decoded && add(program->messages, name, 1);
            has_news |= is_part && bits_of(program->messages, name) == 0 &&
                        add(program->parts, local_name(program, statement, name), 1);
        }
    }
    return has_news;
}

static bool study_field_reads(struct program *program, const struct statement *statement)
{
    bool has_news = false;
    for (int64_t i = 0; i < statement->token_count; i++) {
        const int64_t receiver = receiver_of(program, statement, i);
        has_news |= is_variable(statement, receiver) &&
                    add(program->messages, statement->tokens[receiver].text, 1);
    }
    return has_news;
}

bool program_names_value(const struct program *program, const struct statement *statement)
{
    bool does = false;
    for (int64_t i = 0; i < statement->token_count; i++) {
        const bool is_key = is_word(statement, i) && statement_has_at(statement, i + 1, ": , }") &&
                            !statement_has_at(statement, i - 1, ": (");
        does |= (is_key || statement->tokens[i].kind == TOKEN_STRING) &&
                bits_of(program->values, statement->tokens[i].text) != 0;
    }
    return does;
}

static void repeat(struct program *program, bool study(struct program *, const struct statement *))
{
    bool has_news = true;
    for (uint32_t round = 0; has_news && round < ROUNDS_MAX; round++) {
        has_news = false;
        for (auto file = program->files; file < program->files + program->file_count; file++) {
            for (uint32_t i = 0; i < file->statements.count; i++) {
                has_news |= study(program, &file->statements.items[i]);
            }
        }
    }
}

/* Containers decide what a request is, and requests what a result is. So the variables are studied twice. */
void program_study(struct program *program)
{
    repeat(program, study_field_reads);
    repeat(program, study_assignment);
    json_object_clear(program->parts);
    json_object_clear(program->results);
    repeat(program, study_function);
    repeat(program, study_assignment);
}
