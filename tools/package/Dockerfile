# sinkproof with a JDK, Maven and Python, for systems other than Linux. From the root of a checkout:
#   docker build -t sinkproof -f tools/package/Dockerfile .
#   docker run --rm -v "$PWD/orders:/project" sinkproof make check
FROM debian:12 AS build
WORKDIR /source
COPY . .
RUN tools/setup run && make clean && make -j"$(nproc)" install DESTDIR=/installed

FROM debian:12
RUN apt-get update && apt-get install -y --no-install-recommends \
        ca-certificates default-jdk-headless libgnutls30 libjansson4 libmicrohttpd12 libnghttp2-14 libsodium23 \
        libyaml-0-2 libzstd1 make maven python3-venv zlib1g \
    && rm -rf /var/lib/apt/lists/*
COPY --from=build /installed /
WORKDIR /project
CMD ["sinkproof", "help"]
