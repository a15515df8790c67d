# Flink's published FileSink under `check`.

FILES_EXAMPLE := docs/examples/files
FILES_SOURCES := $(wildcard $(FILES_EXAMPLE)/src/main/java/*/*.java)

# build/files/FLINK/classpath has the example's classes and the jars of that version.
build/files/%/classpath: $(FILES_EXAMPLE)/pom.xml $(FILES_SOURCES) | java-host
	rm -rf $(@D) && mkdir -p $(@D)
	$(MAVEN) -f $< org.apache.maven.plugins:maven-dependency-plugin:3.8.1:build-classpath \
	    -Dflink.version=$* -Dmdep.outputFile=$(abspath $(@D))/jars
	javac -proc:none -d $(@D)/classes -cp "$$(cat $(@D)/jars)" $(FILES_SOURCES)
	echo "$(abspath $(@D))/classes:$$(cat $(@D)/jars)" >$@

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
