# What a Java sink's process keeps and loses, and the examples of every kind of sink.

.PHONY: java-process java-own-code shared-channel combinations
INTEROP_STEPS += combinations,COMBINATION_SEEDS=1-40
CI_STEPS += java-own-code
CHECK_STEPS += java-process shared-channel

java-process: build/sinkproof shim build/flink/classpath ## static fields, shared clients and stacks in Java
	tools/interop/offline sinks/hosts/java/process/check "$$(cat build/flink/classpath)"

java-own-code: build/sinkproof shim build/flink/classpath ## jars, plugin loaders, preemption and busy waits in Java
	tools/interop/offline sinks/hosts/java/process/check "$$(cat build/flink/classpath)" quick

shared-channel: python-clients ## calls on a shared gRPC channel stay with the writer that began them
	$(check_python) $(PYTHON_HOST)/tests/shared_channel.py --seeds 1-100 --out build/shared-channel

COMBINATION_SEEDS ?= 1-1000
COMBINATIONS := AtLeastOnce EffectivelyOnce \
    $(foreach kind,AtLeastOnce EffectivelyOnce ExactlyOnce,$(kind)Committed $(kind)Global)

combinations: build/sinkproof shim build/flink/classpath ## every guarantee, state and committer holds in Python and Java
	for name in $(COMBINATIONS); do \
	    build/sinkproof check docs/examples/python/combinations.py:$$name --out build/combinations \
	        --seeds $(COMBINATION_SEEDS) && \
	    $(CHECK_EXAMPLE) 'example.Combination$$'$$name --seeds $(COMBINATION_SEEDS) || exit; done
