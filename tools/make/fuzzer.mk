# The program that holds libFuzzer, for `sinkproof fuzz`. GCC links it with LLVM's archive, so neither a user nor
# the build needs clang. Without that archive it is left out, and only that command is refused.

LIBFUZZER ?= $(lastword $(sort $(wildcard \
    /usr/lib/llvm-*/lib/clang/*/lib/linux/libclang_rt.fuzzer_no_main-$(shell uname -m).a)))
FUZZER := $(if $(LIBFUZZER),build/hosts/sinkproof-fuzzer)

release debug: $(FUZZER)

build/hosts/sinkproof-fuzzer: sim/guest/fuzzer/main.c sim/guest/fuzzer/protocol.h build/release/flags | build/hosts/.
	$(say) LINK $@
	$(quiet)$(call compile,release,$<) $(WITHOUT_FOLDER) -pthread $< $(LIBFUZZER) \
	    -l:libstdc++.a -static-libgcc -lm $(LDFLAGS) -o $@.new
	$(quiet)mv $@.new $@

.PHONY: install-fuzzer fuzzer-packages
install: $(if $(FUZZER),install-fuzzer)
install-fuzzer: $(FUZZER)
	install -D -m 755 -t "$(ROOT)/lib/sinkproof" $<

# A package always has it.
wheel deb: fuzzer-packages
fuzzer-packages:
	tools/setup packages libclang-rt-22-dev libstdc++-12-dev
