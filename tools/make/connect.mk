# Kafka Connect sinks (docs/connect.md). The example is the project that `new-sink` makes.
.PHONY: kafka-jars

CONNECT_TEMPLATE := scenarios/new_sink_connect
CONNECT_EXAMPLE := build/connect/orders/connector.json
kafka_jars = tools/setup packages default-jdk-headless maven iproute2 && rm -rf $(@D) && \
    mkdir -p build/connect/$1 && sed s/@NAME@/worker/ $< >build/connect/$1/pom.xml && \
    $(MAVEN) -f build/connect/$1/pom.xml -Dkafka.version=$1 dependency:copy-dependencies \
    -DoutputDirectory=$(CURDIR)/$(@D) && touch $@

kafka-jars: build/hosts/kafka/fetched ## the jars of a Connect worker, which `check` uses without KAFKA_HOME

build/hosts/kafka/fetched: $(CONNECT_TEMPLATE)/pom.xml.in
	$(call kafka_jars,4.2.0)

build/connect/kafka-3.9/fetched: $(CONNECT_TEMPLATE)/pom.xml.in
	$(call kafka_jars,3.9.2)

$(CONNECT_EXAMPLE): $(wildcard $(CONNECT_TEMPLATE)/*.in) | build/sinkproof
	rm -rf $(@D) && build/sinkproof new-sink --language connect $(@D) >/dev/null

CONNECT_BUILT := build/sinkproof shim java-host kafka-jars $(CONNECT_EXAMPLE)

# These use a real broker and a real standalone worker. two-phase.mk has the rules for the first two.
REAL_CONNECT := build/interop/kafka/fetched build/interop/librdkafka/installed java-host kafka-jars
CONNECT_SCHEDULES ?= 12
# Takes the script's name, its plugin's sources, and its last argument.
with_real_connect = rm -rf build/connect/$1 && \
    javac -Xlint:all,-path -Werror -proc:none -cp 'build/hosts/kafka/*' -d build/connect/$1/plugins/$1 $2 && \
    tools/interop/offline build/interop/librdkafka/bin/python -B tools/interop/connect/$1.py build/connect/$1 $3

INTEROP_STEPS += connect-conformance
.PHONY: connect-conformance known-bug-connect
connect-conformance: $(REAL_CONNECT) ## a task gets the same calls from the host as from a real worker; CONNECT_SCHEDULES=12
	$(call with_real_connect,compare,tools/interop/connect/Recorder.java,$(CONNECT_SCHEDULES))

KNOWN_BUG_STEPS += known-bug-connect
known-bug-connect: $(REAL_CONNECT) ## two bugs of Kafka Connect's worker, on a real one
	$(call with_real_connect,redelivery,tools/interop/connect/Recorder.java,)
