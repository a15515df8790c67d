# Targets that run `sinkproof check`.

# ONLY is a regular expression for sinks.
ONLY ?=
CHECK_FLAGS ?=

.PHONY: check-sinks
check-sinks: build/sinkproof ## `check` passes each built-in sink and fails wrong-*; CHECK_FLAGS='--seeds 1-1000000'
	@status=0; for sink in $$($< list sinks | cut -d ' ' -f 1 | grep -E '$(ONLY)'); do \
	    $< check $$sink --out build/check-failures $(CHECK_FLAGS); \
	    case $$?:$$sink in 1:wrong-*) ;; *:wrong-* | [!0]*) status=1 ;; esac; \
	done; exit $$status

SETTINGS_FLAGS ?= --count 130
CI_STEPS += check-settings

.PHONY: check-settings
check-settings: build/sinkproof ## random user settings raise no false alarm; SETTINGS_FLAGS='--count 2000'
	tools/checks/check-settings $(SETTINGS_FLAGS)
