/* Which unrun calls raise a question. In each program, the first column says whether a line ran (+), did not (-), is
 * not measured ( ), or must be asked about (! if it did not run, ? if it did).
 * link: product
 */
#include "sim/check/unreached/calls.h"

#include "sim/os/words.h"
#include "sinks/base/digest.h"
#include "sinks/base/test.h"

#include <string.h>

#define LINES_MAX 64u

static const struct unreached_call *
find(struct text_pool *texts, struct bytes source, bool is_python, const char marks[LINES_MAX])
{
    struct program_file file = {"worker", statements_read(texts, source, is_python)};
    for (uint32_t i = 0; i < file.statements.count; i++) {
        struct statement *at = &file.statements.items[i];
        const char mark = marks[at->first_line % LINES_MAX];
        at->state = mark == '+' || mark == '?' ? STATEMENT_RAN
                    : mark == ' '              ? STATEMENT_UNMEASURED
                                               : STATEMENT_UNRUN;
    }
    struct program program = {texts, &file, .file_count = 1};
    program_init(&program);
    program_add_field(&program, "id", BYTES_LITERAL("order-1"));
    program_add_field(&program, "kind", BYTES_LITERAL("sale"));
    program_add_field(&program, "lines[0].unit_price", BYTES_LITERAL("3"));
    program_study(&program);
    const struct unreached_call *calls = unreached_calls_find(&program);
    program_fini(&program);
    return calls;
}

static void assert_asked(bool is_python, const char *marked)
{
    struct text_pool texts = {0};
    char marks[LINES_MAX] = "";
    const char *source = "";
    const char *wanted = "";
    uint32_t number = 1;
    for (struct bytes rest = bytes_of_text(marked); rest.size > 0; number++) {
        const char *line = text_copy(&texts, words_split(&rest, '\n'));
        marks[number] = line[0];
        source = text_format(&texts, "%s%s\n", source, line + 1);
        wanted = strchr("!?", line[0]) ? text_format(&texts, "%s %u", wanted, number) : wanted;
    }
    const char *found = "";
    for (auto at = find(&texts, bytes_of_text(source), is_python, marks); at != NULL;
         at = at->next) {
        found = text_format(&texts, "%s %u", found, at->statement->first_line);
    }
    if (strcmp(found, wanted) != 0) {
        fail_msg("asked about lines%s, and not%s, of:\n%s", found, wanted, marked);
    }
    text_pool_fini(&texts);
}

static void a_branch_that_a_message_decides_is_asked_about(void **state)
{
    (void)state;
    assert_asked(true,
                 "+def call(url, body):\n"
                 "+    return urllib.request.urlopen(Request(url, body))\n"
                 "+def handle(order):\n"
                 "+    if order['kind'] == 'return':\n"
                 "-        try:\n"
                 "!            call('/refunds',\n"
                 "                  order)\n"
                 "-        except OSError:\n"
                 "-            call('/errors', order)\n"
                 "+    elif order.get('gift'):\n"
                 "!        session.add(Gift(order))\n"
                 "+    big = order['lines'][0]['unit_price'] > 9\n"
                 "+    if not big:\n"
                 "+        return call('/sales', order)\n"
                 "!    call('/reviews', order)\n");
    assert_asked(false,
                 "+async function refund(order) {\n"
                 "-  await pool.query(`INSERT INTO refunds VALUES ($1)`, [order.id]);\n"
                 " }\n"
                 "+consumer.run({ eachMessage: async ({ message }) => {\n"
                 "+  const order = JSON.parse(message.value);\n"
                 "?  if (order.isRefund) return refund(order);\n"
                 "+  if (order.kind === 'sale') {\n"
                 "+    await producer.send({\n"
                 "+      topic: 'sales',\n"
                 "     });\n"
                 "-  } else {\n"
                 "!    await producer.send({\n"
                 "-      topic: 'others', // what's left\n"
                 "     });\n"
                 "   }\n"
                 " }});\n");
    assert_asked(false,
                 " class Loader {\n"
                 "   void handle(Order order) throws SQLException {\n"
                 "+    switch (order.getKind()) {\n"
                 "+      case SALE -> sales.executeUpdate();\n"
                 "!      case REFUND -> refunds.executeUpdate();\n"
                 "     }\n"
                 "+    if (order.getKind() == GIFT)\n"
                 "     {\n"
                 "!      out.collect(order);\n"
                 "     }\n"
                 "   }\n"
                 " }\n");
    assert_asked(false,
                 " func (s *shop) refund(o Order) error {\n"
                 "-\t_, err := s.db.Exec(refundSQL, o.ID)\n"
                 "-\treturn err\n"
                 " }\n"
                 " func (s *shop) handle(o Order) error {\n"
                 "+\tswitch o.Kind {\n"
                 " \tcase \"refund\":\n"
                 "!\t\tif err := s.refund(o); err != nil {\n"
                 "-\t\t\ts.db.Exec(errorSQL, o.ID)\n"
                 " \t\t}\n"
                 " \t}\n"
                 "+\treturn nil\n"
                 " }\n");
}

static void a_table_of_handlers_is_a_branch(void **state)
{
    (void)state;
    assert_asked(true,
                 "+def sale(order):\n"
                 "+    db.execute('INSERT INTO sales', order)\n"
                 "+def refund(order):\n"
                 "-    db.execute('INSERT INTO refunds', order)\n"
                 "?HANDLERS = {'sale': sale,\n"
                 "             'refund': refund}\n"
                 "+MODES = {'fast': sale, 'careful': refund}\n");
}

static void a_write_after_a_statement_that_always_fails_is_asked_about(void **state)
{
    (void)state;
    assert_asked(true,
                 "+def handle(order):\n"
                 "+    try:\n"
                 "+        owner = decode(order['id'])\n"
                 "+    except ValueError:\n"
                 "+        return\n"
                 "!    db.execute('INSERT INTO owners', owner)\n");
    assert_asked(false,
                 " func handle(o Order) {\n"
                 "+\towner, err := decode(o.ID)\n"
                 "+\tif err != nil {\n"
                 "+\t\treturn\n"
                 " \t}\n"
                 "!\tdb.Exec(insertSQL, owner)\n"
                 " }\n");
}

static void a_relay_without_work_is_asked_about(void **state)
{
    (void)state;
    assert_asked(true,
                 "+def claim():\n"
                 "+    return db.execute('SELECT id FROM outbox').fetchall()\n"
                 "+def relay():\n"
                 "+    rows = claim()\n"
                 "+    for row in rows:\n"
                 "!        producer.produce('events', row)\n");
}

static void what_no_sample_could_reach_is_not_asked_about(void **state)
{
    (void)state;
    assert_asked(true,
                 "+MODE = os.environ['MODE']\n"
                 "+seen = set()\n"
                 "+if __kind__ != '__main__':\n"
                 "-    db.execute('INSERT INTO imports')\n"
                 "+def unused(order):\n"
                 "-    if order['kind'] == 'sale':\n"
                 "-        db.execute('INSERT INTO a', order)\n"
                 "+for message in consumer:\n"
                 "+    order = json.loads(message.value)\n"
                 "+    if order is None:\n"
                 "-        producer.produce('letters', message.value)\n"
                 "+    if MODE == 'copy':\n"
                 "-        producer.produce('copies', order['id'])\n"
                 "+    response = requests.post(URL, order)\n"
                 "+    if response.status == 409 and order['kind']:\n"
                 "-        requests.patch(URL, order)\n"
                 "+    for error in client.insert_rows_json(TABLE, [order]):\n"
                 "-        producer.produce('errors', order['id'])\n"
                 "+    if order['kind'] == 'test':\n"
                 "-        seen.add(order['id'])\n"
                 "-        order.update(test=True)\n"
                 "-        db.execute('SELECT 1')\n"
                 "-        response = requests.post(URL, order)\n"
                 "-producer.produce('goodbyes', order['id'])\n");
}

static void any_text_is_read(void **state)
{
    (void)state;
    static const char *const parts[] = {"\n",   "\n  ", "\n\t", " ",    "if ",   "else", "for ",
                                        " in ", "def ", "(",    ")",    "{",     "}",    "[",
                                        ".",    "=",    "\"",   "'''",  "`",     "/*",   "//",
                                        "#",    "\\",   "send", "kind", "catch", "try",  "\xff"};
    char marks[LINES_MAX];
    for (uint64_t seed = 1; seed <= 300; seed++) {
        struct text_pool texts = {0};
        const char *source = "";
        for (uint64_t i = 0; i < LINES_MAX; i++) {
            const uint64_t random = digest_mix(seed * LINES_MAX + i);
            marks[i] = "+- "[(random >> 32) % 3];
            source = text_format(&texts, "%s%s", source, parts[random % ARRAY_COUNT(parts)]);
        }
        for (auto at = find(&texts, bytes_of_text(source), seed % 2, marks); at != NULL;
             at = at->next) {
            assert_true(at->obstacle <= at->statement && at->name.size > 0);
        }
        text_pool_fini(&texts);
    }
}

TEST_MAIN(unreached_calls,
          TEST(a_branch_that_a_message_decides_is_asked_about),
          TEST(a_table_of_handlers_is_a_branch),
          TEST(a_write_after_a_statement_that_always_fails_is_asked_about),
          TEST(a_relay_without_work_is_asked_about),
          TEST(what_no_sample_could_reach_is_not_asked_about),
          TEST(any_text_is_read))
