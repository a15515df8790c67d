/* Recognises a project's Flink jobs, SQL scripts, connectors and sinks, by the text of their files.
 *
 * - a worker's `command`: Compose files, Dockerfiles, a Procfile and app.yaml; the scripts of
 *   package.json and pyproject.toml; the main class of Maven, Gradle or Spring Boot; or a Cloud Run
 *   function that Python or Node registers. Where nothing is declared, a module's only main program
 *   or function that reads messages is written, and called a guess.
 * - `env`: The same files, Compose's `env_file`, and `.env.example`. `init` never reads `.env`. It
 *   names the variables that it leaves out: those of the image, such as `PATH`, and those in an
 *   `env_file` that may be secret.
 * - `records`: A `.jsonl` file with `{n}`. Otherwise `init` writes `NAME.samples.jsonl` from the
 *   JSON fixture that has the most fields that the code names, or for you to fill in.
 * - `schema`: A schema.sql at the top of the worker's module, unless its code names that file
 * - a `target`: A Flink job's jar, with its class, Flink version and settings; a SQL file with a
 *   `'connector'`, or its folder; a Kafka Connect sink's settings; a `SinkUnderTest`,
 *   `StreamUnderTest` or `sinkproof.Sink`
 *
 * Other schemas, and arguments that only a README or a Kubernetes manifest names, are left to you.
 * A declared command keeps its flags and arguments. Only the paths of the interpreter, the program
 * and a jar change to those in your checkout, and wrappers such as `tini` are removed. A start
 * script that does more than start one program runs as it is.
 *
 * A program counts as a worker if it uses a function or class that reads messages, in Python, Node,
 * Java, Kotlin or Go. If `init` cannot tell which program to start, or how, it lists the candidates
 * instead of writing their checks. */
#ifndef SIM_PROJECT_INIT_PROGRAMS_H
#define SIM_PROJECT_INIT_PROGRAMS_H

#include "scenarios/read/project/sources.h"
#include "sim/project/init/program.h"

void programs_find(struct project *project, struct program_list *programs);

#endif
