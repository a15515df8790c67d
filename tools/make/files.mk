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

build/iceberg/classpath: docs/examples/iceberg/pom.xml $(wildcard docs/examples/iceberg/src/main/java/*/*.java) \
    $(wildcard docs/examples/iceberg/upstream/*.java) $(FILES_EXAMPLE)/src/main/java/upstream/SteppedJob.java | java-host
	$(call example_classpath,)

FILES_NEWEST := 2.3.0
FILES_SEEDS ?= 1-2000
FILES_PATH := build/files/$(FILES_NEWEST)/classpath
FILES_BUILT := build/sinkproof shim java-host $(FILES_PATH)

# Takes the sink with its flags, and the file with its class path.
sweep_files = tools/interop/offline build/sinkproof check $(1) --classpath @$(2) \
    --seeds $(FILES_SEEDS) --out build/files/failures
# Takes the exit status, a pattern for the report, and the sink with its flags.
expect_files = rm -rf build/files/$@ && tools/interop/two_phase/expect $(1) $(2) check $(3) \
    --classpath @$(FILES_PATH) --out build/files/$@

.PHONY: file-sink file-tables gs-sink iceberg-sink file-sink-conditions known-bug-files
CHECK_STEPS += file-sink-conditions

file-sink: $(FILES_BUILT) ## check the newest FileSink with JSON, Avro and Parquet; FILES_SEEDS=1-2000
	$(call sweep_files,example.JsonFiles,$(FILES_PATH))
	$(call sweep_files,'example.BulkFiles$$Avro',$(FILES_PATH))
	$(call sweep_files,'example.BulkFiles$$Parquet',$(FILES_PATH))

sweep_table = $(call sweep_files,$(1).sql --accept $(1)-accepted.txt,$(FILES_PATH))

file-tables: $(FILES_BUILT) ## check SQL filesystem with partition commit, and with compaction; FILES_SEEDS=1-2000
	$(call sweep_table,docs/examples/sql/clicks)
	$(call sweep_table,docs/examples/sql/merged-clicks)

gs-sink: build/sinkproof shim build/gs/classpath ## check FileSink on gs://; FILES_SEEDS=1-2000
	$(call sweep_files,example.BucketFiles,build/gs/classpath)

ICEBERG_ACCEPTED := --accept docs/examples/iceberg/accepted.txt

iceberg-sink: build/sinkproof shim build/iceberg/classpath ## check IcebergSink's appends and upserts; FILES_SEEDS=1-2000
	$(call sweep_files,example.Appends $(ICEBERG_ACCEPTED),build/iceberg/classpath)
	$(call sweep_files,example.Upserts $(ICEBERG_ACCEPTED) --without late-writes,build/iceberg/classpath)

FIND_ONLY := --shrink-for 0s --repeat 0 --stop-at any

file-sink-conditions: $(FILES_BUILT) ## sinks lose data outside the conditions of files, and where a rename does not replace
	$(call expect_files,1,'data loss',example.JsonFiles $(FIND_ONLY) --without files-kept)
	$(call expect_files,1,'data loss',example.JsonFiles $(FIND_ONLY) --without durable-names)
	$(call expect_files,0,holds,example.JsonFiles $(FIND_ONLY) --without durable-names \
	    --set sync_directories=true --seeds 1-100)
	$(call expect_files,1,'data loss',example.RewrittenFile $(FIND_ONLY))
	$(call expect_files,0,holds,example.RewrittenFile $(FIND_ONLY) --set model.rename=posix --seeds 1-50)

KNOWN_BUG_STEPS += known-bug-files
known-bug-files: $(FILES_BUILT) ## bugs of FileSink's compaction and SQL filesystem, under check and on Flink alone
	$(call expect_files,1,'data loss.*state of "Sink: CompactorOperator"',example.MergedFiles)
	$(call expect_files,1,'early visibility|duplicate|data loss',docs/examples/sql/clicks.sql \
	    $(FIND_ONLY))
	$(call expect_files,1,'NoSuchElementException',docs/examples/sql/merged-clicks.sql $(FIND_ONLY) --set engine.bounded=false)
	tools/interop/offline java -cp "$$(cat $(FILES_PATH))" upstream.CompactionLoss
	tools/interop/offline java -cp "$$(cat $(FILES_PATH))" upstream.TableBugs

.PHONY: known-bug-iceberg
KNOWN_BUG_STEPS += known-bug-iceberg
known-bug-iceberg: build/sinkproof shim build/iceberg/classpath ## IcebergSink 1.11.0 loses and duplicates rows, under check and without it
	rm -rf build/iceberg/found && tools/interop/two_phase/expect 1 'data loss' check example.Appends \
	    $(FIND_ONLY) --classpath @build/iceberg/classpath --out build/iceberg/found
	tools/interop/offline java -cp "$$(cat build/iceberg/classpath)" upstream.LastCommitLoss
	tools/interop/offline java -cp "$$(cat build/iceberg/classpath)" upstream.SnapshotLoss
	tools/interop/offline java -cp "$$(cat build/iceberg/classpath)" org.apache.iceberg.flink.sink.DoubleCommit
