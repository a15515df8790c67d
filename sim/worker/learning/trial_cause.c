#include "sim/worker/learning/trial_cause.h"

#include "sim/os/files.h"
#include "sim/os/words.h"
#include "sim/worker/learning/state.h"

#include <string.h>

#define DESTINATIONS "docs/workers.md lists the destinations that can be judged"

/* --- what a process lacks ---------------------------------------------------------------------- */

enum lack {
    LACK_PYTHON_MODULE = 0,
    LACK_NODE_MODULE,
    LACK_JAVA_CLASS,
    LACK_RUBY_FILE,
    LACK_LIBRARY,
    LACK_FILE,
    LACK_VARIABLE,
};

/* The messages of the runtimes. The name follows `before`, and ends at one of `ends`. */
static const struct {
    enum lack lack;
    const char *before;
    const char *ends;
    const char *also; /* the output must have this too */
} signs[] = {
    {LACK_PYTHON_MODULE, "No module named '", "'", ""},
    {LACK_PYTHON_MODULE, ": No module named ", "\n", ""},
    {LACK_PYTHON_MODULE, "ImportError: cannot import name '", "'", "(unknown location)"},
    {LACK_FILE, "Cannot find module '/", "'", ""},
    {LACK_NODE_MODULE, "Cannot find module '", "'", ""},
    {LACK_NODE_MODULE, "Cannot find package '", "'", ""},
    {LACK_JAVA_CLASS, "Could not find or load main class ", "\n", ""},
    {LACK_JAVA_CLASS, "java.lang.NoClassDefFoundError: ", "\n", "ClassNotFoundException"},
    {LACK_JAVA_CLASS, "java.lang.ClassNotFoundException: ", "\n", ""},
    {LACK_RUBY_FILE, "cannot load such file -- ", " \n", ""},
    {LACK_LIBRARY, "error while loading shared libraries: ", ":", ""},
    {LACK_FILE, "can't open file '", "'", "No such file"},
    {LACK_FILE, "Unable to access jarfile ", "\n", ""},
    {LACK_VARIABLE, "raise KeyError(key) from None\nKeyError: '", "'", ""},
    {LACK_VARIABLE, ", in __getitem__\nKeyError: '", "'", "\"<frozen os>\""},
};

static const char *python_remedy(struct text_pool *texts, const char *program)
{
    const char *python = strstr(program, "python") != NULL ? program : "python3";
    const char *what = file_exists("requirements.txt") ? "-r requirements.txt"
                       : file_exists("pyproject.toml") || file_exists("setup.py") ? "."
                                                                                  : "PACKAGE";
    return text_format(texts,
                       "install its dependencies with %s -m pip install %s; or use the Python of "
                       "its virtual environment",
                       text_shell_word(texts, python),
                       what);
}

static struct trial_cause
cause_of(struct text_pool *texts, enum lack lack, const char *name, const char *program)
{
    switch (lack) {
    case LACK_PYTHON_MODULE:
        return (struct trial_cause){
            text_format(texts, "the Python module %s is not installed", name),
            python_remedy(texts, program)};
    case LACK_NODE_MODULE:
        return (struct trial_cause){text_format(texts, "Node cannot find the module %s", name),
                                    name[0] == '.' ? "build the project, or correct that path"
                                                   : "install its dependencies with npm install"};
    case LACK_JAVA_CLASS:
        return (struct trial_cause){
            text_format(texts, "the class %s is not on its class path", name),
            "build the project, and add the jar that has this class to the class path"};
    case LACK_RUBY_FILE:
        return (struct trial_cause){text_format(texts, "Ruby cannot load %s", name),
                                    "install its dependencies with bundle install"};
    case LACK_LIBRARY:
        return (struct trial_cause){
            text_format(texts, "the shared library %s is not installed", name),
            "install the package that has this library"};
    case LACK_FILE:
        return (struct trial_cause){text_format(texts, "the file %s does not exist", name),
                                    "build the project, or correct the path in its command"};
    case LACK_VARIABLE:
        return (struct trial_cause){
            text_format(texts, "the environment variable %s is not set", name),
            text_format(texts, "export %s, or add it to env: in sinkproof.yaml", name)};
    }
    UNREACHABLE();
}

struct trial_cause
trial_cause_in_output(struct text_pool *texts, const char *output, const char *program)
{
    if (strstr(output, "Unrecognized VM option 'CompileThresholdScaling") != NULL) {
        return (struct trial_cause){"its JVM is too old for sinkproof's options",
                                    "run it on JDK 17 or later"};
    }
    for (size_t i = 0; i < ARRAY_COUNT(signs); i++) {
        const char *found = strstr(output, signs[i].before);
        if (found != NULL && strstr(output, signs[i].also) != NULL) {
            const char *start = found + strlen(signs[i].before);
            start -= start[-1] == '/' ? 1 : 0;
            const struct bytes name = {(const uint8_t *)start, strcspn(start, signs[i].ends)};
            return cause_of(texts, signs[i].lack, words_printable(texts, name), program);
        }
    }
    return (struct trial_cause){0};
}

/* An earlier exception may have been caught, as when a program tries an optional package. */
static struct trial_cause cause_of_exit(const struct learning *learning)
{
    const struct worker *worker = learning->worker;
    const char *log = worker->seen.log_or_null == NULL ? "" : worker->seen.log_or_null;
    const char *last = log;
    for (const char *at = strstr(log, "Traceback (most"); at != NULL;
         at = strstr(at + 1, "Traceback (most")) {
        last = at;
    }
    return trial_cause_in_output(learning->texts, last, learning->flags->words[0]);
}

/* --- destinations ------------------------------------------------------------------------------ */

/* Whether a served service has an API in the package of "/package.Service/Method". */
static bool has_served_package(const char *method)
{
    const char *dot = strrchr(method, '.');
    const size_t size = dot == NULL ? 0 : (size_t)(dot - method);
    for (uint32_t i = 0; i < SERVED_COUNT; i++) {
        for (const struct served_api *api = served_services[i]->apis;
             api != NULL && api->name != NULL;
             api++) {
            if (strncmp(api->name, method + 1, size) == 0) {
                return true;
            }
        }
    }
    return false;
}

/* An API that the worker tried to call, and that no served service has. */
static const char *foreign_service_or_null(const struct learning *learning)
{
    const struct worker *worker = learning->worker;
    const char *call = worker->seen.unserved_or_null;
    if (call != NULL && call[0] == '/' && !has_served_package(call)) {
        return text_format(learning->texts, "%.*s", (int)strcspn(call + 1, "/"), call + 1);
    }
    const char *hosts = worker->seen.unreached_or_null;
    for (struct bytes rest = bytes_of_text(hosts == NULL ? "" : hosts); rest.size > 0;) {
        struct bytes address = words_trim(words_split(&rest, ','));
        const struct bytes host = words_split(&address, ':');
        if (words_contain("443 80", address) &&
            words_find(host, BYTES_LITERAL("metadata"), 0) != 0) {
            return text_copy(learning->texts, host);
        }
    }
    return NULL;
}

static const char *side_program_or_null(const struct learning *learning)
{
    const struct setup_entry *at = learning->worker->surroundings.setup.first;
    while (at != NULL && at->kind != SETUP_PROGRAM) {
        at = at->next;
    }
    return at == NULL ? NULL : at->name;
}

/* It read messages, and nothing reached a destination. */
static struct trial_cause cause_of_no_rows(const struct learning *learning)
{
    struct text_pool *texts = learning->texts;
    const char *foreign = foreign_service_or_null(learning);
    const char *declared = learning->worker->surroundings.run.hidden_or_null;
    if (foreign != NULL) {
        return (struct trial_cause){
            text_format(
                texts, "it called %s, which sinkproof does not support as a destination", foreign),
            "if it stores its rows there, it cannot be checked; " DESTINATIONS
            ". If it only looks something up there, declare the response"};
    }
    if (learning->routes->released_count == 0) {
        return (struct trial_cause){0};
    }
    if (declared != NULL) {
        return (struct trial_cause){
            text_format(
                texts,
                "its requests to %s got a response from --setup, so they did not reach the model",
                declared),
            "remove that response from the file of --setup"};
    }
    const char *program = side_program_or_null(learning);
    const char *unjudged = learning->worker->surroundings.unjudged_services;
    if (program == NULL && unjudged[0] != '\0') {
        return (struct trial_cause){
            text_format(texts, "it wrote only to %s, where nothing is judged", unjudged),
            "if its rows go there, it cannot be checked; " DESTINATIONS
            ". Otherwise give it samples that it stores"};
    }
    return program == NULL
               ? (struct trial_cause){0}
               : (struct trial_cause){
                     text_format(texts, "sinkproof does not see what it stores in %s", program),
                     "if its rows go there, it cannot be checked; " DESTINATIONS
                     ". Otherwise give it samples that it stores"};
}

struct trial_cause trial_cause_find(const struct learning *learning)
{
    const struct worker *worker = learning->worker;
    const struct worker_routes *routes = learning->routes;
    const struct trial_cause of_exit =
        worker->seen.status != 0 ? cause_of_exit(learning) : (struct trial_cause){0};
    if (of_exit.what_or_null != NULL) {
        return of_exit;
    }
    if (worker->terms.source == FEED_NONE && worker->seen.has_quit && worker->seen.status == 0 &&
        worker->seen.unserved_or_null == NULL && worker->seen.unreached_or_null == NULL) {
        return (struct trial_cause){
            learning->request_count == 0 ? "the command exited at once with status 0"
                                         : "the command exited with status 0",
            "it may not be the entry point; give the command that starts the worker and keeps "
            "running, as in its Dockerfile"};
    }
    return routes->read_count > 0 && routes->output_count == 0 &&
                   routes->unmarked_or_null == NULL && learning->furthest.refusing_services == 0
               ? cause_of_no_rows(learning)
               : (struct trial_cause){0};
}
