# Installation and packages.
.PHONY: install libraries deb wheel dist clean-root

VERSION = $(shell sed -n 's/.*SINKPROOF_VERSION "\(.*\)"/\1/p' sim/os/version.h)

# libsinkproof.a is sinks/, for plugins. libsinkproof-fuzz.a is the tape fuzzer without libFuzzer,
# and without the network side, whose libraries a plugin's Makefile does not link.
ARCHIVES := build/libsinkproof.a build/libsinkproof-fuzz.a
build/libsinkproof.a: $(call objects,release,$(filter sinks/%,$(PRODUCT)))
build/libsinkproof-fuzz.a: $(call objects,release,$(TAPE_FUZZER) $(MUTATOR) \
    $(filter-out $(WITH_SERVER),$(FUZZ_PARTS)) $(filter %/no_server,$(MODULES))) \
    build/release/fuzzer-libraries.o
# A plugin's Makefile does not name these libraries either, so the archive has a copy of each.
build/release/fuzzer-libraries.o: build/release/flags tools/make/package.mk
	$(quiet)$(GCC) -r -nostdlib -Wl,--whole-archive,-Bstatic -llz4 -lmd -lexpat -lbson-static-1.0 -o $@
$(ARCHIVES): build/release/product
	$(say) AR $@
	$(quiet)rm -f $@ && ar qcsD $@ $(filter %.o,$^)

libraries: $(ARCHIVES)
release: libraries

# A sink's headers include tables (.def); claims and scenarios are found beside the binary.
# What a user's own sink is built from is all of sinks/ but what is for its tests.
INSTALLED_SINKS = $(filter-out %_test.c %_test.def %_testkit.c %_testkit.h sinks/base/test.%,\
    $(shell find sinks -name hosts -prune -o -name '*.[ch]' -print -o -name '*.def' -print))
INSTALLED_SCENARIOS = $(shell find scenarios -name corpus -prune -o -name '*.json' -print \
    -o -name '*.jsonl' -print -o -name '*.tape' -print) $(wildcard scenarios/new_sink*/*.in)
# The manual links to these programs.
INSTALLED_PAGES = README.md sinks/README.md scenarios/regress/README.md \
    $(wildcard tools/cases/fixtures/upstream/*.*) tools/cases/fixtures/apis/events_api.py \
    $(shell find docs -name target -prune -o -type f -print)
ROOT = $(DESTDIR)$(PREFIX)
# Install files below a folder of the prefix, by their paths in the tree.
install_tree = umask 022 && mkdir -p "$(ROOT)/$2" && cp --parents --no-preserve=mode $1 "$(ROOT)/$2"

# Python imports the host straight from this wheel, and pip installs it.
WHEEL = build/hosts/sinkproof-$(VERSION)-py3-none-any.whl
FLIT_PYTHON ?= /usr/bin/python3
build/hosts/sinkproof-%-py3-none-any.whl: sim/guest/python/pyproject.toml \
    $(shell find sim/guest/python/sinkproof -name '*.py') | build/hosts/.
	tools/setup packages flit
	work=$$(mktemp -d build/wheel.XXXXXX) && cp -r $(<D)/sinkproof $$work && \
	    sed 's/^version = .*/version = "$*"/' $< >$$work/$(<F) && \
	    "$(FLIT_PYTHON)" -m flit_core.wheel --outdir $(@D) $$work >/dev/null && rm -r $$work

# JAVA=0 leaves out the Java host, which needs Maven to build.
JAVA ?= 1
INSTALLED_JAVA = $(if $(filter 0,$(JAVA)),,$(JAVA_HOST))

install: $(BINARY) $(ARCHIVES) $$(SHIM) $$(WHEEL) $$(INSTALLED_JAVA) ## under PREFIX=/usr/local: binary, hosts, docs, scenarios, what plugins need
	rm -f "$(ROOT)"/lib/sinkproof/python/*.whl
	install -D -m 644 -t "$(ROOT)/lib/sinkproof/python" $(WHEEL)
	install -D -m 644 -t "$(ROOT)/lib/sinkproof" $(SHIM) $(SERVER_CLOCK) $(INSTALLED_JAVA) $(INSTALLED_JAVA:.jar=.pom)
	install -D -m 644 -t "$(ROOT)/lib/sinkproof" sim/guest/node/worker.cjs sim/guest/node/debugger.cjs
	cp -R sim/guest/go "$(ROOT)/lib/sinkproof"
	install -D -m 755 $(BINARY) "$(ROOT)/bin/sinkproof"
	$(quiet)page=$$(tools/man $(BINARY)) && printf '%s\n' "$$page" | \
	    install -D -m 644 /dev/stdin "$(ROOT)/share/man/man1/sinkproof.1"
	install -D -m 644 tools/package/completion.bash "$(ROOT)/share/bash-completion/completions/sinkproof"
	install -D -m 644 -t "$(ROOT)/lib" $(ARCHIVES)
	$(quiet)sed -e 's|@PREFIX@|$(PREFIX)|' -e 's|@VERSION@|$(VERSION)|' tools/package/sinkproof.pc.in | \
	    install -D -m 644 /dev/stdin "$(ROOT)/lib/pkgconfig/sinkproof.pc"
	$(quiet)$(call install_tree,$(INSTALLED_SINKS),include/sinkproof)
	$(quiet)$(call install_tree,$(INSTALLED_SCENARIOS) $(INSTALLED_PAGES),share/sinkproof)
	$(quiet)install -d "$(ROOT)/share/doc/sinkproof"
	$(quiet)ln -sf ../../sinkproof/README.md ../../sinkproof/docs "$(ROOT)/share/doc/sinkproof"

deb: ## build/sinkproof_VERSION_ARCH.deb
	tools/setup run
	tools/setup packages dpkg-dev
	rm -rf build/deb
	+$(MAKE) --no-print-directory $(ALL_CORES) install BINARY=build/fast/sinkproof DESTDIR=build/deb PREFIX=/usr
	tools/package/deb build/deb $(VERSION)

build/packagers/installed: tools/make/package.mk
	tools/setup packages python3-venv
	python3 -m venv $(@D)
	$(@D)/bin/pip install -q --disable-pip-version-check auditwheel==6.8.2 build==1.6.1 flit_core==4.2.0 \
	    hatchling==1.33.0 patchelf==0.19.3.0 wheel==0.48.0
	touch $@

wheel: build/packagers/installed $$(INSTALLED_JAVA) ## build/dist/sinkproof-VERSION-*.whl: the whole product, for pip
	tools/setup run
	tools/setup packages libasm-java libyaml-snake-java # for their notices
	rm -rf build/dist
	PATH="$(CURDIR)/$(<D)/bin:$$PATH" tools/package/wheel build/dist

dist: | build/. ## build/sinkproof-VERSION.tar.gz: the sources of the last commit
	git archive --prefix=sinkproof-$(VERSION)/ -o build/sinkproof-$(VERSION).tar.gz HEAD

# Each route is a step, so that an interrupted gate goes on with the next.
ROUTES ?= wheel git clone package
PACKAGE_STEPS := dist slurm cluster-examples $(foreach route,$(ROUTES),clean-root,ROUTES=$(route))

clean-root: $(if $(filter package,$(ROUTES)),deb) $(filter wheel,$(ROUTES)) ## each of ROUTES='wheel git clone package' in a clean Debian 12 root (as root)
	$(needs_root)
	tools/setup packages debootstrap
	tools/package/check $(VERSION) $(ROUTES)
