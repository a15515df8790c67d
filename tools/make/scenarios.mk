# Targets about the scenario format.

.PHONY: scenario-schema
scenario-schema: build/sinkproof ## the exported JSON Schema accepts every shipped scenario and rejects mistakes
	tools/setup packages python3-jsonschema
	tools/checks/scenario-schema-check $<
