# The table of cases; see tools/cases/README.md.

ONLY ?=
BUGS ?=
CASE_FLAGS ?=
CASES_BUILT := release java-host build/linters/pytest-installed
# The runner makes these when a case needs them, but must not do so beside another make.
CASES_SHARED := build/known-jars python-clients kafka-jars build/connect/orders/connector.json build/java/tests.ok \
    build/java/flink-2.2.0.classpath

# An empty jar for each rule of known_bugs.def. The planted bugs have these on their class path.
build/known-jars: sim/check/findings/known_bugs.def
	$(quiet)rm -rf $@ && mkdir -p $@
	$(quiet)for name in $$(sed -n 's/^ *\.jars = "\([^ "]*\).*/\1/p' $< | sed 's/\*//g; s/\[\(.\)[^]]*\]/\1/g'); do \
	    { printf 'PK\005\006'; head -c 18 /dev/zero; } >$@/$$name.jar; done

# Each of these gives other seeds to the selected checks that must hold.
SEED_VARIABLES := SEEDS $(addsuffix _SEEDS,JAVA PYTHON SQL KAFKA FILES JDBC MYSQL FRAMEWORK DOCUMENT COMBINATION)
CASE_SEEDS := $(firstword $(foreach name,$(SEED_VARIABLES),$(value $(name))))
run_cases = tools/setup packages iproute2 jq && tools/cases/run $1 --only='$(ONLY)$(BUGS)' $(CASE_FLAGS)

.PHONY: cases cases-test cases-test-debug cases-ci cases-release cases-runner evidence
TEST_STEPS += cases-test-debug
CI_STEPS += cases-ci cases-runner
CHECK_STEPS += cases-test cases-ci cases-runner

cases-test: $(CASES_BUILT)
	$(call run_cases,--tier test)

# This is CI's longest step, and it often waits for a download.
cases-ci: $(CASES_BUILT) $(CASES_SHARED)
	$(call run_cases,--tier ci --processes $$(nproc))

cases-test-debug: export SINKPROOF := build/debug/sinkproof
cases-test-debug: build/debug/sinkproof shim java-host build/linters/pytest-installed
	$(call run_cases,--tier test)

cases: $(CASES_BUILT) ## every case, with short budgets unless SEEDS is set; it resumes. ONLY=REGEX CASE_FLAGS='--processes 4'
	@$(uncached)
	$(call run_cases,$(or $(CASE_SEEDS:%=--seeds %),--short))

cases-release: $(CASES_BUILT) $(CASES_SHARED) cases-runner ## the test and ci tiers, and the cheapest case for each further topic, with short budgets
	$(call run_cases,--release --short --processes $$(nproc))

cases-runner: release build/linters/pytest-installed ## the runner of cases, and that the table is complete
	$(PYTHON_TOOLS)/python -B -m pytest tools/cases/test_runner.py tools/cases/test_table.py tools/cases/test_release.py \
	    tools/cases/test_remedy_pairs.py tools/cases/test_premises.py

# The groups that the manual or another target names. CASE_FLAGS='--group NAME' selects any other.
CASE_GROUPS := controls connect-bugs sql-test kafka-sink flink-35749 flink-37622 document-sinks compat \
    $(addprefix known-bug-,files iceberg jdbc upgrade guarantee)

.PHONY: $(CASE_GROUPS) known-bug-cases
$(filter-out controls,$(CASE_GROUPS)): java-host
$(CASE_GROUPS): $(filter-out java-host,$(CASES_BUILT))
	$(call run_cases,--group $@ $(CASE_SEEDS:%=--seeds %))

KNOWN_BUG_STEPS += known-bug-cases
known-bug-cases: $(CASES_BUILT)
	@$(uncached)
	$(call run_cases,--group known-bug)

evidence: ## write the last results of the cases into tools/cases/results.jsonl and docs/evidence.md
	PYTHONPATH=tools/cases:tools/gates python3 -B -m runner.evidence
