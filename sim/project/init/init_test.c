/* What init writes for small projects, through the command line.
 *
 * link: binary sim/os/workshop_testkit sim/os/process
 * link: sim/os/text sim/os/words sim/os/escape
 */
#include "sim/os/words.h"
#include "sim/os/workshop_testkit.h"
#include "sinks/base/test.h"

/* Begins a file of a project. Its text follows. */
#define AT(path) "\f" path "\n"

#define PYTHON_READER "def read():\n    return KafkaConsumer('orders')\n"
#define PYTHON_MAIN   "KafkaConsumer('orders')\nrun()\n"
#define NODE_READER   "exports.start = () => subscription.on('message', store);\n"
#define GO_READER     "package orders\nfunc Run() { subscription.Receive(ctx, store) }\n"
#define GO_MAIN(name)                                                                              \
    "package main\nimport \"example.com/shop/" name "\"\nfunc main() { " name ".Run() }\n"
#define JAVA_MAIN                                                                                  \
    "package shop;\nclass App { public static void main(String[] a) { new Orders(); } }"
#define JAVA_READER "package shop;\nclass Orders { KafkaConsumer<String, String> consumer; }"
#define JAVA_FILES                                                                                 \
    AT("src/main/java/App.java") JAVA_MAIN AT("src/main/java/Orders.java") JAVA_READER
#define POM(plugin, settings)                                                                      \
    "<?xml version='1.0'?><project><parent><artifactId>up</artifactId><version>2</version>"        \
    "</parent><artifactId>orders</artifactId><properties><main>shop.App</main></properties>"       \
    "<!-- <build><finalName>old</finalName></build> "                                              \
    "--><build><plugins><plugin><artifactId>" plugin "</artifactId><configuration>" settings       \
    "</configuration></plugin></plugins></build></project>"

struct example {
    const char *files;
    const char *written[5]; /* parts of sinkproof.yaml or of the samples; it has one check */
};

static void write_project(struct workshop *workshop, const struct example *example)
{
    struct text_pool *texts = &workshop->texts;
    workshop_must(workshop, "rm -rf p", 0);
    for (struct bytes rest = bytes_of_text(example->files + 1); rest.size > 0;) {
        struct bytes text = words_split(&rest, '\f');
        const char *path = text_format(texts, "p/%s", text_copy(texts, words_split(&text, '\n')));
        workshop_must(workshop, text_format(texts, "mkdir -p $(dirname %s)", path), 0);
        workshop_write(workshop, path, text_copy(texts, text));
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

/* clang-format off */
static void a_declared_command_is_moved_out_of_its_container(void **state)
{
    static const struct example examples[] = {
        {AT("Dockerfile") "FROM python AS base\nARG APP=main\nENV TABLE=shop.orders PATH=/app \\\n"
         "  # why\n  LEVEL=\"very high\"\nENV OLD a b\nFROM base\nENTRYPOINT [\"tini\", \"--\"]\n"
         "CMD exec gunicorn --bind :$PORT main:app >/dev/null 2>&1\n"
         AT("main.py") "app = Flask('a')\nb64decode(request.json['message'])\n",
         {"command is taken from Dockerfile: gunicorn --bind :8080 main:app\n", "left out: PATH\n",
          "env:\n      TABLE: shop.orders\n      LEVEL: \"very high\"\n      OLD: \"a b\"\n"}},
        {AT("deploy/Dockerfile") "FROM python\nCOPY orders/ .\nCMD [\"/start.sh\", \"-v\"]\n"
         AT("deploy/start.sh") "set -e\necho starting\nexport A=${B:-c}\nexec python -u run.py "
         "\"$@\"\n" AT("orders/run.py") "import source\nsource.read()\n"
         AT("orders/source.py") PYTHON_READER,
         {"command: [env, \"-C\", orders, python3, \"-u\", run.py, \"-v\"]\n", "A: c\n"}},
        {AT("compose.yaml") "services:\n  a: {build: ., command: python api.py}\n"
         "  b: {build: {context: .}, command: [python, -m, shop.take], environment: [TOPIC=t]}\n"
         AT("Dockerfile") "FROM python\n" AT("api.py") "serve()\n" AT("shop/take.py") PYTHON_READER,
         {"command: [python3, \"-m\", shop.take]\n", "TOPIC: t\n"}},
        {AT("Procfile") "worker: python w.py\n" AT("w.py") PYTHON_MAIN
         AT("schema.sql") "CREATE TABLE orders (id text);\n", {"\n    schema: schema.sql\n"}},
        {AT("Procfile") "worker: python w.py\n" AT("w.py") "migrate('schema.sql')\n" PYTHON_MAIN
         AT("schema.sql") "CREATE TABLE orders (id text);\n", {"# schema: schema.sql"}},
        {AT("Procfile") "web: node api.js\nworker: cross-env QUEUE=q npm run take -- --fast\n"
         AT("package.json") "{\"scripts\": {\"take\": \"node --no-warnings take.js\"}}"
         AT("api.js") "listen();\n" AT("take.js") "require('./lib/orders').start();\n"
         AT("lib/orders.js") NODE_READER,
         {"command: [node, \"--no-warnings\", take.js, \"--fast\"]\n", "QUEUE: q\n"}},
        {AT("compose.yaml")
         "services:\n  w: {build: {context: ., target: a, args: {ACK: late}}, env_file: [w.conf, "
         ".env]}\n" AT("w.conf") "MODE=very fast # why\nPASSWORD=x\n" AT(".env") "A=b\n"
         AT("Dockerfile")
         "FROM p AS base\nCMD [\"bash\"]\nFROM base AS a\nARG ACK=early\nENV ACK=$ACK "
         "MODE=slow\nRUN python <<END\nfrom a import b\nEND\nENTRYPOINT [\"python\", \"-O\", "
         "\"/app/w.py\"]\nFROM a\nCMD [\"--debug\"]\n" AT("w.py") PYTHON_MAIN,
         {"command: [python3, \"-O\", w.py]\n",
          "ACK: late\n      MODE: \"very fast\"\n    ",
          "were not copied: PASSWORD .env\n"}},
        {AT("package.json")
         "{\"scripts\": {\"prestart\": \"node migrate.js\", \"start\": \"node w.js\"}}"
         AT("migrate.js") "migrate();\n" AT("w.js") NODE_READER, {"command: [npm, run, start]\n"}},
        {AT("Dockerfile") "FROM p\nCMD [\"./start.sh\"]\n"
         AT("start.sh") "#!/bin/bash\npython migrate.py\nexec python w.py\n" AT("w.py") PYTHON_MAIN,
         {"command: [bash, start.sh]\n"}},
        {AT("Procfile") "web: python web.py\nother: python other.py\n"
         AT("web.py") "import bus\nbus.send()\n" AT("other.py") "import bus\nbus.listen()\n"
         AT("bus.py") PYTHON_READER "def listen():\n    read()\ndef send():\n    pass\n",
         {"command: [python3, other.py]\n"}},
        {AT("package.json")
         "{\"scripts\": {\"build\": \"tsc\", \"start\": \"npm run build && node dist/main.js\"}}"
         AT("src/main.ts") "import {start} from './orders.service';\n"
         AT("src/orders.service.ts") NODE_READER,
         {"command: [node, dist/main.js]\n", "run: npm install && npm run build\n"}},
        {AT("Dockerfile")
         "FROM golang\nRUN go build -ldflags \"-s -w\" -o /out/w ./cmd/take\nFROM scratch\n"
         "ENTRYPOINT [\"/w\", \"--fast\"]\n" AT("go.mod") "module example.com/shop\n"
         AT("cmd/api/main.go") GO_MAIN("web") AT("cmd/take/main.go") GO_MAIN("orders")
         AT("orders/run.go") GO_READER,
         {"command: [bin/take, \"--fast\"]\n",
          "run: go build -ldflags '-s -w' -o bin/take ./cmd/take/\n"}},
        {AT("Dockerfile")
         "FROM java\nCOPY target/*.jar /a.jar\nCMD java -Xmx1g -Dmode=fast $OPTS -jar /a.jar "
         "now\n" AT("pom.xml") POM("maven-shade-plugin", "<mainClass>${main}</mainClass>")
         JAVA_FILES,
         {"command: [java, \"-Xmx1g\", \"-Dmode=fast\", \"-jar\", target/orders-2.jar, now]\n"}},
    };
    try_examples(*state, examples, ARRAY_COUNT(examples));
}

static void a_manifest_names_what_is_built(void **state)
{
    static const struct example examples[] = {
        {AT("pom.xml") POM("exec-maven-plugin", "<mainClass>${main}</mainClass>") JAVA_FILES,
         {"taken from pom.xml: java -cp 'target/classes:target/dependency/*' shop.App\n"}},
        {AT("pom.xml") POM("maven-assembly-plugin", "<mainClass>shop.App</mainClass>&oslash;"
         "<d>jar-with-dependencies</d><goal>single</goal><![CDATA[<finalName>a</finalName>]]>")
         JAVA_FILES, {"java -jar target/orders-2-jar-with-dependencies.jar\n"}},
        {AT("pom.xml") POM("quarkus-maven-plugin", "") AT("src/main/java/Orders.java") JAVA_READER,
         {"java -jar target/quarkus-app/quarkus-run.jar\n"}},
        {AT("build.gradle.kts")
         "plugins { id(\"org.springframework.boot\") version \"3.3.3\" }\n// version = \"0\"\n"
         "version = \"1.2\"\n" AT("settings.gradle.kts") "rootProject.name = \"orders\"\n"
         AT("src/main/kotlin/App.kt") "fun main() { runApplication<App>() }\n"
         AT("src/main/kotlin/Orders.kt") "@KafkaListener fun take() {}\n",
         {"java -jar build/libs/orders-1.2.jar\n", "run: gradle assemble\n"}},
        {AT("build.gradle") "application { mainClass = 'shop.App' }\n" JAVA_FILES,
         {"java -cp 'build/install/p/lib/*' shop.App\n", "run: gradle installDist\n"}},
        {AT("pyproject.toml") "[project.scripts]\ntake = \"shop.take:read\"\n" AT("uv.lock") ""
         AT("src/shop/take.py") PYTHON_READER, {"command: [.venv/bin/take]\n", "run: uv sync\n"}},
    };
    try_examples(*state, examples, ARRAY_COUNT(examples));
}

static void without_a_declaration_the_command_is_called_a_guess(void **state)
{
    static const struct example examples[] = {
        {AT("run.py") "from source import read\nif __name__ == '__main__':\n  read()\n"
         AT("source.py") "logging.basicConfig()\n" PYTHON_READER AT(".env") "TABLE=secret\n"
         AT(".env.example") "TOPIC=orders # why\n",
         {"a guess from the main program in run.py: python3 run.py\n",
          "env:\n      TOPIC: orders\n    #"}},
        {AT("main.py") "def store(event, context):\n    pass\n",
         {"--source main.py --target store --signature-type event\n"}},
        {AT("package.json") "{}" AT("index.js") "functions.cloudEvent('store', (event) => {});\n",
         {": node_modules/.bin/functions-framework --target=store\n"}},
        {AT("w.py") PYTHON_MAIN AT("compose.yaml") "a: [", {"Not read: compose.yaml:"}},
    };
    try_examples(*state, examples, ARRAY_COUNT(examples));
}

static void in_doubt_it_lists_the_candidates_and_asks(void **state)
{
    static const struct example examples[] = {
        {AT("a.py") PYTHON_MAIN AT("b.py") PYTHON_MAIN,
         {"  python3 a.py\n", "  python3 b.py\n", "no file declares it"}},
        {AT("w.py") PYTHON_MAIN "sys.argv[1]\n", {"it may need arguments"}},
        {AT("w.py") PYTHON_MAIN AT("Dockerfile") "FROM p\nCMD [\"supervisord\"]\n",
         {"not understood: supervisord"}},
        {AT("w.py") PYTHON_MAIN AT("Procfile") "w: python w.py --config /etc/w.ini\n",
         {"/etc/w.ini may exist only in its image"}},
        {AT("w.py") PYTHON_MAIN AT("Procfile") "w: /opt/setup && python w.py\n",
         {"a script that needs its image"}},
        {AT("Procfile") "a: python a.py\nb: python b.py\n" AT("a.py") "from bus import read\n"
         AT("b.py") "from bus import read\n" AT("bus.py") PYTHON_READER,
         {"it shares bus.py with other programs"}},
        {AT("Procfile") "web: python web.py\n" AT("web.py") "import bus\nbus.send()\n"
         AT("bus.py") PYTHON_READER, {"its imports lead to no code that reads messages"}},
        {AT("build.gradle") "plugins { id 'java' }\n" JAVA_FILES,
         {"neither a jar that runs nor a class path"}},
        {AT("pom.xml") POM("other-plugin", "<mainClass>shop.App</mainClass>")
         AT("Dockerfile") "FROM j\nCMD java -jar a.jar\n" JAVA_FILES,
         {"how its build makes that jar"}},
        {AT("w.py") PYTHON_MAIN AT("Dockerfile") "FROM p\nCMD python w.py\n"
         AT("compose.yaml") "a: [", {"compose.yaml may change it"}},
        {AT("pom.xml") "<project>\n<a" AT("App.java") JAVA_READER, {"pom.xml: line 2: unclosed"}},
        {AT("shop/w.py") "import shop.rows\n" PYTHON_MAIN, {"it may have to run as a module"}},
        {AT("package.json") "{\"scripts\": {\"start\": \"nodemon w.js\"}}" AT("w.js") NODE_READER
         "start();\n", {"not understood: npm run start"}},
        {AT("bus.py") PYTHON_READER, {"whatever runs bus.py"}},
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
        {AT("build.gradle") "/* Before:\next.flinkVersion = '1.18.1'\n*/\n"
         AT("gradle.properties") "flinkVersion=2.1.0\n" AT("src/main/Job.java")
         "public class Job { public static void main(String[] a) { StreamExecutionEnvironment e; "
         "} }", {"flink: \"2.1.0\"\n"}},
    };
    try_examples(*state, examples, ARRAY_COUNT(examples));
}

static void samples_come_from_fixtures(void **state)
{
#define WORKER AT("w.py") PYTHON_MAIN
    static const struct example examples[] = {
        {WORKER, {"Fill in w.samples.jsonl", "records: w.samples.jsonl\n"}},
        {WORKER AT("a.jsonl") "{\"id\": {n}}\n", {"records: a.jsonl\n"}},
        {WORKER AT("tests/fixtures/a.json") "[{\"at\": 0.1, \"id\": 7}, {\"shop\": \"north\"},]",
         {"made from tests/fixtures/a.json",
          "{\"at\": 0.1, \"id\": {n}}\n{\"shop\": \"north-{n}\"}\n"}},
        {WORKER AT("event.json") "{\"message\": {\"data\": \"eyJvcmRlcklkIjogImEifQ==\"}}",
         {"{\"orderId\": \"a-{n}\"}\n"}},
        {AT("w.py") PYTHON_MAIN "row['cents']\n" AT("a.jsonl") "{\"id\": 1}\n"
         AT("b.jsonl") "{\"id\": 1, \"cents\": 2}\n"
         AT("c.jsonl") "{\"id\": 1, \"cents\": 2, \"shop\": 3}\n", {"made from b.jsonl"}},
    };
    try_examples(*state, examples, ARRAY_COUNT(examples));
}

/* clang-format on */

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

static void init_names_a_jobs_jar_before_its_build(void **state)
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

TEST_MAIN(init,
          WORKSHOP_TEST(a_declared_command_is_moved_out_of_its_container),
          WORKSHOP_TEST(a_manifest_names_what_is_built),
          WORKSHOP_TEST(without_a_declaration_the_command_is_called_a_guess),
          WORKSHOP_TEST(in_doubt_it_lists_the_candidates_and_asks),
          WORKSHOP_TEST(gradles_comments_name_no_version),
          WORKSHOP_TEST(samples_come_from_fixtures),
          WORKSHOP_TEST(init_recognises_each_template),
          WORKSHOP_TEST(init_names_a_jobs_jar_before_its_build),
          WORKSHOP_TEST(init_overwrites_nothing_and_invents_nothing),
          WORKSHOP_TEST(scripts_that_call_each_other_end))
