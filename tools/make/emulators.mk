# Compares the models with Google's emulators, from the Cloud SDK, in a loopback-only namespace.

# The comparison of S3 with MinIO needs other packages, so it is the case minio/agrees.
EMULATED := $(filter-out emulator-s3,$(patsubst tools/interop/emulators/%_calls.py,emulator-%,\
    $(wildcard tools/interop/emulators/*_calls.py)))
SEQUENCES ?= 100

.PHONY: emulators $(EMULATED)
emulators: $(EMULATED) ## models and Google's emulators store the same; one: emulator-SERVICE
$(EMULATED): emulator-%: build/sinkproof
	tools/interop/clients/python -c ''
	tools/interop/offline tools/interop/clients/python tools/interop/emulators/compare.py $* \
	    --seeds $(SEQUENCES)
