# The pages of docs/tutorials, run as a new user would.
TUTORIALS := $(patsubst docs/tutorials/%.md,tutorial-%,$(wildcard docs/tutorials/*.md))
.PHONY: readme tutorials $(TUTORIALS)
RELEASE_STEPS += readme
CHECK_STEPS += $(TUTORIALS)

tutorials: $(TUTORIALS) ## the tutorials work as they say; one: tutorial-sql

$(TUTORIALS): tutorial-%: release java-host
	tools/docs/tutorial docs/tutorials/$*.md

readme: wheel ## the README's commands work as typed, for a user who has the wheel
	tools/setup packages clang-22 libclang-rt-22-dev
	tools/package/tutorials build/dist/sinkproof-*.whl README
