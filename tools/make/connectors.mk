# Real frameworks and published libraries against `sinkproof serve`; docs/evidence.md has the results.
.PHONY: flink beam known-bug interop interop-quick

CONNECTOR_SEEDS ?= 20
ONLY ?=

build/flink/classpath build/beam/classpath: build/%/classpath: docs/examples/%/pom.xml \
    $$(wildcard docs/examples/$$*/src/main/java/*/*)
	tools/setup packages default-jdk-headless maven iproute2
	rm -rf $(@D) && mkdir -p build && cp -r docs/examples/$* $(@D)
	cd $(@D) && mvn -B -q compile dependency:build-classpath -Dmdep.outputFile=classpath

flink: build/sinkproof build/flink/classpath ## a job on Flink's MiniCluster against all five services; ONLY=pubsub
	tools/interop/offline tools/interop/connectors/jvm flink $(CONNECTOR_SEEDS) '$(ONLY)'

beam: build/sinkproof build/beam/classpath ## Apache Beam's connectors for four services; ONLY=pubsub
	tools/interop/offline tools/interop/connectors/jvm beam $(CONNECTOR_SEEDS) '$(ONLY)'

known-bug: build/sinkproof ## serve finds data loss in a published client, and none in its fixed release
	tools/interop/connectors/known-bug

interop: flink beam ## Google's Python clients, their Java clients in Flink, and Beam's connectors
	tools/interop/clients/run 5 '$(ONLY)'

interop-quick: build/sinkproof ## a short run of Google's Python client for Cloud Tasks
	tools/setup packages iproute2
	tools/interop/clients/run 2 cloudtasks
