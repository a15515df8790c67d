# Upgrades of published connectors, and of Flink.
.PHONY: known-bug-upgrade
KNOWN_BUG_STEPS += known-bug-upgrade

FLINK_1_20_1 := build/kafka/3.4.0-1.20_1.20.1
# Takes the folder of a file `jars`, and that of the checkpoints.
final_checkpoint = tools/interop/offline java -cp "build/files/$(FILES_NEWEST)/classes:$$(cat $(1)/jars)" \
    upstream.FinalCheckpointUpgrade build/upgrades/$(2)

known-bug-upgrade: $(FILES_BUILT) $(FLINK_1_20_1)/classpath ## upgrades that go wrong: from a last checkpoint of Flink 1.20.1, and FileSink without its compaction
	rm -rf build/upgrades/same build/upgrades/later
	$(call final_checkpoint,$(FLINK_1_20_1),same) | grep 'failed in its last commit'
	cp -r build/upgrades/same build/upgrades/later
	$(call final_checkpoint,$(FLINK_1_20_1),same) | grep 'committed 3 of 3'
	$(call final_checkpoint,build/files/$(FILES_NEWEST),later) | grep 'committed 0 of 3'
	$(call expect_files,1,'caused by the upgrade. which fails loudly',example.JsonFiles \
	    --upgrade-from example.MergedFiles $(FIND_ONLY) --seeds 1-20)
	tools/interop/offline java -cp "$$(cat $(FILES_PATH))" upstream.CompactionSwitchedOff

.PHONY: known-bug-guarantee
KNOWN_BUG_STEPS += known-bug-guarantee
WEAKENED := build/upgrades/weakened
WEAKENED_PATH = $(WEAKENED):$$(cat build/kafka/$(KAFKA_NEWEST)/jars)

known-bug-guarantee: $(call kafka_releases,$(KAFKA_NEWEST)) build/interop/kafka/fetched build/interop/librdkafka/installed ## KafkaSink loses pending transactions when its guarantee is weakened
	rm -rf $(WEAKENED)
	tools/interop/two_phase/expect 1 'caused by the upgrade. which does its harm silently' check example.AtLeastOnce \
	    --upgrade-from example.ExactlyOnce --classpath @build/kafka/$(KAFKA_NEWEST)/classpath $(FIND_ONLY) --out $(WEAKENED)
	javac -proc:none -nowarn -d $(WEAKENED) -cp "$(WEAKENED_PATH)" $(KAFKA_EXAMPLE)/upstream/WeakenedGuarantee.java \
	    $(FILES_EXAMPLE)/src/main/java/upstream/SteppedJob.java
	tools/interop/offline build/interop/librdkafka/bin/python -B tools/interop/connect/with_broker.py $(WEAKENED) \
	    java -cp "$(WEAKENED_PATH)" upstream.WeakenedGuarantee
