# PostgreSQL's protocol: real clients compared with a real server, and Flink's JdbcSink under `check`.

JDBC_EXAMPLE := docs/examples/jdbc
JDBC_SOURCES := $(wildcard $(JDBC_EXAMPLE)/src/main/java/example/*.java) $(wildcard $(JDBC_EXAMPLE)/upstream/*.java) $(wildcard tools/interop/postgres/*.java)
JDBC_SEEDS ?= 1-2000
POSTGRES_SCRIPTS ?= 100
compare_postgres = tools/interop/offline /usr/bin/python3 -B tools/interop/postgres/compare.py $(POSTGRES_SCRIPTS)

build/jdbc/classpath: $(JDBC_EXAMPLE)/pom.xml $(JDBC_SOURCES) | java-host
	$(call example_classpath,)

.PHONY: postgres-clients
interop-postgres: postgres-clients
postgres-clients: python-clients build/jdbc/classpath ## psycopg and pgjdbc get the same results from serve as from PostgreSQL; POSTGRES_SCRIPTS=100
	tools/setup packages postgresql
	$(compare_postgres) tools/interop/clients/python tools/interop/postgres/psycopg_driver.py
	$(compare_postgres) java -Duser.timezone=UTC -cp "$$(cat build/jdbc/classpath)" JdbcDriver

CHECK_JDBC = tools/interop/offline build/sinkproof check --classpath @build/jdbc/classpath --out build/jdbc/found

.PHONY: jdbc-sink jdbc-conditions known-bug-jdbc
jdbc-sink: build/sinkproof shim build/jdbc/classpath ## JdbcSink holds at least once; JDBC_SEEDS=1-2000
	$(CHECK_JDBC) example.AtLeastOnce --seeds $(JDBC_SEEDS)

jdbc-conditions: build/sinkproof shim build/jdbc/classpath ## the conditions that JdbcSink needs at least once
	rm -rf build/jdbc/found
	$(CHECK_JDBC) example.AtLeastOnce --without each --seeds 1-40 --shrink-for 0s --repeat 0 | \
	    grep 'rests on: .*commits-kept'

KNOWN_BUG_STEPS += known-bug-jdbc
known-bug-jdbc: build/sinkproof shim build/jdbc/classpath ## exactly-once JdbcSink 4.0.0 commits too early, under check and on PostgreSQL
	tools/setup packages postgresql
	$(CHECK_JDBC) example.ExactlyOnce --seeds 1-10 --set batch_interval=0ms --shrink-for 0s --repeat 1 >build/jdbc/log; \
	    [ $$? -eq 1 ] && grep -m 1 'broken: .*no-early-visibility' build/jdbc/log
	tools/interop/offline /usr/bin/python3 -B tools/interop/postgres/server.py \
	    java -cp "$$(cat build/jdbc/classpath)" JdbcSinkBugs
