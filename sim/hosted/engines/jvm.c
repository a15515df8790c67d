#include "sim/hosted/engines/jvm.h"

#include "scenarios/read/text_file.h"
#include "sim/hosted/engines/java_flags.h"
#include "sim/os/words.h"
#include "sim/process/child/launch.h"
#include "sim/process/child/program.h"

const char *jvm_find(struct text_pool *pool, const char **java)
{
    const char *home = engine_variable("JAVA_HOME");
    *java =
        program_on_path(pool, home[0] == '\0' ? "java" : text_format(pool, "%s/bin/java", home));
    if (*java == NULL) {
        return home[0] == '\0'
                   ? "there is no java on PATH; install a JDK 17 or later, or set JAVA_HOME"
                   : text_format(pool, "there is no bin/java in JAVA_HOME (%s)", home);
    }
    if (launch_jar(pool) == NULL) {
        return "the Java host (" LAUNCH_JAR_FILE ") is missing; in a checkout, run make java-host";
    }
    return NULL;
}

const char *
jvm_prepare(struct text_pool *pool, const struct options *options, struct engine_command *command)
{
    const char *java = NULL;
    const char *jar = launch_jar(pool);
    const char *problem = jvm_find(pool, &java);
    if (problem != NULL) {
        return problem;
    }
    struct bytes classpath = bytes_of_text(options->classpath == NULL ? "" : options->classpath);
    if (words_skip(&classpath, "@") &&
        file_read_text(pool, (const char *)classpath.data, &classpath) != ERR_OK) {
        return text_format(pool, "--classpath %s: the file cannot be read", options->classpath);
    }
    struct buffer *words = &command->words;
    engine_add(words, java);
    for (size_t i = 0; i < java_flag_count; i++) {
        engine_add(words, java_flags[i]);
    }
    engine_add(words, text_format(pool, "-agentpath:%s", launch_shim(pool)));
    engine_add(words, text_format(pool, "-javaagent:%s", jar));
    engine_add(words, "-cp");
    engine_add(
        words,
        options->classpath == NULL
            ? jar
            : text_format(pool, "%s:%s", jar, text_copy(pool, words_split(&classpath, '\n'))));
    return NULL;
}
