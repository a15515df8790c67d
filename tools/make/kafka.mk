# Flink's published KafkaSink under `check`.

KAFKA_EXAMPLE := docs/examples/kafka
KAFKA_SOURCES := $(wildcard $(KAFKA_EXAMPLE)/src/main/java/example/*.java)

# build/kafka/CONNECTOR_FLINK/classpath has the example's classes and the jars of those versions.
build/kafka/%/classpath: $(KAFKA_EXAMPLE)/pom.xml $(KAFKA_SOURCES) | java-host
	rm -rf $(@D) && mkdir -p $(@D)
	$(MAVEN) -f $< org.apache.maven.plugins:maven-dependency-plugin:3.8.1:build-classpath \
	    -Dconnector.version=$(firstword $(subst _, ,$*)) -Dflink.version=$(lastword $(subst _, ,$*)) \
	    -Dmdep.outputFile=$(abspath $(@D))/jars
	javac -proc:none -d $(@D)/classes -cp "$$(cat $(@D)/jars)" \
	    $(filter-out $(if $(filter 3.%,$*),%/Pooling.java),$(KAFKA_SOURCES))
	echo "$(abspath $(@D))/classes:$$(cat $(@D)/jars)" >$@

KAFKA_NEWEST := 5.0.0-2.2_2.2.0
KAFKA_SEEDS ?= 1-5000
kafka_releases = build/sinkproof shim java-host $(patsubst %,build/kafka/%/classpath,$1)

.PHONY: known-bug-kafka flink-35749 flink-37622 kafka-sink
TEST_STEPS += flink-35749
KNOWN_BUG_STEPS += known-bug-kafka
known-bug-kafka: flink-35749 flink-37622 ## two fixed bugs of KafkaSink are found, and not after their fixes

.PHONY: known-bug-leak
KNOWN_BUG_STEPS += known-bug-leak
LEAK_PATH = build/kafka/leak:$$(cat build/kafka/$(KAFKA_NEWEST)/jars)
known-bug-leak: build/kafka/$(KAFKA_NEWEST)/classpath build/interop/kafka/fetched build/interop/librdkafka/installed ## KafkaSink leaks an AdminClient, on a MiniCluster and a broker
	rm -rf build/kafka/leak
	javac -proc:none -nowarn -d build/kafka/leak -cp "$(LEAK_PATH)" $(KAFKA_EXAMPLE)/upstream/AdminClientLeak.java \
	    docs/examples/files/src/main/java/upstream/SteppedJob.java
	tools/interop/offline build/interop/librdkafka/bin/python -B tools/interop/connect/with_broker.py build/kafka/leak \
	    java -cp "$(LEAK_PATH)" upstream.AdminClientLeak

flink-35749: $(call kafka_releases,3.2.0-1.19_1.20.1 3.3.0-1.20_1.20.1) ## check finds FLINK-35749 in KafkaSink 3.2.0, and not in 3.3.0
	tools/interop/two_phase/kafka-known-bug FLINK-35749 AtLeastOnce 3.2.0-1.19_1.20.1 3.3.0-1.20_1.20.1 \
	    Produce

# Flink 2.0.0 itself commits early after the end of input, so the fixed connector runs on 2.0.2.
flink-37622: $(call kafka_releases,3.4.0-1.20_1.20.5 4.0.1-2.0_2.0.2)
	tools/interop/two_phase/kafka-known-bug FLINK-37622 ExactlyOnce 3.4.0-1.20_1.20.5 4.0.1-2.0_2.0.2 \
	    engine.runtime=batch

kafka-sink: $(call kafka_releases,$(KAFKA_NEWEST)) ## check the newest KafkaSink in its three modes, and with declarations; KAFKA_SEEDS=1-5000
	status=0; for class in AtLeastOnce ExactlyOnce Pooling Upserts Routed; do \
	    tools/interop/offline build/sinkproof check example.$$class --seeds $(KAFKA_SEEDS) \
	        --accept $(KAFKA_EXAMPLE)/$$([ $$class != Pooling ] || echo pooling-)accepted.txt \
	        --out build/kafka/$$class --classpath @build/kafka/$(KAFKA_NEWEST)/classpath || status=1; \
	done; exit $$status

KAFKA_CLASSPATH = --classpath @build/kafka/$(KAFKA_NEWEST)/classpath --out build/kafka/conditions
CHECK_KAFKA = check example.ExactlyOnce $(KAFKA_CLASSPATH) --shrink-for 0s --stop-at any \
    --accept $(KAFKA_EXAMPLE)/accepted.txt

.PHONY: kafka-conditions
CHECK_STEPS += kafka-conditions
kafka-conditions: $(call kafka_releases,$(KAFKA_NEWEST)) ## KafkaSink loses data outside its conditions, and timing gives its margin
	tools/interop/two_phase/expect 1 'data loss' $(CHECK_KAFKA) --without transaction-timeout
	tools/interop/two_phase/expect 1 'data loss' $(CHECK_KAFKA) --without ordered-inits
	tools/interop/two_phase/expect 0 ' 179\.99[0-9]* s +transaction_timeout' \
	    timing $(KAFKA_EXAMPLE)/timeouts.json --sink example.ExactlyOnce $(KAFKA_CLASSPATH) \
	    --flink-config $(KAFKA_EXAMPLE)/config.yaml
