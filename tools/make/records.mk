# Formats other than JSON Lines. The Python host's tests cover messages and tasks.

.PHONY: binary-files
CHECK_STEPS += binary-files

CHECK_BINARY = --classpath @build/files/$(FILES_NEWEST)/classpath --out build/files/failures \
    --seeds 1-8 --jobs 1 --shrink-for 0s --stop-at any

binary-files: $(FILES_BUILT) ## files in gzip, in CSV and in a format that needs a decoder
	tools/interop/two_phase/expect 0 'holds' check 'example.BinaryFiles$$Gzip' $(CHECK_BINARY)
	tools/interop/two_phase/expect 1 'gzip data that is cut off' \
	    check 'example.BinaryFiles$$UnfinishedGzip' $(CHECK_BINARY)
	tools/interop/two_phase/expect 2 'cannot judge' check 'example.BinaryFiles$$Framed' $(CHECK_BINARY)
	tools/interop/two_phase/expect 0 'holds' check 'example.BinaryFiles$$Decoded' $(CHECK_BINARY)
	tools/interop/two_phase/expect 0 'holds' check example.AppendedCsv $(CHECK_BINARY)

.PHONY: typed-payloads
INTEROP_STEPS += typed-payloads

build/interop/records/installed: tools/interop/records/requirements.txt
	tools/setup packages python3-venv iproute2
	/usr/bin/python3 -m venv $(@D)
	$(@D)/bin/pip install -q --no-compile --disable-pip-version-check -r $<
	touch $@

EXPECT_TYPED := SINKPROOF_PYTHON=build/interop/records/bin/python tools/interop/two_phase/expect
CHECK_TYPED := check --out build/interop/records/failures --seeds 2-5 --jobs 1 --shrink-for 0s \
    --stop-at any tools/interop/records/sinks.py

typed-payloads: release build/interop/records/installed ## confluent-kafka, with typed values in Avro and Parquet
	for name in Json Avro Parquet; do $(EXPECT_TYPED) 0 holds $(CHECK_TYPED):$$name || exit; done
	$(EXPECT_TYPED) 1 'corrupt data: field "at"' $(CHECK_TYPED):CutsMilliseconds
	$(EXPECT_TYPED) 1 'corrupt data: field "labels"' $(CHECK_TYPED):DropsNullItems

.PHONY: dropping-sink
CHECK_STEPS += dropping-sink

dropping-sink: release ## injected faults cost a sink that drops invalid rows no valid one
	tools/interop/two_phase/expect 0 holds check tools/interop/records/dropping_sink.py --jobs 1 \
	    --out build/interop/records/failures --seeds 1-100 --set faults.kinds=refused
