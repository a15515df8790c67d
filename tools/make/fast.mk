# The binary for long sweeps and packages: profile-guided, with link-time optimisation. The default
# build has neither, so that it and the mutants that reuse its objects stay quick to build.
.PHONY: fast

# Only the code of a run is compiled again. Unrolled ports are left out: their functions inline all
# that they call, which takes many minutes at link time.
UNROLLED := $(basename $(shell grep -l as_unrolled.def sinks/port/*.c))
HOT := $(filter $(call iso_only,$(PRODUCT)) %/wiring %/rows %/record_index,\
    $(filter-out $(UNROLLED),$(PRODUCT)))
PROFILE_FLAGS ?=
# The loops of a run are short: unrolling them only adds code. Calls are worth inlining.
USE_PROFILE := -fprofile-use -fprofile-correction -flto=auto --param=hot-bb-count-ws-permille=999 \
    --param=max-inline-insns-auto=200 --param=inline-unit-growth=200 \
    --param=large-function-growth=400 --param=large-function-insns=10000 \
    --param=large-stack-frame-growth=2000 -fno-unroll-loops -fno-peel-loops -fno-unswitch-loops \
    -fno-split-loops -fno-tree-loop-distribute-patterns
VARIANT_fast := GCC 0 -O2 -g -w --param=early-inlining-insns=20 $(TUNING) $(PROFILE_FLAGS)

build/fast/stage: $(call objects,fast,$(HOT)) $(call objects,release,$(filter-out $(HOT),$(PRODUCT)))
	$(say) LINK $@
	$(quiet)$(GCC) $(call ldflags,fast) $^ $(LIBRARIES) -o $@

build/fast/sinkproof: build/sinkproof
	rm -rf $(@D)
	+$(MAKE) --no-print-directory PROFILE_FLAGS=-fprofile-generate $(@D)/stage
	$(@D)/stage run $$($< list scenarios | awk '$$1 ~ /-bench$$/ { print $$1 }') \
	    --seeds 1-400 --jobs 1 >$(@D)/training.log
	for sink in $$($< list sinks | awk '$$1 !~ /^wrong-/ { print $$1 }'); do \
	    $(@D)/stage check $$sink --seeds 1-200 --jobs 1 --out $(@D) >>$(@D)/training.log || \
	    [ $$? -eq 1 ] || exit; done
	+$(MAKE) --no-print-directory PROFILE_FLAGS='$(USE_PROFILE)' $(@D)/stage
	mv $(@D)/stage $@

fast: build/fast/sinkproof ## build/fast/sinkproof: profile-guided, for long sweeps
