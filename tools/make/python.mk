# The Python host and the example sinks that run on it.

PYTHON_HOST := sinks/hosts/python
PYTHON_TOOLS := build/linters/bin

.PHONY: python-host
TEST_STEPS += python-host

build/linters/pytest-installed: build/linters/installed
	$(PYTHON_TOOLS)/pip install -q --disable-pip-version-check pytest==9.2.0 debugpy==1.8.23
	touch $@

python-host: shim build/linters/pytest-installed ## the Python host: ruff, mypy --strict and its unit tests
	$(PYTHON_TOOLS)/ruff check --quiet --no-cache $(PYTHON_HOST)
	$(PYTHON_TOOLS)/ruff format --quiet --no-cache --diff $(PYTHON_HOST)
	$(PYTHON_TOOLS)/mypy --strict --cache-dir build/linters/cache $(PYTHON_HOST)/sinkproof
	PYTHONPATH=$(PYTHON_HOST) $(PYTHON_TOOLS)/pytest -q -p no:cacheprovider $(PYTHON_HOST)/tests
