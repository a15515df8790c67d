# Flink's published FileSink and IcebergSink under `check`.

FILES_EXAMPLE := docs/examples/files
FILES_SOURCES := $(wildcard $(FILES_EXAMPLE)/src/main/java/*/*.java)

# Writes the class path of an example, from its pom.xml and sources. The argument goes to Maven.
define example_classpath
rm -rf $(@D) && mkdir -p $(@D)
$(MAVEN) -f $< org.apache.maven.plugins:maven-dependency-plugin:3.8.1:build-classpath \
    $(1) -Dmdep.outputFile=$(abspath $(@D))/jars
javac -proc:none -encoding UTF-8 -d $(@D)/classes -cp "$$(cat $(@D)/jars)" $(filter %.java,$^)
echo "$(abspath $(@D))/classes:$$(cat $(@D)/jars)" >$@
endef

# build/files/FLINK/classpath has the example's classes and the jars of that version.
build/files/%/classpath: $(FILES_EXAMPLE)/pom.xml $(FILES_SOURCES) | java-host
	$(call example_classpath,-Dflink.version=$*)

build/gs/classpath: docs/examples/gs/pom.xml $(wildcard docs/examples/gs/src/main/java/*/*.java) | java-host
	$(call example_classpath,)

build/iceberg/classpath: docs/examples/iceberg/pom.xml $(wildcard docs/examples/iceberg/src/main/java/*/*.java) | java-host
	$(call example_classpath,)

FILES_NEWEST := 2.3.0
FILES_SEEDS ?= 1-5000
FILES_BUILT := build/sinkproof shim java-host build/files/$(FILES_NEWEST)/classpath

.PHONY: file-sink file-sink-conditions
CHECK_STEPS += file-sink-conditions

file-sink: $(FILES_BUILT) ## check the newest FileSink; FILES_SEEDS=1-5000
	tools/interop/offline build/sinkproof check example.JsonFiles --seeds $(FILES_SEEDS) \
	    --classpath @build/files/$(FILES_NEWEST)/classpath --out build/files/failures

CHECK_FILES = check example.JsonFiles --classpath @build/files/$(FILES_NEWEST)/classpath \
    --out build/files/failures --shrink-for 0s --stop-at any

file-sink-conditions: $(FILES_BUILT) ## FileSink loses data outside its conditions; directory syncs replace one
	tools/interop/two_phase/expect 1 'data loss' $(CHECK_FILES) --without files-kept
	tools/interop/two_phase/expect 1 'data loss' $(CHECK_FILES) --without durable-names
	tools/interop/two_phase/expect 0 'holds' $(CHECK_FILES) --without durable-names \
	    --set sync_directories=true --seeds 1-100
