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
