# Sinks that are given as SQL files.
.PHONY: sql-quick sql-test
TEST_STEPS += sql-quick
CHECK_STEPS += sql-test

# build/sql/CONNECTOR_FLINK.classpath has the jars of those versions.
build/sql/%.classpath: docs/examples/sql/pom.xml | java-host
	$(MAVEN) -f $< org.apache.maven.plugins:maven-dependency-plugin:3.8.1:build-classpath \
	    -Dconnector.version=$(firstword $(subst _, ,$*)) -Dflink.version=$(lastword $(subst _, ,$*)) \
	    $(if $(findstring _1.20,$*),-Djdbc.version=3.3.0-1.20) -Dmdep.outputFile=$(abspath $@)
	@touch $@

SQL_PATHS := build/sql/5.0.0-2.2_2.2.0.classpath build/sql/3.4.0-1.20_1.20.3.classpath
SQL_SEEDS ?= 1-30

sql-quick: build/sinkproof shim java-host $(firstword $(SQL_PATHS)) ## a short check of a job with two sinks, on a distribution of Flink
	tools/interop/offline tools/sql-test quick @$(firstword $(SQL_PATHS)) 1-5

.PHONY: sql-must-fail
CI_STEPS += sql-must-fail
sql-must-fail: build/sinkproof shim java-host $(firstword $(SQL_PATHS)) ## check finds the wrong final values of a buffered, parallel upsert-kafka table
	rm -rf build/sql/found
	tools/interop/two_phase/expect 1 'wrong final value' check docs/examples/sql/totals.sql \
	    --classpath @$(firstword $(SQL_PATHS)) --stop-at latest-per-key --jobs 1 --repeat 1 \
	    --shrink-for 0s --out build/sql/found --html build/sql/found.html
	grep -o -m 1 '>writer1</text>' build/sql/found.html

.PHONY: sql-one-finding
CHECK_STEPS += sql-one-finding
sql-one-finding: build/sinkproof shim java-host $(firstword $(SQL_PATHS)) ## every symptom of that table's bug has the same finding
	echo 'corruption/Produce/reordered  the changes are not shuffled by key' >build/sql/totals-accepted.txt
	tools/interop/two_phase/expect 0 'except for 1 accepted finding' check docs/examples/sql/totals.sql \
	    --classpath @$(firstword $(SQL_PATHS)) --accept build/sql/totals-accepted.txt --out build/sql/found

.PHONY: sql-unit
TEST_STEPS += sql-unit
sql-unit: build/java/tests.ok $(firstword $(SQL_PATHS)) build/java/flink-2.2.0.classpath ## the unit tests that need Flink's planner
	tools/interop/offline $${JAVA_HOME:+$$JAVA_HOME/bin/}java -XX:+UseSerialGC -XX:TieredStopAtLevel=1 \
	    -Dsinkproof.test.sql=true --add-opens=java.base/java.util=ALL-UNNAMED \
	    -cp "$(JAVA_HOST):build/java/host/test-classes:$$(cat $(firstword $(SQL_PATHS))):$$(cat build/java/flink-2.2.0.classpath)" \
	    org.junit.platform.console.ConsoleLauncher execute -c io.sinkproof.flink.sql.SqlSinkTest \
	    --details summary --disable-banner --disable-ansi-colors --fail-if-no-tests

# In batch mode, the Kafka connector for Flink 1.20 loses rows (FLINK-37622).
sql-test: build/sinkproof shim java-host $(SQL_PATHS) ## SQL files on Flink 2.2 and 1.20: verdicts and errors; SQL_SEEDS=1-30
	tools/interop/offline tools/sql-test all @$(firstword $(SQL_PATHS)) $(SQL_SEEDS)
	tools/interop/offline tools/sql-test all @$(lastword $(SQL_PATHS)) $(SQL_SEEDS) --set engine.runtime=streaming

.PHONY: sql-bench
sql-bench: $(call kafka_releases,$(KAFKA_NEWEST)) $(firstword $(SQL_PATHS)) ## the cost of a run from SQL, beside the same sink from Java
	tools/interop/offline tools/java-bench @build/kafka/$(KAFKA_NEWEST)/classpath @$(firstword $(SQL_PATHS))

.PHONY: sql-template
CHECK_STEPS += sql-template
sql-template: build/sinkproof shim java-host ## a new SQL project passes its check
	rm -rf build/sql/new && build/sinkproof new-sink --language sql build/sql/new
	$(MAKE) -C build/sql/new lib
	tools/interop/offline $(MAKE) -C build/sql/new check SINKPROOF=$(abspath build/sinkproof) \
	    FLAGS='--seeds $(SQL_SEEDS)'

build/sql/lakes.classpath: docs/examples/lakes/pom.xml | java-host
	$(MAVEN) -f $< org.apache.maven.plugins:maven-dependency-plugin:3.8.1:build-classpath \
	    -Dmdep.outputFile=$(abspath $@)
	@touch $@

build/sql/formats.classpath: docs/examples/sql/pom.xml | java-host
	$(MAVEN) -f $< -Pformats org.apache.maven.plugins:maven-dependency-plugin:3.8.1:build-classpath \
	    -Dmdep.outputFile=$(abspath $@)
	@touch $@

.PHONY: sql-formats sql-lakes
CHECK_STEPS += sql-formats sql-lakes
sql-formats: build/sinkproof shim java-host build/sql/formats.classpath ## SQL tables in Avro, CSV, protobuf and Parquet, and a schema registry; SQL_SEEDS=1-30
	tools/interop/offline tools/sql-test formats @build/sql/formats.classpath $(SQL_SEEDS)

sql-lakes: build/sinkproof shim java-host build/sql/lakes.classpath ## SQL tables of Iceberg and Paimon; SQL_SEEDS=1-30
	tools/interop/offline tools/sql-test lakes @build/sql/lakes.classpath $(SQL_SEEDS)
