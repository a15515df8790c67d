# The library that gives a hosted sink virtual time.

SHIM := build/hosts/libsinkproof_shim.so
SHIM_SOURCES := $(filter-out %_test.c,$(wildcard sim/guest/shim/*.c))
# The shim defines functions that _FORTIFY_SOURCE would redirect, and exceptions pass through it.
file_flags += $(if $(filter sim/guest/shim/%,$2),-D_GNU_SOURCE -U_FORTIFY_SOURCE -pthread \
    -fexceptions -ftls-model=initial-exec)

.PHONY: shim shim-test
TEST_STEPS += shim-test
CHECK_STEPS += shim-test
SERVER_CLOCK := build/hosts/libsinkproof_server_clock.so
link_preloaded = $(call compile,release,$<) $(WITHOUT_FOLDER) -shared -Wl,-z,now,-z,defs $(LDFLAGS)
$(SERVER_CLOCK): $(addprefix sim/guest/server_clock/,server_clock.c shared_clock.h) build/release/flags | build/hosts/.
	$(say) LINK $@
	$(quiet)$(link_preloaded) $< -o $@.new
	$(quiet)mv $@.new $@

$(SHIM): | $(SERVER_CLOCK)
shim: $(SHIM)
release: $(SHIM)

$(SHIM): $(SHIM_SOURCES) $(wildcard sim/guest/shim/*.h sim/guest/shim/*.def) \
    build/release/flags | build/hosts/.
	$(say) LINK $@
	$(quiet)$(link_preloaded) $(SHIM_SOURCES) -ldl -o $@.new
	$(quiet)mv $@.new $@

build/debug/shim_test: build/debug/sim/guest/shim/shim_test.o build/debug/sim/guest/shim/reach.o
	$(say) LINK $@
	$(quiet)$(call compiler,debug) $(call ldflags,debug) -pthread $^ -lcmocka -o $@

shim-test: $(SHIM) build/debug/shim_test ## the shim's clocks, waits, thread order and isolation
	tools/setup packages iproute2
	tools/interop/offline build/debug/shim_test $(abspath $(SHIM))
