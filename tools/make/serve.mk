# The message tables against Google's descriptors.

.PHONY: ports
ports: ## the message tables agree with Google's protobuf descriptors
	tools/checks/ports check
