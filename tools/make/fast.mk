# The binary for long sweeps and packages: profile-guided, with link-time optimisation. The default
# build has neither, so that it and the mutants that reuse its objects stay quick to build.
.PHONY: fast

# Only the code of a run is compiled again. Unrolled ports are left out: their functions inline all
# that they call, which takes many minutes at link time.
UNROLLED := $(basename $(shell grep -l as_unrolled.def sinks/port/*.c))
HOT := $(filter sim/% sinks/% models/% scenarios/src/wiring/% %/record_index,\
    $(filter-out $(UNROLLED),$(PRODUCT)))
PROFILE_FLAGS ?=
# Runs clear and copy many small structs. Vector loads of fields that were just stored stall, and so
# does x86's `rep stos`.
COPYING := unrolled_loop:256:noalign,libcall:-1:noalign
TUNING := -fno-tree-vectorize -fno-plt $(if $(filter x86_64-%,$(shell $(GCC) -dumpmachine 2>/dev/null)),\
    -mmemset-strategy=$(COPYING) -mmemcpy-strategy=$(COPYING))
USE_PROFILE := -fprofile-use -fprofile-correction -flto=auto --param=hot-bb-count-ws-permille=998 \
    --param=max-inline-insns-auto=80 --param=inline-unit-growth=100
VARIANT_fast := GCC 0 -O2 -w --param=early-inlining-insns=20 $(TUNING) $(PROFILE_FLAGS)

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
