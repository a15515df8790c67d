# Real servers behind the link.

SERVER_TESTS = $(PYTHON_WITH_CLIENTS) PYTHONPATH=$(abspath $(PYTHON_HOST)) SINKPROOF=$(abspath build/sinkproof) \
    tools/interop/offline $(PYTHON_TOOLS)/pytest -q -p no:cacheprovider

.PHONY: mariadb-quick server-tests
CI_STEPS += mariadb-quick
INTEROP_STEPS += server-tests

# mariadb-server-core has the program without a system service.
mariadb-quick: python-clients shim build/linters/pytest-installed ## a check on MariaDB leaves nothing behind
	tools/setup packages mariadb-server-core
	$(SERVER_TESTS) tools/interop/servers/test_life_cycle.py -k mysql

.PHONY: database-bench
database-bench: python-clients shim ## the cost of a worker's check on a real PostgreSQL, and how often its failures repeat
	tools/setup packages mariadb-server-core postgresql redis-server
	tools/interop/offline tools/interop/clients/python -B tools/interop/servers/worker_bench.py

build/documents/servers/installed:
	command -v mongod && command -v opensearch || \
	    micromamba create -q -y -p $(abspath $(@D)) --override-channels -c conda-forge mongodb opensearch || \
	    { echo 'put micromamba, or mongod and opensearch, on the PATH' >&2; exit 1; }
	mkdir -p $(@D) && touch $@

document-sinks: build/documents/servers/installed
release-check soak: $(if $(shell command -v micromamba),build/documents/servers/installed)
document-sinks cases release-check soak: export PATH := $(PATH):$(abspath build/documents/servers/bin)

server-tests: python-clients shim build/linters/pytest-installed ## real servers: life cycle, schemas, types, locks and guards; MongoDB and OpenSearch if they are on the PATH
	tools/setup packages mariadb-server-core postgresql redis-server
	$(SERVER_TESTS) tools/interop/servers
	$(call run_cases,--group $@)
