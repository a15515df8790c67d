# The library that gives a hosted sink virtual time.

SHIM := build/hosts/libsinkproof_shim.so
SHIM_SOURCES := $(wildcard sinks/hosts/shim/*.c)
SHIM_HEADERS := $(wildcard sinks/hosts/shim/*.h sinks/hosts/shim/*.def)
# The shim defines functions that _FORTIFY_SOURCE would redirect, and exceptions pass through it.
SHIM_FLAGS := -D_GNU_SOURCE -U_FORTIFY_SOURCE -fPIC -fvisibility=hidden -ftls-model=initial-exec \
    -fexceptions -pthread

.PHONY: shim
shim: $(SHIM) ## the library that hosted sinks run under
release: $(SHIM)

$(SHIM): $(SHIM_SOURCES) $(SHIM_HEADERS) build/release/flags | build/hosts/.
	$(say) LINK $@
	$(quiet)$(call compiler,release) $(call cflags,release) $(SHIM_FLAGS) -shared -Wl,-z,now,-z,defs \
	    $(LDFLAGS) $(SHIM_SOURCES) -ldl -o $@.new
	$(quiet)mv $@.new $@
