/* What init writes for small projects, through the command line.
 *
 * link: binary sim/os/workshop_testkit sim/os/process
 * link: sim/os/text
 */
#include "sim/os/workshop_testkit.h"
#include "sinks/base/test.h"

#define PYTHON_READER "def read():\n    return KafkaConsumer('orders')\n"
#define PYTHON_MAIN   "KafkaConsumer('orders')\nrun()\n"
#define NODE_READER   "exports.start = () => subscription.on('message', store);\n"
#define GO_READER     "package orders\nfunc Run() { subscription.Receive(ctx, store) }\n"
#define GO_MAIN(name)                                                                              \
    "package main\nimport \"example.com/shop/" name "\"\nfunc main() { " name ".Run() }\n"
#define JAVA_MAIN                                                                                  \
    "package shop;\nclass App { public static void main(String[] a) { new Orders(); } }"
#define JAVA_READER "package shop;\nclass Orders { KafkaConsumer<String, String> consumer; }"
#define JAVA_FILES  "src/main/java/App.java", JAVA_MAIN, "src/main/java/Orders.java", JAVA_READER
#define POM(plugin, settings)                                                                      \
    "<?xml version='1.0'?><project><parent><artifactId>up</artifactId><version>2</version>"        \
    "</parent><artifactId>orders</artifactId><properties><main>shop.App</main></properties>"       \
    "<!-- <build><finalName>old</finalName></build> "                                              \
    "--><build><plugins><plugin><artifactId>" plugin "</artifactId><configuration>" settings       \
    "</configuration></plugin></plugins></build></project>"

struct example {
    const char *files[13];  /* paths and their texts */
    const char *written[5]; /* parts of sinkproof.yaml or of the samples; it has one check */
};

static void write_project(struct workshop *workshop, const struct example *example)
{
    struct text_pool *texts = &workshop->texts;
    workshop_must(workshop, "rm -rf p", 0);
    for (const char *const *file = example->files; *file != NULL; file += 2) {
        workshop_must(workshop, text_format(texts, "mkdir -p $(dirname p/%s)", file[0]), 0);
        workshop_write(workshop, text_format(texts, "p/%s", file[0]), file[1]);
    }
}

static void try_examples(struct workshop *workshop, const struct example *examples, size_t count)
{
    for (const struct example *example = examples; example < examples + count; example++) {
        write_project(workshop, example);
        workshop_must(workshop, "cd p && $SINKPROOF init && cat sinkproof.yaml *.jsonl", 0);
        for (const char *const *part = example->written; *part != NULL; part++) {
            workshop_says(workshop, *part);
        }
        workshop_must(workshop, "cd p && test $(grep -c '^  [a-zA-Z]' sinkproof.yaml) = 1", 0);
        workshop_must(workshop, "cd p && $SINKPROOF check --config sinkproof.yaml absent", 2);
        workshop_says(workshop, "has no check \"absent\"");
    }
}

/* NOLINTBEGIN(bugprone-suspicious-missing-comma): the text of a file spans lines. */

static void a_declared_command_is_moved_out_of_its_container(void **state)
{
    static const struct example examples[] = {
        {{"Dockerfile",
          "FROM python AS base\nARG APP=main\nENV TABLE=shop.orders PYTHONPATH=/app \\\n"
          "  # why\n  LEVEL=\"very high\"\nFROM base\nENTRYPOINT [\"tini\", \"--\"]\n"
          "CMD exec gunicorn --bind :$PORT main:app >/dev/null 2>&1\n",
          "main.py",
          "app = Flask('a')\nb64decode(request.json['message'])\n"},
         {"command is taken from Dockerfile: gunicorn --bind :8080 main:app\n",
          "were left out: PYTHONPATH\n",
          "env:\n      TABLE: shop.orders\n      LEVEL: \"very high\"\n"}},
        {{"deploy/Dockerfile",
          "FROM python\nCOPY orders/ .\nCMD [\"/start.sh\", \"-v\"]\n",
          "deploy/start.sh",
          "set -e\necho starting\nexport A=${B:-c}\nexec python -u run.py "
          "\"$@\"\n",
          "orders/run.py",
          "import source\nsource.read()\n",
          "orders/source.py",
          PYTHON_READER},
         {"command: [env, \"-C\", orders, python3, \"-u\", run.py, \"-v\"]\n", "A: c\n"}},
        {{"compose.yaml",
          "services:\n  a: {build: ., command: python api.py}\n"
          "  b: {build: {context: .}, command: [python, -m, shop.take], environment: [TOPIC=t]}\n",
          "Dockerfile",
          "FROM python\n",
          "api.py",
          "serve()\n",
          "shop/take.py",
          PYTHON_READER},
         {"command: [python3, \"-m\", shop.take]\n", "TOPIC: t\n"}},
        {{"Procfile",
          "web: node api.js\nworker: cross-env QUEUE=q npm run take -- --fast\n",
          "package.json",
          "{\"scripts\": {\"take\": \"node --no-warnings take.js\"}}",
          "api.js",
          "listen();\n",
          "take.js",
          "require('./lib/orders').start();\n",
          "lib/orders.js",
          NODE_READER},
         {"command: [node, \"--no-warnings\", take.js, \"--fast\"]\n", "QUEUE: q\n"}},
        {{"compose.yaml",
          "services:\n  w: {build: {context: ., target: a, args: {ACK: late}}, env_file: [w.conf, "
          ".env]}\n",
          "w.conf",
          "MODE=very fast # why\nPASSWORD=x\n",
          ".env",
          "A=b\n",
          "Dockerfile",
          "FROM p AS base\nCMD [\"bash\"]\nFROM base AS a\nARG ACK=early\nENV ACK=$ACK "
          "MODE=slow\nRUN python <<END\nfrom a import b\nEND\nENTRYPOINT [\"python\", \"-O\", "
          "\"/app/w.py\"]\nFROM a\nCMD [\"--debug\"]\n",
          "w.py",
          PYTHON_MAIN},
         {"command: [python3, \"-O\", w.py]\n",
          "ACK: late\n      MODE: \"very fast\"\n    ",
          "were not copied: PASSWORD .env\n"}},
        {{"package.json",
          "{\"scripts\": {\"prestart\": \"node migrate.js\", \"start\": \"node w.js\"}}",
          "migrate.js",
          "migrate();\n",
          "w.js",
          NODE_READER},
         {"command: [npm, run, start]\n"}},
        {{"Dockerfile",
          "FROM p\nCMD [\"./start.sh\"]\n",
          "start.sh",
          "#!/bin/bash\npython migrate.py\nexec python w.py\n",
          "w.py",
          PYTHON_MAIN},
         {"command: [bash, start.sh]\n"}},
        {{"Procfile",
          "web: python web.py\nother: python other.py\n",
          "web.py",
          "import bus\nbus.send()\n",
          "other.py",
          "import bus\nbus.listen()\n",
          "bus.py",
          PYTHON_READER "def listen():\n    read()\ndef send():\n    pass\n"},
         {"command: [python3, other.py]\n"}},
        {{"package.json",
          "{\"scripts\": {\"build\": \"tsc\", \"start\": \"npm run build && node dist/main.js\"}}",
          "src/main.ts",
          "import {start} from './orders.service';\n",
          "src/orders.service.ts",
          NODE_READER},
         {"command: [node, dist/main.js]\n", "run: npm install && npm run build\n"}},
        {{"Dockerfile",
          "FROM golang\nRUN go build -ldflags \"-s -w\" -o /out/w ./cmd/take\nFROM scratch\n"
          "ENTRYPOINT [\"/w\", \"--fast\"]\n",
          "go.mod",
          "module example.com/shop\n",
          "cmd/api/main.go",
          GO_MAIN("web"),
          "cmd/take/main.go",
          GO_MAIN("orders"),
          "orders/run.go",
          GO_READER},
         {"command: [bin/take, \"--fast\"]\n",
          "run: go build -ldflags '-s -w' -o bin/take ./cmd/take/\n"}},
        {{"Dockerfile",
          "FROM java\nCOPY target/*.jar /a.jar\nCMD java -Xmx1g -Dmode=fast $OPTS -jar /a.jar "
          "now\n",
          "pom.xml",
          POM("maven-shade-plugin", "<mainClass>${main}</mainClass>"),
          JAVA_FILES},
         {"command: [java, \"-Xmx1g\", \"-Dmode=fast\", \"-jar\", target/orders-2.jar, now]\n"}},
    };
    try_examples(*state, examples, ARRAY_COUNT(examples));
}

static void a_manifest_names_what_is_built(void **state)
{
    static const struct example examples[] = {
        {{"pom.xml", POM("exec-maven-plugin", "<mainClass>${main}</mainClass>"), JAVA_FILES},
         {"taken from pom.xml: java -cp 'target/classes:target/dependency/*' shop.App\n"}},
        {{"pom.xml",
          POM("maven-assembly-plugin",
              "<mainClass>shop.App</mainClass><d>jar-with-dependencies</d><goal>single</goal>"),
          JAVA_FILES},
         {"java -jar target/orders-2-jar-with-dependencies.jar\n"}},
        {{"pom.xml", POM("quarkus-maven-plugin", ""), "src/main/java/Orders.java", JAVA_READER},
         {"java -jar target/quarkus-app/quarkus-run.jar\n"}},
        {{"pom.xml",
          POM("quarkus-maven-plugin", "camel"),
          "src/main/java/Step.java",
          "import org.apache.camel.Processor;",
          "src/main/resources/route.yaml",
          "- from:\n    uri: kafka:orders\n",
          "web/Procfile",
          "web: python web.py",
          "web/web.py",
          "serve()"},
         {"java -jar target/quarkus-app/quarkus-run.jar\n"}},
        {{"build.gradle.kts",
          "plugins { id(\"org.springframework.boot\") version \"3.3.3\" }\n// version = \"0\"\n"
          "version = \"1.2\"\n",
          "settings.gradle.kts",
          "rootProject.name = \"orders\"\n",
          "src/main/kotlin/App.kt",
          "fun main() { runApplication<App>() }\n",
          "src/main/kotlin/Orders.kt",
          "@KafkaListener fun take() {}\n"},
         {"java -jar build/libs/orders-1.2.jar\n", "run: gradle assemble\n"}},
        {{"build.gradle", "application { mainClass = 'shop.App' }\n", JAVA_FILES},
         {"java -cp 'build/install/p/lib/*' shop.App\n", "run: gradle installDist\n"}},
        {{"pyproject.toml",
          "[project.scripts]\ntake = \"shop.take:read\"\n",
          "uv.lock",
          "",
          "src/shop/take.py",
          PYTHON_READER},
         {"command: [.venv/bin/take]\n", "run: uv sync\n"}},
    };
    try_examples(*state, examples, ARRAY_COUNT(examples));
}

static void without_a_declaration_the_command_is_called_a_guess(void **state)
{
    static const struct example examples[] = {
        {{"shop/run.py",
          "from shop.source import read\nif __name__ == '__main__':\n  os.environ['TABLE']\n",
          "shop/source.py",
          "logging.basicConfig()\n" PYTHON_READER,
          ".env",
          "TABLE=secret\n",
          ".env.example",
          "TOPIC=orders # why\n"},
         {"a guess from the main program in shop/run.py: python3 -m shop.run\n",
          "may need to set: TABLE\n    env:\n      TOPIC: orders\n    "}},
        {{"main.py", "def store(event, context):\n    pass\n"},
         {"--source main.py --target store --signature-type event\n"}},
        {{"package.json", "{}", "index.js", "functions.cloudEvent('store', (event) => {});\n"},
         {": node_modules/.bin/functions-framework --target=store\n"}},
        {{"package.json",
          "{\"main\": \"dist/index.js\"}",
          "src/index.ts",
          "export {store} from './rows';\n",
          "src/rows.ts",
          "export async function store(message: Message, context: Context) {}\n"},
         {"functions-framework --target=store --signature-type=event\n"}},
        {{"go.mod",
          "module example.com/shop\n",
          "f.go",
          "package shop\nfunc init() { functions.CloudEvent(\"Store\", store) }\n"},
         {"new file cmd/local-function/main.go", "FUNCTION_TARGET: Store\n"}},
        {{"w.py", PYTHON_MAIN, "compose.yaml", "a: ["}, {"Not read: compose.yaml:"}},
    };
    try_examples(*state, examples, ARRAY_COUNT(examples));
}

static void in_doubt_it_lists_the_candidates_and_asks(void **state)
{
    static const struct example examples[] = {
        {{"a.py", PYTHON_MAIN, "b.py", PYTHON_MAIN},
         {"  python3 a.py\n", "  python3 b.py\n", "no file declares it"}},
        {{"w.py", PYTHON_MAIN "sys.argv[1]\n"}, {"it may need arguments"}},
        {{"w.py", PYTHON_MAIN, "Dockerfile", "FROM p\nCMD [\"supervisord\"]\n"},
         {"not understood: supervisord"}},
        {{"w.py", PYTHON_MAIN, "Procfile", "w: python w.py --config /etc/w.ini\n"},
         {"/etc/w.ini may exist only in its image"}},
        {{"w.py", PYTHON_MAIN, "Procfile", "w: /opt/setup && python w.py\n"},
         {"a script that needs its image"}},
        {{"Procfile",
          "a: python a.py\nb: python b.py\n",
          "a.py",
          "from bus import read\n",
          "b.py",
          "from bus import read\n",
          "bus.py",
          PYTHON_READER},
         {"it shares bus.py with other programs"}},
        {{"Procfile",
          "web: python web.py\n",
          "web.py",
          "import bus\nbus.send()\n",
          "bus.py",
          PYTHON_READER},
         {"its imports lead to no code that reads messages"}},
        {{"build.gradle", "plugins { id 'java' }\n", JAVA_FILES},
         {"neither a jar that runs nor a class path"}},
        {{"pom.xml",
          POM("other-plugin", "<mainClass>shop.App</mainClass>"),
          "Dockerfile",
          "FROM j\nCMD java -jar a.jar\n",
          JAVA_FILES},
         {"how its build makes that jar"}},
        {{"w.py", PYTHON_MAIN, "Dockerfile", "FROM p\nCMD python w.py\n", "compose.yaml", "a: ["},
         {"compose.yaml may change it"}},
        {{"bus.py", PYTHON_READER}, {"whatever runs bus.py"}},
    };
    for (size_t i = 0; i < ARRAY_COUNT(examples); i++) {
        write_project(*state, &examples[i]);
        workshop_must(*state, "cd p && $SINKPROOF init", 2);
        workshop_says(*state, "run sinkproof init -- COMMAND");
        for (const char *const *part = examples[i].written; *part != NULL; part++) {
            workshop_says(*state, *part);
        }
        workshop_must(*state, "test ! -e p/sinkproof.yaml", 0);
    }
}

static void gradles_comments_name_no_version(void **state)
{
    static const struct example examples[] = {
        {{"build.gradle",
          "/* Before:\next.flinkVersion = '1.18.1'\n*/\n",
          "gradle.properties",
          "flinkVersion=2.1.0\n",
          "src/main/Job.java",
          "public class Job { public static void main(String[] a) { StreamExecutionEnvironment e; "
          "} }"},
         {"flink: \"2.1.0\"\n"}},
    };
    try_examples(*state, examples, ARRAY_COUNT(examples));
}

static void samples_come_from_fixtures_or_schemas(void **state)
{
#define WORKER "w.py", PYTHON_MAIN
#define AVRO   "{\"type\": \"record\", \"fields\": [{\"name\": \"id\", \"type\": \"string\"}]}"
    static const struct example examples[] = {
        {{WORKER}, {"Fill in w.samples.jsonl", "records: w.samples.jsonl\n"}},
        {{WORKER, "a.jsonl", "{\"id\": {n}}\n"}, {"records: a.jsonl\n"}},
        {{WORKER, "tests/fixtures/a.json", "[{\"at\": 0.1, \"id\": 7}, {\"shop\": \"north\"},]"},
         {"made from tests/fixtures/a.json",
          "{\"at\": 0.1, \"id\": {n}}\n{\"shop\": \"north-{n}\"}\n"}},
        {{WORKER, "event.json", "{\"message\": {\"data\": \"eyJvcmRlcklkIjogImEifQ==\"}}"},
         {"{\"orderId\": \"a-{n}\"}\n"}},
        {{"w.py",
          PYTHON_MAIN "row['cents']\n",
          "a.jsonl",
          "{\"id\": 1}\n",
          "b.jsonl",
          "{\"id\": 1, \"cents\": 2}\n",
          "c.jsonl",
          "{\"id\": 1, \"cents\": 2, \"shop\": 3}\n"},
         {"made from b.jsonl"}},
        {{WORKER, "o.avsc", AVRO}, {"They are sent as JSON."}},
        {{"w.py",
          "import fastavro\n" PYTHON_MAIN,
          "o.avsc",
          "{\"type\": \"record\", \"fields\": [{\"name\": \"id\", \"type\": [\"null\", "
          "\"string\"]},"
          " {\"name\": \"kind\", \"type\": {\"type\": \"enum\", \"symbols\": [\"SALE\"]}}]}"},
         {"message-schema: o.avsc\n", "{\"id\": \"id-{n}\", \"kind\": \"SALE\"}\n"}},
        {{WORKER, "o.proto", "message Order {\n  int64 order_id = 1;\n  bool paid = 2;\n}\n"},
         {"{\"order_id\": {n}, \"paid\": true}\n"}},
        {{WORKER, "t.json", "[{\"name\": \"id\", \"type\": \"STRING\", \"mode\": \"REQUIRED\"}]"},
         {"{\"id\": \"id-{n}\"}\n"}},
    };
    try_examples(*state, examples, ARRAY_COUNT(examples));
}

/* NOLINTEND(bugprone-suspicious-missing-comma) */

static void init_recognises_each_template(void **state)
{
    workshop_must(*state,
                  "for kind in worker python sql connect java; do"
                  " $SINKPROOF new-sink --name orders --language $kind \"my $kind\" || exit; done;"
                  " mkdir job && echo \"CREATE TABLE t (a INT) WITH ('connector'='kafka');\" |"
                  " tee job/t.sql >job/u.sql && echo 'insert into t values (1);' >job/main.sql &&"
                  " $SINKPROOF init && cat sinkproof.yaml",
                  0);
    workshop_says(*state, "command: [env, \"-C\", \"my worker\", python3, worker.py]\n");
    workshop_says(*state, "records: \"my worker/rows.jsonl\"\n");
    workshop_says(*state, "target: \"my python/sink.py\"\n");
    workshop_says(*state, "target: \"my sql/sink.sql\"\n");
    workshop_says(*state, "target: \"my connect/connector.json\"\n");
    workshop_says(*state, "target: example.OrdersSinkCheck\n");
    workshop_says(*state, "target: job\n");
    workshop_must(*state, "test $(grep -c '^  [a-zA-Z]' sinkproof.yaml) = 6", 0);
}

static void init_names_a_jobs_jar_before_and_after_its_build(void **state)
{
    workshop_must(*state, "mkdir -p m/src/main m/src/test m/target m/conf", 0);
    workshop_write(*state,
                   "m/pom.xml",
                   "<project><properties><!-- <flink.version>1.18.0</flink.version> -->"
                   "<flink.version>1.20.1</flink.version></properties>"
                   "<build><finalName>stock</finalName></build></project>");
    workshop_write(*state, "m/conf/config.yaml", "parallelism: {default: 1}\n");
    workshop_write(
        *state,
        "m/src/main/Stock.java",
        "package shop;\npublic final class Stock {\n  public static void main(String[] a) {\n"
        "    StreamExecutionEnvironment.getExecutionEnvironment().execute();\n}}\n");
    workshop_must(*state, "cp m/src/main/* m/src/test && $SINKPROOF init && cat sinkproof.yaml", 0);
    workshop_says(*state, "  Stock: Before the check, run in m/: mvn package");
    workshop_says(*state, "  Stock: Flink's version, 1.20.1, comes from m/pom.xml.\n");
    workshop_says(*state, "target: m/target/stock.jar\n    class: shop.Stock\n");
    workshop_says(*state, "flink-config: m/conf/config.yaml\n");
    workshop_must(*state, "$SINKPROOF check", 2);
    workshop_says(*state, "m/target/stock.jar: there is no such file");
    workshop_must(
        *state,
        "rm sinkproof.yaml && touch m/target/original.jar && echo 1 >m/target/shaded.jar &&"
        " $SINKPROOF init && cat sinkproof.yaml",
        0);
    workshop_says(*state, "target: m/target/shaded.jar\n");
}

static void init_overwrites_nothing_and_invents_nothing(void **state)
{
    workshop_must(*state, "$SINKPROOF init", 2);
    workshop_must(*state, "ln -s precious sinkproof.yaml && $SINKPROOF init -- node w.js", 2);
    workshop_must(*state, "test ! -e precious && echo mine >precious && $SINKPROOF init -- a", 2);
    workshop_must(*state, "grep -x mine precious && rm sinkproof.yaml", 0);
    workshop_write(*state, "worker.samples.jsonl", "mine\n");
    workshop_must(*state, "$SINKPROOF init -- node 'a: b.js' && cat sinkproof.yaml", 0);
    workshop_says(*state, "command: [node, \"a: b.js\"]\n");
    workshop_must(*state, "grep -x mine worker.samples.jsonl", 0);
}

static void scripts_that_call_each_other_end(void **state)
{
    workshop_write(*state, "package.json", "{\"scripts\": {\"start\": \"npm start && sh a.sh\"}}");
    workshop_write(*state, "a.sh", "sh a.sh; sh a.sh\n");
    workshop_must(*state, "$SINKPROOF init", 2);
}

#define WORKSHOP_TEST(function)                                                                    \
    cmocka_unit_test_setup_teardown(function, workshop_open, workshop_close)

TEST_MAIN(init,
          WORKSHOP_TEST(a_declared_command_is_moved_out_of_its_container),
          WORKSHOP_TEST(a_manifest_names_what_is_built),
          WORKSHOP_TEST(without_a_declaration_the_command_is_called_a_guess),
          WORKSHOP_TEST(in_doubt_it_lists_the_candidates_and_asks),
          WORKSHOP_TEST(gradles_comments_name_no_version),
          WORKSHOP_TEST(samples_come_from_fixtures_or_schemas),
          WORKSHOP_TEST(init_recognises_each_template),
          WORKSHOP_TEST(init_names_a_jobs_jar_before_and_after_its_build),
          WORKSHOP_TEST(init_overwrites_nothing_and_invents_nothing),
          WORKSHOP_TEST(scripts_that_call_each_other_end))
