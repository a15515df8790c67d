# What reports of hosted sinks show. The Python host's tests cover the rest.
.PHONY: result-pages java-coverage
CHECK_STEPS += result-pages java-coverage

result-pages: build/sinkproof shim ## the pages of --html in Chromium, with text that looks like markup
	tools/setup packages chromium iproute2
	tools/interop/offline tools/result-page-check build/result-pages

CHECK_LINES = $(CHECK_EXAMPLE) example.BigQueryExactlyOnce --seeds 1-10 --jobs 1 --repeat 0

java-coverage: $(EXAMPLES_BUILT) ## a Java sink's unreached lines are listed, and probes change no digest
	$(CHECK_LINES) --coverage build/java/lines --json build/java/lines/on.json | grep 'never ran:.*\.java:'
	$(CHECK_LINES) --no-coverage --json build/java/lines/off.json | grep 'never ran: *not measured'
	grep -q '<sourcefile name="TwoPhaseSink.java">' build/java/lines/jacoco.xml
	jq -es 'map(.runs[0].digest) | .[0] == .[1]' build/java/lines/on.json build/java/lines/off.json
