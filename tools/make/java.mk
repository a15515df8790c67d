# The Java host. No other target needs a JVM unless it depends on one of these.
.PHONY: java-host java-test java-quick java-examples java-template java-bugs java-bench
TEST_STEPS += java-test java-quick
CHECK_STEPS += java-test java-examples java-template

# Maven does not lock its local repository.
MAVEN := MAVEN_OPTS='-XX:+UseSerialGC -XX:TieredStopAtLevel=1' flock $(CURDIR)/tools/make/java.mk mvn -B -q
JAVA_HOST := build/hosts/sinkproof-flink.jar

java-host: $(JAVA_HOST) ## the jar that runs Flink sinks under `check`

$(JAVA_HOST): sinks/hosts/java/pom.xml sinks/hosts/java/sinkproof-flink.pom \
    $(shell find sinks/hosts/java/src/main -type f)
	tools/setup packages default-jdk-headless maven
	$(MAVEN) -f sinks/hosts/java/pom.xml -Dmaven.test.skip package
	mkdir -p $(@D)
	cp sinks/hosts/java/sinkproof-flink.pom $(@D)
	cp build/java/host/sinkproof-flink.jar $@.new && mv $@.new $@

build/flink/classpath: $(JAVA_HOST)

# One jar serves all, so the tests are compiled once and run on each.
FLINK_VERSIONS := 2.2.0 1.20.5 2.0.2 2.1.1 2.3.0
JAVA_TEST_PATHS := $(FLINK_VERSIONS:%=build/java/flink-%.classpath)

# The file connector of 2.0.2 does not resolve, so that version gets the next one's.
$(JAVA_TEST_PATHS): build/java/flink-%.classpath: sinks/hosts/java/pom.xml | $(JAVA_HOST)
	$(MAVEN) -f $< -Ptests -Dflink.version=$* -Dflink.files.version=$(*:2.0.2=2.1.1) dependency:build-classpath \
	    -DexcludeArtifactIds=asm,jackson-core -Dmdep.outputFile=$(abspath $@)
	@touch $@

build/java/tests.ok: $(JAVA_HOST) sinks/hosts/java/checkstyle.xml \
    $(shell find sinks/hosts/java/src/test -type f)
	$(MAVEN) -f sinks/hosts/java/pom.xml -Ptests test-compile checkstyle:check
	@touch $@

java-test: build/sinkproof shim build/java/tests.ok $(firstword $(JAVA_TEST_PATHS)) ## the Java host: lint and unit tests
	tools/interop/offline tools/java-test $(firstword $(JAVA_TEST_PATHS))

CONFORMANCE_SEEDS ?= 18
CHECK_STEPS += java-conformance

.PHONY: java-conformance
java-conformance: build/sinkproof shim build/java/tests.ok $(JAVA_TEST_PATHS) ## on each version of Flink, the host makes the calls of a MiniCluster; CONFORMANCE_SEEDS=18
	tools/interop/offline tools/java-test $(JAVA_TEST_PATHS)
	tools/interop/offline tools/java-conformance $(CONFORMANCE_SEEDS) $(JAVA_TEST_PATHS)

JAVA_EXAMPLES := BigQueryAtLeastOnce BigQueryExactlyOnce BigQueryBuffered BigtableAtLeastOnce \
    BigtableExactlyOnce CloudTasksAtLeastOnce CloudTasksExactlyOnce PubSubAtLeastOnce PubSubAsync \
    SpannerEffectivelyOnce SpannerUpserts PubSubOrdered BigQueryRouted
BUGS ?=
JAVA_SEEDS ?= 1-100
EXAMPLES_BUILT := build/sinkproof shim build/flink/classpath
CHECK_EXAMPLE = tools/interop/offline build/sinkproof check --out build/java/failures \
    --classpath "build/flink/target/classes:$$(cat build/flink/classpath)"
PLANTED_IN_JAVA := tools/interop/offline tools/planted-bugs java

java-quick: $(EXAMPLES_BUILT) ## a short check of one example sink in Java, and of a bug planted in it
	$(CHECK_EXAMPLE) example.PubSubAsync --seeds 1-40 --jobs 1
	CHECK_FLAGS='--jobs 1 --repeat 1' $(PLANTED_IN_JAVA) buffer-not-in-state

CI_STEPS += java-exactly-once java-conformance-quick java-bug-sample

.PHONY: java-exactly-once java-conformance-quick
java-exactly-once: $(EXAMPLES_BUILT) ## an exactly-once sink in Java holds through every kind of large run
	@$(call sampled,100 seeds)
	$(CHECK_EXAMPLE) example.BigQueryExactlyOnce --seeds 1-100 --jobs 1

java-conformance-quick: build/sinkproof shim build/java/tests.ok $(firstword $(JAVA_TEST_PATHS)) ## the host makes the calls of a MiniCluster, for six schedules
	@$(call sampled,six schedules on one version of Flink)
	tools/interop/offline tools/java-conformance 6 $(firstword $(JAVA_TEST_PATHS))

SAMPLE_JAVA_BUGS := append-without-offset commit-at-barrier end-not-drained publish-not-awaited \
    random-task-name

.PHONY: java-bug-sample
java-bug-sample: $(EXAMPLES_BUILT) ## `check` finds five bugs planted in the Java examples
	@$(call sampled,$(words $(SAMPLE_JAVA_BUGS)) of the planted bugs)
	CHECK_FLAGS='--jobs 1 --repeat 1' $(PLANTED_IN_JAVA) $(SAMPLE_JAVA_BUGS)

java-examples: $(EXAMPLES_BUILT) ## check every example sink in Java; JAVA_SEEDS=1-3000
	for name in $(JAVA_EXAMPLES); do $(CHECK_EXAMPLE) example.$$name --seeds $(JAVA_SEEDS) || exit; done

# The first Maven run fetches what the second one needs.
java-template: build/sinkproof shim $(JAVA_HOST) ## a new Java sink builds and passes its check and its JUnit test
	rm -rf build/java/new && build/sinkproof new-sink --language java build/java/new
	cd build/java/new && $(MAVEN) test -Dgroups=none && \
	    $(MAKE) target/classpath SINKPROOF=$(abspath build/sinkproof)
	tools/interop/offline $(MAKE) -j1 -C build/java/new check test \
	    SINKPROOF=$(abspath build/sinkproof) FLAGS='--seeds $(JAVA_SEEDS)'

java-bugs: $(EXAMPLES_BUILT) ## `check` finds every bug planted in the Java examples; BUGS=NAME
	$(PLANTED_IN_JAVA) $(BUGS)

java-bench: $(EXAMPLES_BUILT) ## runs per CPU second of a Java sink, beside a warm MiniCluster
	tools/interop/offline tools/java-bench
