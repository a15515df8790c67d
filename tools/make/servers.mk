# Real servers behind the link.

SERVER_TESTS = $(PYTHON_WITH_CLIENTS) PYTHONPATH=$(abspath $(PYTHON_HOST)) SINKPROOF=$(abspath build/sinkproof) \
    tools/interop/offline $(PYTHON_TOOLS)/pytest -q -p no:cacheprovider

.PHONY: mariadb-quick server-tests
TEST_STEPS += mariadb-quick
INTEROP_STEPS += server-tests

# mariadb-server-core has the program without a system service.
mariadb-quick: python-clients shim build/linters/pytest-installed ## a sink holds on MariaDB, a planted bug is found, and nothing is left behind
	tools/setup packages mariadb-server-core
	$(check_python) docs/examples/python/mysql_sink.py --seeds 1-12 --jobs 1 --repeat 4
	CHECK_FLAGS='--jobs 1 --repeat 1' $(PLANTED_IN_PYTHON) mysql-table-has-no-key
	$(SERVER_TESTS) tools/interop/servers/test_life_cycle.py -k mysql

.PHONY: mysql-jdbc
INTEROP_STEPS += mysql-jdbc,MYSQL_SEEDS=1-20
MYSQL_SEEDS ?= 1-1000
mysql-jdbc: build/sinkproof shim build/jdbc/classpath build/sql/5.0.0-2.2_2.2.0.classpath ## Flink's jdbc connector on MariaDB holds at least once, and not exactly once; MYSQL_SEEDS=1-1000
	tools/setup packages mariadb-server-core
	$(CHECK_JDBC) 'example.MySql$$AtLeastOnce' --seeds $(MYSQL_SEEDS)
	tools/interop/offline build/sinkproof check docs/examples/sql/prices.sql --seeds $(MYSQL_SEEDS) \
	    --classpath @build/sql/5.0.0-2.2_2.2.0.classpath --out build/jdbc/found
	tools/interop/two_phase/expect 1 'early visibility' check 'example.MySql$$ExactlyOnce' \
	    --classpath @build/jdbc/classpath --stop-at no-early-visibility --repeat 1 --shrink-for 0s --out build/jdbc/found

.PHONY: server-bench
server-bench: python-clients shim ## the cost of a run on a real PostgreSQL, beside the model
	tools/setup packages postgresql
	$(PYTHON_WITH_CLIENTS) tools/interop/offline python3 -B tools/interop/servers/bench.py

FRAMEWORKS := docs/examples/frameworks
FRAMEWORK_SEEDS ?= 1-1000

build/frameworks/installed: $(FRAMEWORKS)/requirements.txt
	python3 -m venv $(@D) && $(@D)/bin/pip install -q --disable-pip-version-check -r $<
	touch $@

.PHONY: postgres-frameworks
INTEROP_STEPS += postgres-frameworks,FRAMEWORK_SEEDS=1-10
postgres-frameworks: build/sinkproof shim build/frameworks/installed ## SQLAlchemy, pandas, Django and dlt on a real PostgreSQL; FRAMEWORK_SEEDS=1-1000
	tools/setup packages postgresql
	for sink in $(FRAMEWORKS)/*_sink.py; do \
	    SINKPROOF_PYTHON=$(abspath build/frameworks/bin/python) tools/interop/offline \
	        build/sinkproof check $$sink --seeds $(FRAMEWORK_SEEDS) --out build/frameworks/found || exit; \
	done

DOCUMENTS := docs/examples/documents
DOCUMENT_SEEDS ?= 1-1000
CHECK_DOCUMENTS = PATH=$$PATH:$(abspath build/documents/servers/bin) tools/interop/offline build/sinkproof check --classpath @build/documents/classpath \
    --seeds $(DOCUMENT_SEEDS) --out build/documents/found

build/documents/classpath: $(DOCUMENTS)/pom.xml $(wildcard $(DOCUMENTS)/src/main/java/example/*.java) | java-host
	$(call example_classpath,)

build/documents/servers/installed:
	command -v mongod && command -v opensearch || \
	    micromamba create -q -y -p $(abspath $(@D)) --override-channels -c conda-forge mongodb opensearch || \
	    { echo 'put micromamba, or mongod and opensearch, on the PATH' >&2; exit 1; }
	mkdir -p $(@D) && touch $@

.PHONY: document-sinks
document-sinks: build/sinkproof shim build/documents/classpath build/documents/servers/installed ## Flink's connectors for MongoDB, OpenSearch and Elasticsearch, with servers from the PATH or micromamba; DOCUMENT_SEEDS=1-1000
	for sink in example.MongoOrders example.OpenSearchOrders $(DOCUMENTS)/*.sql; do \
	    $(CHECK_DOCUMENTS) $$sink || exit; \
	done

server-tests: python-clients shim build/linters/pytest-installed ## real servers: life cycle, schemas, types, locks and guards; MongoDB and OpenSearch if they are on the PATH
	tools/setup packages mariadb-server-core postgresql redis-server
	$(SERVER_TESTS) tools/interop/servers
