#include "sim/project/init/jvm_build.h"

#include "sim/os/files.h"
#include "sim/os/words.h"
#include "sim/project/init/xml.h"

#include <string.h>

#define SUBSTITUTIONS_MAX 20u
#define PARENTS_MAX       8u
#define QUOTE             "[\"']"

/* --- Maven ------------------------------------------------------------------------------------- */

struct pom {
    struct text_pool *texts;
    const struct xml
        *projects[PARENTS_MAX]; /* its own, and then those of its parents in the project */
    size_t count;
};

/* NULL if there is none. */
static const struct xml *read_pom(struct project *project, const char *module)
{
    const struct source source = project_source_in(project, module, "pom.xml");
    const char *problem = NULL;
    const struct xml *top = xml_parse(project->texts, bytes_of_text(source.text), &problem);
    if (top == NULL && source.text[0] != '\0') {
        project_note_problem(project, text_format(project->texts, "%s: %s", source.path, problem));
    }
    return xml_at(top, "project");
}

static struct pom pom_of(struct project *project, const char *module)
{
    struct pom pom = {.texts = project->texts};
    for (bool has_parent = true; has_parent && pom.count < PARENTS_MAX;) {
        const struct xml *own = read_pom(project, module);
        if (own == NULL && pom.count > 0) {
            break;
        }
        pom.projects[pom.count++] = own;
        has_parent = module[0] != '\0' && xml_at(own, "parent") != NULL;
        module = project_module(project, path_join(pom.texts, module, "../"), "pom.xml");
    }
    return pom;
}

static struct bytes text_at(const struct xml *element, const char *path)
{
    return bytes_of_text(xml_text_at(element, path));
}

static struct bytes inherited(const struct pom *pom, const char *path)
{
    struct bytes found = {0};
    for (size_t i = 0; i < pom->count && found.size == 0; i++) {
        found = text_at(pom->projects[i], path);
    }
    return found;
}

static struct bytes property_of(const struct pom *pom, struct bytes name)
{
    const struct bytes own =
        inherited(pom, text_format(pom->texts, "properties/%s", text_copy(pom->texts, name)));
    if (own.size > 0) {
        return own;
    }
    (void)(words_skip(&name, "project.") || words_skip(&name, "pom."));
    if (words_equal(name, "build.directory") || words_equal(name, "basedir")) {
        return bytes_of_text(words_equal(name, "basedir") ? "." : "target");
    }
    if (words_equal(name, "build.finalName")) {
        const struct bytes given = inherited(pom, "build/finalName");
        return given.size > 0 ? given : BYTES_LITERAL("${artifactId}-${version}");
    }
    const char *key = text_copy(pom->texts, name);
    const struct bytes value = text_at(pom->projects[0], key);
    const char *of_parent =
        words_equal(name, "name") ? "artifactId" : text_format(pom->texts, "parent/%s", key);
    return value.size > 0 ? value : text_at(pom->projects[0], of_parent);
}

/* With the values of ${NAME}; NULL if nothing is left. */
static const char *resolved(const struct pom *pom, struct bytes value)
{
    const char *text = text_copy(pom->texts, value);
    for (uint32_t i = 0; i < SUBSTITUTIONS_MAX && strstr(text, "${") != NULL; i++) {
        const char *start = strstr(text, "${");
        struct bytes rest = bytes_of_text(start + strlen("${"));
        const char *inner = text_copy(pom->texts, property_of(pom, words_split(&rest, '}')));
        text = text_format(
            pom->texts, "%.*s%s%s", (int)(start - text), text, inner, text_copy(pom->texts, rest));
    }
    return text[0] == '\0' ? NULL : text;
}

/* The first element of this name, at any depth. */
static const char *setting_in(const struct pom *pom, const struct xml *content, const char *name)
{
    for (const struct xml *at = content; at != NULL; at = xml_next_in(content, at)) {
        if (strcmp(at->name, name) == 0) {
            return resolved(pom, bytes_of_text(at->text));
        }
    }
    return NULL;
}

/* Whether a name or a text in it contains one of these parts, which are separated by bars. */
static bool mentions(const struct pom *pom, const struct xml *content, const char *parts)
{
    bool does = false;
    for (const struct xml *at = content; at != NULL && !does; at = xml_next_in(content, at)) {
        does = source_mentions(&(struct source){pom->texts, "", at->name}, parts) ||
               source_mentions(&(struct source){pom->texts, "", at->text}, parts);
    }
    return does;
}

static const struct xml *first_child(const struct xml *element, const char *path)
{
    element = xml_at(element, path);
    return element != NULL ? element->first : NULL;
}

static const struct xml *plugin_of(const struct pom *pom, const char *artifact)
{
    for (size_t i = 0; i < pom->count; i++) {
        for (const struct xml *plugin = first_child(pom->projects[i], "build/plugins");
             plugin != NULL;
             plugin = plugin->next) {
            if (strcmp(xml_text_at(plugin, "artifactId"), artifact) == 0) {
                return plugin;
            }
        }
    }
    return NULL;
}

static const char *
first_setting(const struct pom *pom, const struct xml *content, const char *names)
{
    const char *value = NULL;
    for (struct bytes rest = bytes_of_text(names); rest.size > 0 && value == NULL;) {
        value = setting_in(pom, content, text_copy(pom->texts, words_split(&rest, ' ')));
    }
    return value;
}

static bool is_set(const char *value_or_null, const char *value)
{
    return value_or_null != NULL && strcmp(value_or_null, value) == 0;
}

/* The jar that holds the dependencies too, by the plugin that makes it. */
static void read_packaging(const struct pom *pom, const char *name, struct jvm_build *build)
{
    struct text_pool *texts = pom->texts;
    const struct xml *boot = plugin_of(pom, "spring-boot-maven-plugin");
    const struct xml *shade = plugin_of(pom, "maven-shade-plugin");
    const struct xml *assembly = plugin_of(pom, "maven-assembly-plugin");
    const struct xml *plugin = boot != NULL ? boot : shade != NULL ? shade : assembly;
    const char *own_name = setting_in(pom, plugin, "finalName");
    const char *classifier = first_setting(pom, plugin, "classifier shadedClassifierName");
    const bool names_main = first_setting(pom, plugin, "mainClass Main-Class") != NULL;
    if (boot != NULL) {
        const char *parent = xml_text_at(pom->projects[pom->count - 1], "parent/artifactId");
        build->jar_runs = true;
        if (strstr(parent, "spring-boot") == NULL && !mentions(pom, plugin, "repackage")) {
            build->jar_command = "mvn package spring-boot:repackage -DskipTests";
        }
    } else if (shade != NULL) {
        const bool is_attached = is_set(setting_in(pom, shade, "shadedArtifactAttached"), "true");
        build->jar_runs = names_main;
        classifier = !is_attached || own_name != NULL ? NULL
                     : classifier != NULL             ? classifier
                                                      : "shaded";
    } else if (mentions(pom, plugin, "jar-with-dependencies")) {
        const bool is_plain = is_set(setting_in(pom, assembly, "appendAssemblyId"), "false");
        build->jar_runs = names_main && mentions(pom, plugin, "single");
        classifier = is_plain ? NULL : "jar-with-dependencies";
    }
    /* A plain jar runs too if its manifest lists the dependencies. */
    const struct xml *plain = plugin_of(pom, "maven-jar-plugin");
    if (!build->jar_runs && is_set(setting_in(pom, plain, "addClasspath"), "true") &&
        setting_in(pom, plain, "mainClass") != NULL &&
        mentions(pom, plugin_of(pom, "maven-dependency-plugin"), "copy-dependencies")) {
        build->jar_runs = true;
        own_name = NULL;
        classifier = NULL;
    }
    const char *file = setting_in(pom, shade, "outputFile");
    build->jar = file != NULL ? path_join(texts, "", file)
                              : text_format(texts,
                                            "target/%s%s%s.jar",
                                            own_name != NULL ? own_name : name,
                                            classifier != NULL ? "-" : "",
                                            classifier != NULL ? classifier : "");
}

static const char *flink_of(const struct pom *pom)
{
    const char *version = resolved(pom, inherited(pom, "properties/flink.version"));
    for (const struct xml *dependency = first_child(pom->projects[0], "dependencies");
         version == NULL && dependency != NULL;
         dependency = dependency->next) {
        struct bytes artifact = text_at(dependency, "artifactId");
        if (words_skip(&artifact, "flink-streaming-java") ||
            words_skip(&artifact, "flink-clients")) {
            version = resolved(pom, text_at(dependency, "version"));
        }
    }
    return version;
}

static struct jvm_build read_maven(struct project *project, const char *module)
{
    const struct pom pom = pom_of(project, module);
    const char *name = resolved(&pom, BYTES_LITERAL("${build.finalName}"));
    struct jvm_build build = {
        .manifest = path_join(pom.texts, module, "pom.xml"),
        .is_quarkus = plugin_of(&pom, "quarkus-maven-plugin") != NULL,
        .main_class_or_null = first_setting(
            &pom, pom.projects[0], "Main-Verticle mainClass Main-Class start-class exec.mainClass"),
        .class_path = "target/classes:target/dependency/*",
        .has_class_path = true,
        .jar_command = "mvn package -DskipTests",
        .class_path_command = "mvn package dependency:copy-dependencies -DskipTests",
        .flink_or_null = flink_of(&pom),
    };
    read_packaging(&pom, name != NULL && strcmp(name, "-") != 0 ? name : "job", &build);
    return build;
}

/* --- Gradle ------------------------------------------------------------------------------------ */

static const char *either(const char *value_or_null, const char *otherwise)
{
    return value_or_null != NULL ? value_or_null : otherwise;
}

/* Of a file in Groovy or Kotlin, without the comments that begin a line. */
static struct source gradle_script(struct project *project, const char *module, const char *name)
{
    struct text_pool *texts = project->texts;
    struct source script = project_source_in(
        project,
        module,
        project_has(project, module, name) ? name : text_format(texts, "%s.kts", name));
    char *text = text_format(texts, "%s", script.text);
    for (char *line = text; *line != '\0'; line += strspn(line, "\n")) {
        const char *start = line + strspn(line, " \t");
        const char *end = path_is_in(start, "/*") ? strstr(start, "*/") : NULL;
        const size_t size = end != NULL ? (size_t)(end + strlen("*/") - line) : strcspn(line, "\n");
        if (end != NULL || path_is_in(start, "//")) {
            memset(line, ' ', size);
        }
        line += size;
    }
    script.text = text;
    return script;
}

/* As in: key = 'value', key 'value' or key.set("value"). */
static const char *gradle_setting(const struct source *script, const char *key)
{
    const char *found = source_find(
        script, text_format(script->texts, "(%s(\\.set)?[ =(:]+" QUOTE "[^\"'$]+)" QUOTE, key));
    return found == NULL ? NULL
                         : source_find(&(struct source){script->texts, "", found}, "([^\"']+)$");
}

static struct jvm_build read_gradle(struct project *project, const char *module)
{
    struct text_pool *texts = project->texts;
    const char *root = project_module(project, module, "settings.gradle settings.gradle.kts");
    const struct source script = gradle_script(project, module, "build.gradle");
    const struct source settings = gradle_script(project, module, "settings.gradle");
    const struct source above = gradle_script(project, root, "build.gradle");
    const struct source properties = project_source_in(project, root, "gradle.properties");
    const char *folder = path_whole(texts, module[0] == '\0' ? "." : module);
    const char *name = either(gradle_setting(&settings, "rootProject\\.name"),
                              path_name(path_join(texts, folder, "/.")));
    const char *version = either(gradle_setting(&script, "^ ?version"),
                                 either(gradle_setting(&above, "^ *version"),
                                        source_find(&properties, "^version *= *([^ \n]+)")));
    const char *tool =
        project_has(project, root, "gradlew")
            ? text_format(
                  texts, "./%s", path_from(texts, module, path_join(texts, root, "gradlew")))
            : "gradle";
    const bool is_boot = source_has(&script,
                                    "(id|plugin:)[ (]*" QUOTE "(org\\.springframework\\.boot|"
                                    "spring-boot)" QUOTE "|alias[ (].*spring.?boot");
    const bool is_shadow = !is_boot && source_mentions(&script, "shadow");
    struct jvm_build build = {
        .manifest = script.path,
        .is_quarkus = source_mentions(&script, "io.quarkus"),
        .main_class_or_null = gradle_setting(
            &script, "((mainClass|mainVerticle)(Name)?|Main-Class" QUOTE "]?( to)?)"),
        .class_path = text_format(texts, "build/install/%s/lib/*", name),
        .jar_command = text_format(texts, "%s %s", tool, is_shadow ? "shadowJar" : "assemble"),
        .class_path_command = text_format(texts, "%s installDist", tool),
        .has_class_path = source_mentions(&script, "application"),
        .flink_or_null = either(gradle_setting(&script, "flinkVersion"),
                                source_find(&properties, "^flinkVersion *= *([^ \n]+)")),
    };
    build.jar_runs = is_boot || (build.main_class_or_null != NULL &&
                                 (is_shadow || (source_mentions(&script, "zipTree") &&
                                                !source_mentions(&script, "type: Jar|<Jar>("))));
    build.jar = text_format(
        texts,
        "build/libs/%s",
        either(
            gradle_setting(&script, "archive(File)?Name"),
            text_format(texts,
                        "%s%s%s%s.jar",
                        either(gradle_setting(&script, "[bB]aseName"), name),
                        version != NULL ? "-" : "",
                        either(version, ""),
                        is_shadow && !source_has(&script, "[cC]lassifier[.a-z =(]*(''|\"\"|null)")
                            ? "-all"
                            : "")));
    return build;
}

struct jvm_build jvm_build_read(struct project *project, const char *module)
{
    const bool is_gradle = !project_has(project, module, "pom.xml") &&
                           project_has(project, module, "build.gradle build.gradle.kts");
    struct jvm_build build = is_gradle ? read_gradle(project, module) : read_maven(project, module);
    if (build.is_quarkus) {
        const struct source settings =
            project_source_in(project, module, "src/main/resources/application.properties");
        build.jar_runs = true;
        build.jar = source_has(&settings, "^quarkus\\.package\\.(jar\\.)?type *= *uber-jar")
                        ? text_format(project->texts,
                                      "%.*s-runner.jar",
                                      (int)(strlen(build.jar) - strlen(".jar")),
                                      build.jar)
                    : is_gradle ? "build/quarkus-app/quarkus-run.jar"
                                : "target/quarkus-app/quarkus-run.jar";
    }
    return build;
}
