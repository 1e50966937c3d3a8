# The container image of a release. scripts/release.sh builds it from the programs that it
# has made: the folder given to docker has linux_amd64/holdfast and linux_arm64/holdfast.
# Virtual time needs glibc; with the runtimes, locks in other languages play in it on any host.
ARG BASE=debian:bookworm-slim
FROM ${BASE}
RUN apt-get update && apt-get install -y --no-install-recommends \
      python3 python3-pip nodejs default-jre-headless ruby redis-server libfaketime \
 && rm -rf /var/lib/apt/lists/*
ARG TARGETARCH
COPY linux_${TARGETARCH}/holdfast /usr/local/bin/holdfast
# Whichever user it is run as.
ENV XDG_CACHE_HOME=/tmp/cache
WORKDIR /work
ENTRYPOINT ["/usr/local/bin/holdfast"]
