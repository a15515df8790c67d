# The Python host.

PYTHON_HOST := sim/guest/python
PYTHON_TOOLS := build/linters/bin

.PHONY: python-host python-clients python-manual
CI_STEPS += python-host python-manual
CHECK_STEPS += python-host python-manual

build/linters/pytest-installed: build/linters/installed tools/make/python.mk
	$(PYTHON_TOOLS)/pip install -q --disable-pip-version-check pytest==9.2.0 debugpy==1.8.23 coverage==7.19.0
	touch $@

TEST_HOST := PYTHONPATH=$(abspath $(PYTHON_HOST)) SINKPROOF=$(abspath build/sinkproof) \
    $(PYTHON_TOOLS)/pytest -q -p no:cacheprovider $(PYTHON_HOST)/tests

python-host: release shim build/linters/pytest-installed ## the Python host: ruff, mypy --strict and its unit tests
	$(PYTHON_TOOLS)/ruff check --quiet --no-cache $(PYTHON_HOST)
	$(PYTHON_TOOLS)/ruff format --quiet --no-cache --diff $(PYTHON_HOST)
	$(PYTHON_TOOLS)/mypy --strict --python-version 3.10 --exclude /test_ --cache-dir build/linters/cache $(PYTHON_HOST)/sinkproof
	$(TEST_HOST) -k 'not test_the_manual'

python-manual: release build/linters/pytest-installed ## those of its tests that read the manual
	$(TEST_HOST) -k test_the_manual

# Google's clients are those of the examples of `serve`. Without a cache, each start compiles them.
PYTHON_VENV := $${SINKPROOF_VENV:-$(CURDIR)/build/interop/venv}
PYTHON_WITH_CLIENTS := SINKPROOF_PYTHON=$(PYTHON_VENV)/bin/python \
    PYTHONPYCACHEPREFIX=$(PYTHON_VENV)/cache PYTHONDONTWRITEBYTECODE=

python-clients: release
	tools/setup packages iproute2
	tools/interop/clients/python -c ''
