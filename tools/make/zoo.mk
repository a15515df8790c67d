# Small writers with and without planted bugs, against the searches of `sinkproof serve`.
.PHONY: zoo zoo-quick

ZOO = tools/interop/offline tools/interop/clients/python tools/interop/zoo/zoo.py build/sinkproof
ZOO_FLAGS ?=

zoo: build/sinkproof ## --explore and --seeds 1-20 find the planted bugs, and blame no correct writer
	tools/setup packages iproute2
	tools/interop/clients/python -c ''
	$(ZOO) $(ZOO_FLAGS)

zoo-quick: python-clients ## five of those bugs
	@$(call sampled,five of the planted bugs)
	$(ZOO) --records 3 --searches seeds \
	    --only 'pubsub/timeout|tasks/last-error|bigtable/entry|_updates/|_groups/'

CI_STEPS += zoo-quick
