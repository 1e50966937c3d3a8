# The release container image. scripts/release.sh builds it, and so do the Python, npm and
# Maven packages on macOS and Windows. The build context contains linux_ARCH/holdfast.
# Virtual time needs glibc. Debian 13 has Java 25 and PostgreSQL 17, but its Python and Node.js
# are too old for the packages.
ARG BASE=docker.io/library/python:3.15-slim-trixie
FROM docker.io/library/node:26-trixie-slim AS node
FROM ${BASE}
RUN apt-get update && apt-get install -y --no-install-recommends \
      libatomic1 openjdk-25-jre-headless ruby redis-server postgresql libfaketime \
 && rm -rf /var/lib/apt/lists/*
COPY --from=node /usr/local/bin/node /usr/local/bin/node
ARG TARGETARCH
COPY linux_${TARGETARCH}/holdfast /usr/local/bin/holdfast
# Works for any user that the container runs as.
ENV XDG_CACHE_HOME=/tmp/cache
WORKDIR /work
ENTRYPOINT ["/usr/local/bin/holdfast"]
