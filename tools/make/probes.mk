# The probes of the clauses. They use the clients of the examples, and the pytest of the linters.

run_probes = SINKPROOF=$(abspath build/sinkproof) \
    PYTHONPATH=$(abspath sim/guest/python):$(abspath tools/interop/emulators):$$(echo $(CURDIR)/build/linters/lib/*/site-packages) \
    tools/interop/offline tools/interop/clients/python -m pytest -q -p no:cacheprovider --tb=short \
    tools/interop/probes -k

.PHONY: probes probes-emulators
CI_STEPS += probes
CHECK_STEPS += probes
INTEROP_STEPS += probes-emulators

probes: python-clients build/linters/pytest-installed ## the probes of the clauses, against `serve` and `serve --tls`
	$(run_probes) 'not an_emulator'

probes-emulators: python-clients build/linters/pytest-installed ## the same against Google's emulators
	$(run_probes) an_emulator
