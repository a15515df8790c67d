# What users of earlier releases have: their plugins, programs and stored files.

RELEASES := $(notdir $(wildcard tools/compat/0.*))
COMPAT_STEPS := $(RELEASES:%=compat-%)
CI_STEPS += $(COMPAT_STEPS) compat-flink
CHECK_STEPS += $(COMPAT_STEPS) compat-flink

.PHONY: compat $(COMPAT_STEPS) compat-flink
compat: $(COMPAT_STEPS) compat-flink ## the programs and files of every earlier release still work

$(COMPAT_STEPS): compat-%: release java-host
	tools/setup packages curl
	tools/compat/$*/check build/sinkproof

# Saved failures of a Java sink and of a SQL table.
COMPAT_FLINK := build/sql/5.0.0-2.2_2.2.0.classpath
compat-flink: release java-host $(COMPAT_FLINK)
	javac -proc:none -d build/compat -cp "build/hosts/sinkproof-flink.jar:$$(cat $(COMPAT_FLINK))" \
	    tools/compat/0.3/flink/field/MarkerSkip.java
	tools/interop/two_phase/expect 1 ': violation' replay tools/compat/0.3/flink/failure.json \
	    --sink field.MarkerSkip --classpath "build/compat:$$(cat $(COMPAT_FLINK))"
	tools/interop/two_phase/expect 1 ': violation' replay tools/compat/0.4/sql/failure.json \
	    --sink tools/compat/0.4/sql/buffered.sql --classpath @$(COMPAT_FLINK)
