# Sinks that are given as SQL files.

# build/sql/CONNECTOR_FLINK.classpath has the jars of those versions.
build/sql/%.classpath: docs/examples/sql/pom.xml | java-host
	$(MAVEN) -f $< org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath \
	    -Dconnector.version=$(firstword $(subst _, ,$*)) -Dflink.version=$(lastword $(subst _, ,$*)) \
	    $(if $(findstring _1.20,$*),-Djdbc.version=3.3.0-1.20) -Dmdep.outputFile=$(abspath $@)
	@touch $@

SQL_PATHS := build/sql/5.0.0-2.2_2.2.0.classpath build/sql/3.4.0-1.20_1.20.3.classpath

.PHONY: sql-unit
CI_STEPS += sql-unit
sql-unit: build/java/tests.ok $(firstword $(SQL_PATHS)) build/java/flink-2.2.0.classpath ## the unit tests that need Flink's planner
	tools/interop/offline $${JAVA_HOME:+$$JAVA_HOME/bin/}java -XX:+UseSerialGC -XX:TieredStopAtLevel=1 \
	    -Dsinkproof.test.sql=true --add-opens=java.base/java.util=ALL-UNNAMED \
	    -cp "$(JAVA_HOST):build/java/host/test-classes:$$(cat $(firstword $(SQL_PATHS))):$$(cat build/java/flink-2.2.0.classpath)" \
	    org.junit.platform.console.ConsoleLauncher execute -c io.sinkproof.flink.sql.SqlSinkTest \
	    -c io.sinkproof.flink.sql.RowsTest -c io.sinkproof.flink.sql.PlanRulesTest \
	    --details summary --disable-banner --disable-ansi-colors --fail-if-no-tests

.PHONY: sql-template
CHECK_STEPS += sql-template
sql-template: build/sinkproof shim java-host ## a new SQL project passes its check
	rm -rf build/sql/new && build/sinkproof new-sink --language sql build/sql/new
	$(MAKE) -C build/sql/new lib
	tools/interop/offline $(MAKE) -C build/sql/new check SINKPROOF=$(abspath build/sinkproof) \
	    FLAGS='--seeds $(or $(CASE_SEEDS),1-30)'
