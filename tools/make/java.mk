# The Java host. No other target needs a JVM unless it depends on one of these.
.PHONY: java-host

MAVEN := MAVEN_OPTS='-XX:+UseSerialGC -XX:TieredStopAtLevel=1' mvn -B -q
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
