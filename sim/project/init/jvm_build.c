#include "sim/project/init/jvm_build.h"

#include "sim/os/files.h"
#include "sim/project/init/pom.h"
#include "sim/project/init/program.h"

#include <string.h>

#define QUOTE   "[\"']"
#define PLUGINS "build/plugins/plugin"

static const char *either(const char *value_or_null, const char *otherwise)
{
    return value_or_null != NULL ? value_or_null : otherwise;
}

/* --- Maven ------------------------------------------------------------------------------------- */

/* The jar that holds the dependencies too, by the plugin that makes it. */
static void read_packaging(const struct pom *pom, struct jvm_build *build)
{
    const char *boot = pom_item(pom, PLUGINS, "spring-boot-maven-plugin");
    const char *shade = pom_item(pom, PLUGINS, "maven-shade-plugin");
    const char *plugin = boot[0] != '\0'    ? boot
                         : shade[0] != '\0' ? shade
                                            : pom_item(pom, PLUGINS, "maven-assembly-plugin");
    const char *name = pom_value(pom, plugin, "finalName");
    const char *classifier = pom_value(pom, plugin, "classifier shadedClassifierName");
    build->jar_runs = boot[0] != '\0' || pom_value(pom, plugin, "mainClass Main-Class") != NULL;
    if (boot[0] != '\0') {
        if (!text_mentions(pom->all.text, "/parent/artifactId=spring-boot") &&
            !text_mentions(boot, "repackage")) {
            build->jar_command = "mvn package spring-boot:repackage -DskipTests";
        }
    } else if (shade[0] != '\0') {
        const bool is_attached =
            text_mentions(shade, "shadedArtifactAttached=true") && name == NULL;
        classifier = is_attached ? either(classifier, "shaded") : NULL;
    } else {
        const bool is_whole = text_mentions(plugin, "jar-with-dependencies");
        build->jar_runs &= is_whole && text_mentions(plugin, "=single");
        classifier = is_whole && !text_mentions(plugin, "appendAssemblyId=false")
                         ? "jar-with-dependencies"
                         : NULL;
    }
    /* A plain jar runs too if its manifest lists the dependencies. */
    const char *plain = pom_item(pom, PLUGINS, "maven-jar-plugin");
    if (!build->jar_runs && text_mentions(plain, "addClasspath=true") &&
        text_mentions(plain, "mainClass=") &&
        text_mentions(pom->all.text, "goal=copy-dependencies")) {
        build->jar_runs = true;
        name = classifier = NULL;
    }
    struct text_pool *texts = pom->all.texts;
    name = either(name, pom_value(pom, pom->all.text, "project/build/finalName"));
    name = classifier == NULL ? name : text_format(texts, "%s-%s", either(name, ""), classifier);
    name = text_format(texts, "target/%s.jar", name == NULL || name[0] == '-' ? "job" : name);
    build->jar = path_join(texts, "", either(pom_value(pom, shade, "outputFile"), name));
}

static struct jvm_build read_maven(struct project *project, const char *module)
{
    const struct pom pom = pom_read(project, module);
    const char *flink = pom_value(&pom, pom.all.text, "project/properties/flink.version");
    for (const char *const *name = ARGV("flink-streaming-java", "flink-clients"); *name != NULL;
         name++) {
        flink = either(
            flink, pom_value(&pom, pom_item(&pom, "dependencies/dependency", *name), "version"));
    }
    struct jvm_build build = {
        .manifest = pom.own.path,
        .is_quarkus = pom_item(&pom, PLUGINS, "quarkus-maven-plugin")[0] != '\0',
        .main_class_or_null = pom_value(
            &pom, pom.own.text, "Main-Verticle mainClass Main-Class start-class exec.mainClass"),
        .class_path = "target/classes:target/dependency/*",
        .has_class_path = true,
        .jar_command = "mvn package -DskipTests",
        .class_path_command = "mvn package dependency:copy-dependencies -DskipTests",
        .flink_or_null = flink,
    };
    read_packaging(&pom, &build);
    return build;
}

/* --- Gradle ------------------------------------------------------------------------------------ */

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
